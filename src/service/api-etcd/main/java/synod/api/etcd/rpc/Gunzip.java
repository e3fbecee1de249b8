package synod.api.etcd.rpc;

import com.google.protobuf.ByteString;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses one message in the gzip format (RFC 1952). Not thread-safe.
 *
 * <p>The JDK's {@code GZIPInputStream} overflows the stack on 100,000 empty gzip members. It also
 * gives zlib arrays, during which the serial collector has to wait, so input that is slow to
 * decompress would stall a node. Here zlib gets only direct buffers.
 */
final class Gunzip {
  /** The first three bytes of a member, which include its compression method. */
  private static final int MAGIC = 0x088b1f;

  private static final int HAS_HEADER_CHECKSUM = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;

  /** The length of the header's fields for the time, the level and the operating system. */
  private static final int UNUSED_HEADER_BYTES = 6;

  private static final int PART_BYTES = 8 << 10;

  /** The buffers are reused, because only a garbage collection would free them. */
  private static final ThreadLocal<ByteBuffer> BUFFERS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(2 * PART_BYTES));

  private final ByteBuffer input = BUFFERS.get().slice(0, PART_BYTES);
  private final ByteBuffer output = BUFFERS.get().slice(PART_BYTES, PART_BYTES);
  private final byte[] part = new byte[PART_BYTES];
  private final ByteString.Output plain = ByteString.newOutput();
  private final Inflater inflater;
  private final ByteBuffer rest;
  private final int maxBytes;

  private Gunzip(ByteBuffer message, int maxBytes, Inflater inflater) {
    this.maxBytes = maxBytes;
    this.inflater = inflater;
    rest = message.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Returns the joined contents of a message's members.
   *
   * @param inflater a new inflater for data without a zlib header, which this method ends
   * @throws EtcdError if the contents are longer than {@code maxBytes}
   * @throws IOException if the message is malformed
   */
  static byte[] inflate(ByteBuffer message, int maxBytes, Inflater inflater) throws IOException {
    try {
      return new Gunzip(message, maxBytes, inflater).readMembers();
    } catch (BufferUnderflowException e) {
      throw new EOFException();
    } catch (DataFormatException e) {
      throw new IOException("the compressed data is invalid: " + e.getMessage(), e);
    } finally {
      inflater.end();
    }
  }

  private byte[] readMembers() throws IOException, DataFormatException {
    do {
      skipHeader();
      int checksum = readContents();
      if (rest.getInt() != checksum || rest.getInt() != inflater.getBytesWritten()) {
        throw new IOException("its gzip checksum or length is wrong");
      }
      inflater.reset();
    } while (rest.hasRemaining());
    return plain.toByteString().toByteArray();
  }

  private void skipHeader() throws IOException {
    int first = rest.getInt();
    if ((first & 0xffffff) != MAGIC) {
      throw new IOException("it is not in the gzip format");
    }
    int flags = first >>> 24;
    skip(UNUSED_HEADER_BYTES);
    if ((flags & HAS_EXTRA) != 0) {
      skip(Short.toUnsignedInt(rest.getShort()));
    }
    // The name and the comment each end with a zero.
    for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; ) {
      texts -= rest.get() == 0 ? 1 : 0;
    }
    if ((flags & HAS_HEADER_CHECKSUM) != 0) {
      skip(Short.BYTES);
    }
  }

  private void skip(int bytes) throws EOFException {
    if (bytes > rest.remaining()) {
      throw new EOFException();
    }
    rest.position(rest.position() + bytes);
  }

  /** Decompresses one member's data, and returns its CRC-32. */
  private int readContents() throws EOFException, DataFormatException {
    CRC32 checksum = new CRC32();
    while (!inflater.finished()) {
      if (inflater.needsInput()) {
        refill();
      }
      int length = inflater.inflate(output.clear());
      if (length > maxBytes - plain.size()) {
        throw new EtcdError(
            EtcdError.Code.RESOURCE_EXHAUSTED,
            "grpc: received message after decompression larger than max (" + maxBytes + ")");
      }
      checksum.update(output.flip());
      output.get(0, part, 0, length);
      plain.write(part, 0, length);
    }
    rest.position(rest.position() - inflater.getRemaining());
    return (int) checksum.getValue();
  }

  /** A member's data is followed by a trailer, so the input never ends within valid data. */
  private void refill() throws EOFException {
    int length = Math.min(rest.remaining(), PART_BYTES);
    if (length == 0) {
      throw new EOFException();
    }
    inflater.setInput(input.clear().put(rest.slice(rest.position(), length)).flip());
    skip(length);
  }
}
