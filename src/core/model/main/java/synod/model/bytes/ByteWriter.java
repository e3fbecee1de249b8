package synod.model.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the compact binary encoding that {@link ByteReader} reads. Every value has exactly one
 * encoding. Not thread-safe, and must not be used after {@link #toBytes()}.
 */
public final class ByteWriter {
  /** Minimum length of an array that a {@link #sharing} writer references instead of copying. */
  public static final int SHARED_BYTES = 1 << 10;

  /** Receives consecutive ranges of the written bytes. */
  public interface Sink {
    void put(byte[] bytes, int offset, int length);
  }

  /** A referenced array, and the buffer offset at which it is inserted into the output. */
  private record Shared(int offset, byte[] bytes) {}

  /**
   * The arrays that are referenced instead of copied; null unless this is a {@link #sharing}
   * writer.
   */
  private @Nullable List<Shared> shared;

  private int sharedBytes;
  private byte[] buffer;
  private int length;

  public ByteWriter() {
    this(128);
  }

  /**
   * @param expectedBytes the initial capacity; if it is exact, {@link #toBytes()} does not copy
   */
  public ByteWriter(int expectedBytes) {
    buffer = new byte[Math.max(1, expectedBytes)];
  }

  /**
   * Returns a writer that references large arrays and copies them only when its output is
   * retrieved. The arrays must not be modified until then.
   *
   * @param expectedBytes the initial capacity, which need not include the large arrays
   */
  public static ByteWriter sharing(int expectedBytes) {
    ByteWriter writer = new ByteWriter(expectedBytes);
    writer.shared = new ArrayList<>();
    return writer;
  }

  /** Writes the lowest eight bits of the value. */
  public ByteWriter oneByte(int value) {
    reserve(1);
    buffer[length++] = (byte) value;
    return this;
  }

  public ByteWriter bool(boolean value) {
    return oneByte(value ? 1 : 0);
  }

  /**
   * Writes a variable-length long: one byte for 0 to 127, and up to ten for large or negative
   * values.
   */
  public ByteWriter varint(long value) {
    reserve(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[length++] = (byte) rest;
    return this;
  }

  /** Writes length-prefixed bytes. */
  public ByteWriter bytes(byte[] value) {
    return varint(value.length).raw(value);
  }

  /** Writes bytes without a length prefix. The reader must know the length or read to the end. */
  public ByteWriter raw(byte[] value) {
    if (shared != null && value.length >= SHARED_BYTES) {
      shared.add(new Shared(length, value));
      sharedBytes = Math.addExact(sharedBytes, value.length);
      return this;
    }
    reserve(value.length);
    System.arraycopy(value, 0, buffer, length, value.length);
    length += value.length;
    return this;
  }

  public ByteWriter string(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a value that may be absent. */
  public <T> ByteWriter optional(@Nullable T value, BiConsumer<ByteWriter, ? super T> write) {
    bool(value != null);
    if (value != null) {
      write.accept(this, value);
    }
    return this;
  }

  /**
   * Writes a list, preceded by its size.
   *
   * @param write writes one element, and must write at least one byte
   */
  public <T> ByteWriter list(List<T> values, BiConsumer<ByteWriter, ? super T> write) {
    varint(values.size());
    for (T value : values) {
      write.accept(this, value);
    }
    return this;
  }

  /** Returns the bytes written so far. */
  public byte[] toBytes() {
    if (sharedBytes == 0) {
      return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
    }
    ByteBuffer all = ByteBuffer.allocate(size());
    writeTo(all::put);
    return all.array();
  }

  /** The number of bytes written. */
  public int size() {
    return Math.addExact(length, sharedBytes);
  }

  /** Passes the bytes written to a sink, without copying them. */
  public void writeTo(Sink sink) {
    int from = 0;
    if (shared != null) {
      for (Shared piece : shared) {
        sink.put(buffer, from, piece.offset() - from);
        sink.put(piece.bytes(), 0, piece.bytes().length);
        from = piece.offset();
      }
    }
    sink.put(buffer, from, length - from);
  }

  /** The number of bytes that {@link #varint} takes for a value. */
  public static int sizeOfVarint(long value) {
    return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
  }

  private void reserve(int more) {
    int needed = Math.addExact(length, more);
    if (needed > buffer.length) {
      long doubled = Math.min(2L * buffer.length, Integer.MAX_VALUE - 8);
      buffer = Arrays.copyOf(buffer, (int) Math.max(needed, doubled));
    }
  }
}
