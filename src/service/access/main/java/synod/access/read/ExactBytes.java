package synod.access.read;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Encodes a response of unknown length into an array, with little other memory. A long response is
 * encoded twice: first to measure it, and then into an array of exactly its length.
 */
public final class ExactBytes {
  /** The length up to which a response is buffered, and therefore encoded only once. */
  private static final int MAX_BUFFERED_BYTES = 512 << 10;

  private ExactBytes() {}

  /** Writes the same bytes each time that it is called. Closing the stream has no effect. */
  public interface Encoder {
    void writeTo(OutputStream to) throws IOException;
  }

  /** Returns the bytes that an encoder writes. */
  public static byte[] of(Encoder encoder) {
    try {
      Measuring first = new Measuring();
      encoder.writeTo(first);
      if (first.length <= MAX_BUFFERED_BYTES) {
        return first.buffered.toByteArray();
      }
      Filling second = new Filling(first.length);
      encoder.writeTo(second);
      if (second.all.hasRemaining()) {
        throw new IllegalStateException("the response changed while it was encoded");
      }
      return second.all.array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Measuring extends OutputStream {
    private final ByteArrayBuilder buffered = new ByteArrayBuilder();
    private int length;

    @Override
    public void write(int oneByte) {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      length = Math.addExact(length, count);
      if (length <= MAX_BUFFERED_BYTES) {
        buffered.write(bytes, offset, count);
      }
    }
  }

  private static final class Filling extends OutputStream {
    private final ByteBuffer all;

    Filling(int length) {
      all = ByteBuffer.allocate(length);
    }

    @Override
    public void write(int oneByte) {
      all.put((byte) oneByte);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      all.put(bytes, offset, count);
    }
  }
}
