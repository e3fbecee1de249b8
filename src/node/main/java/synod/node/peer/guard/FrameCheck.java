package synod.node.peer.guard;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import synod.node.peer.PaxosSerializer;

/**
 * Checks the bytes of one inbound connection to Akka. They consist of {@code AKKA}, a stream
 * number, and then each frame's length and content. Akka itself loops forever on an invalid length,
 * buffers a frame of any size, and expands compressed data without a limit. Not thread-safe.
 */
public final class FrameCheck {
  private static final byte[] CONTROL_STREAM = {'A', 'K', 'K', 'A', 1};
  private static final byte[] ORDINARY_STREAM = {'A', 'K', 'K', 'A', 2};
  private static final byte[] GZIP = {0x1f, (byte) 0x8b, 8};

  /** Begins a message that Akka's Jackson serializers would expand. No node sends one. */
  private static final byte[] LZ4 = {(byte) 0x87, (byte) 0xd9, 0x6d, (byte) 0xf6};

  private static final byte VERSION = 0;
  private static final int SERIALIZER_OFFSET = 12;
  private static final int MIN_FRAME_BYTES = SERIALIZER_OFFSET + Integer.BYTES;
  private static final int MAX_EXPANDED_BYTES = 1 << 20;

  /** Each compressed part counts as at least this size, which limits their number and nesting. */
  private static final int MIN_EXPANDED_BYTES = 8 << 10;

  private enum Part {
    HEADER,
    LENGTH,
    FRAME
  }

  private final int maxFrameBytes;
  private Part part = Part.HEADER;
  private ByteBuffer bytes = ByteBuffer.allocate(CONTROL_STREAM.length);
  private int expanded;

  public FrameCheck(int maxFrameBytes) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /**
   * Consumes the next bytes of the connection.
   *
   * @throws ProtocolException if Akka must not see these bytes
   */
  public void check(ByteBuffer next) throws ProtocolException {
    while (next.hasRemaining()) {
      int count = Math.min(next.remaining(), bytes.remaining());
      next.get(bytes.array(), bytes.position(), count);
      bytes.position(bytes.position() + count);
      if (!bytes.hasRemaining()) {
        bytes = ByteBuffer.allocate(complete(bytes.order(ByteOrder.LITTLE_ENDIAN)));
        part = part == Part.LENGTH ? Part.FRAME : Part.LENGTH;
      }
    }
  }

  /** Checks a complete part, and returns the size of the next one. */
  private int complete(ByteBuffer read) throws ProtocolException {
    byte[] all = read.array();
    if (part == Part.LENGTH) {
      int length = read.getInt(0);
      if (length < MIN_FRAME_BYTES || length > maxFrameBytes) {
        throw new ProtocolException("it announces a frame of " + length + " bytes");
      }
      return length;
    } else if (part == Part.HEADER) {
      if (!Arrays.equals(all, CONTROL_STREAM) && !Arrays.equals(all, ORDINARY_STREAM)) {
        throw new ProtocolException("it does not use Akka's protocol without TLS");
      }
    } else if (all[0] != VERSION) {
      throw new ProtocolException("it sends a frame that is not one of Akka's");
    } else if (read.getInt(SERIALIZER_OFFSET) != PaxosSerializer.ID) {
      // Synod's own messages are never expanded, and may contain any value of a client.
      expanded = 0;
      checkCompressed(all);
    }
    return Integer.BYTES;
  }

  /** Akka's messages nest compressed parts in many ways, so this method tries every position. */
  private void checkCompressed(byte[] data) throws ProtocolException {
    for (int at = 0; at < data.length; at++) {
      if (startsWith(data, at, LZ4)) {
        throw new ProtocolException("it sends data that is compressed with LZ4");
      } else if (startsWith(data, at, GZIP)) {
        byte[] content = expand(data, at);
        expanded += Math.max(content.length, MIN_EXPANDED_BYTES);
        if (expanded > MAX_EXPANDED_BYTES) {
          throw new ProtocolException("it sends compressed data that expands to more than 1 MiB");
        }
        checkCompressed(content);
      }
    }
  }

  private static byte[] expand(byte[] data, int at) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (InputStream from =
        new GZIPInputStream(new ByteArrayInputStream(data, at, data.length - at))) {
      byte[] chunk = new byte[1 << 10];
      for (int n = from.read(chunk);
          n >= 0 && content.size() <= MAX_EXPANDED_BYTES;
          n = from.read(chunk)) {
        content.write(chunk, 0, n);
      }
      return content.toByteArray();
    } catch (IOException invalid) {
      return content.toByteArray(); // Akka would expand as much before it fails.
    }
  }

  private static boolean startsWith(byte[] data, int at, byte[] prefix) {
    int end = at + prefix.length;
    return end <= data.length && Arrays.equals(data, at, end, prefix, 0, prefix.length);
  }
}
