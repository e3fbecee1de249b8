package synod.model.bytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the encoding that {@link ByteWriter} produces. Malformed input causes a {@link
 * CodecException} and no other exception, and memory use is limited to a small multiple of the
 * input's size. Not thread-safe.
 */
public final class ByteReader {
  private final byte[] bytes;
  private final int end;
  private final int maxElements;
  private int position;
  private long elements;
  private boolean skipsPayloads;
  private int maxStringBytes = Integer.MAX_VALUE;

  public ByteReader(byte[] bytes) {
    this(bytes, Integer.MAX_VALUE);
  }

  /**
   * @param maxElements the maximum total number of elements in all lists, including nested lists;
   *     the limit applies separately to each {@link #part}
   */
  public ByteReader(byte[] bytes, int maxElements) {
    this(bytes, 0, bytes.length, maxElements);
  }

  private ByteReader(byte[] bytes, int from, int end, int maxElements) {
    this.maxElements = maxElements;
    this.bytes = bytes;
    this.position = from;
    this.end = end;
  }

  /** Returns a reader that checks the input as usual, but reads each {@link #payload} as empty. */
  public static ByteReader withoutPayloads(byte[] bytes) {
    ByteReader reader = new ByteReader(bytes);
    reader.skipsPayloads = true;
    return reader;
  }

  /** Makes this reader and its later {@linkplain #part parts} refuse longer strings. */
  public ByteReader limitStrings(int maxBytes) {
    maxStringBytes = maxBytes;
    return this;
  }

  /** The number of bytes not read yet. */
  public int remaining() {
    return end - position;
  }

  /**
   * Reads and checks the format version, the first byte of every stored record and message.
   *
   * @param known the only version that the caller can read
   * @param what describes the data in the error message
   */
  public void version(int known, String what) {
    int found = oneByte();
    if (found != known) {
      throw new CodecException(
          what + " has format version " + found + "; this program reads version " + known);
    }
  }

  /**
   * Reads the format version and checks that it is in the given inclusive range.
   *
   * @return the version that was read
   */
  public int version(int older, int newer, String what) {
    int found = oneByte();
    if (found < older || found > newer) {
      throw new CodecException(
          what
              + " has format version "
              + found
              + "; this program reads versions "
              + older
              + " to "
              + newer);
    }
    return found;
  }

  /** Reads an unsigned byte. */
  public int oneByte() {
    if (position == end) {
      throw malformed("the bytes end too early");
    }
    return bytes[position++] & 0xff;
  }

  /** Returns the next byte without consuming it, or -1 at the end of the input. */
  public int next() {
    return position == end ? -1 : bytes[position] & 0xff;
  }

  public boolean bool() {
    int value = oneByte();
    if (value > 1) {
      throw malformed(value + " is neither 0 nor 1");
    }
    return value == 1;
  }

  /** Reads a variable-length long, which may be negative. */
  public long varint() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = oneByte();
      boolean tooLarge = shift == 63 && next > 1;
      boolean tooLong = shift > 0 && next == 0;
      if (tooLarge || tooLong) {
        throw malformed("not a number");
      }
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  /** Reads a variable-length, non-negative int. */
  public int intVarint() {
    long value = varint();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw malformed(value + " is out of range");
    }
    return (int) value;
  }

  /** Reads length-prefixed bytes into a new array. */
  public byte[] bytes() {
    int length = length();
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  /**
   * Like {@link #bytes}, but for opaque data whose content and length do not affect the validity of
   * the input.
   */
  public byte[] payload() {
    if (!skipsPayloads) {
      return bytes();
    }
    int length = length();
    position += length;
    return new byte[0];
  }

  /** Returns a reader for the next length-prefixed bytes, without copying them. */
  public ByteReader part() {
    int length = length();
    position += length;
    return new ByteReader(bytes, position - length, position, maxElements)
        .limitStrings(maxStringBytes);
  }

  /** Reads the remaining bytes into a new array. */
  public byte[] rest() {
    int from = position;
    position = end;
    return Arrays.copyOfRange(bytes, from, end);
  }

  public String string() {
    byte[] utf8 = bytes();
    if (utf8.length > maxStringBytes) {
      throw malformed(
          "a string has " + utf8.length + " bytes; at most " + maxStringBytes + " are allowed");
    }
    String text = new String(utf8, StandardCharsets.UTF_8);
    // Decoding replaces invalid sequences, so only valid UTF-8 survives a round trip.
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw malformed("not UTF-8");
    }
    return text;
  }

  /** Reads an optional value; returns null if it is absent. */
  public <T> @Nullable T optional(Function<ByteReader, ? extends T> read) {
    return bool() ? read.apply(this) : null;
  }

  /**
   * @param read reads one element, and must consume at least one byte
   */
  public <T> List<T> list(Function<ByteReader, ? extends T> read) {
    int size = length();
    elements += size;
    if (elements > maxElements) {
      throw malformed("its lists have more than " + maxElements + " elements together");
    }
    // Do not presize the list, because each nested list could declare a size as large as the
    // remaining input.
    List<T> values = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      values.add(read.apply(this));
    }
    return values;
  }

  /** Throws if any bytes remain. */
  public void end() {
    if (position != end) {
      throw malformed(remaining() + " bytes too many");
    }
  }

  /** Creates an exception that reports the current position in the input. */
  public CodecException malformed(String problem) {
    return new CodecException("malformed bytes, at " + position + " of " + end + ": " + problem);
  }

  /** Reads a count of bytes, or of elements that take at least one byte each. */
  private int length() {
    int length = intVarint();
    if (length > remaining()) {
      throw malformed("the bytes end too early");
    }
    return length;
  }
}
