package synod.node.peer.guard;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.node.peer.PaxosSerializer;

class FrameCheckTest {
  private static final int MAX_FRAME_BYTES = 128 << 10;
  private static final int CLUSTER_SERIALIZER = 5;

  private final FrameCheck frames = new FrameCheck(MAX_FRAME_BYTES);

  @Test
  void validFramesPassInPiecesOfAnySize() throws IOException {
    ByteBuffer valid = connection(CLUSTER_SERIALIZER, gzip(new byte[10_000]));
    while (valid.hasRemaining()) {
      frames.check(ByteBuffer.wrap(new byte[] {valid.get()}));
    }
    frames.check(valid.position(5));
  }

  @Test
  void anotherProtocolIsRefused() {
    assertRefused(ByteBuffer.wrap("GET / HTTP/1.1".getBytes(US_ASCII)), "Akka's protocol");
  }

  @Test
  void aFrameOfGarbageIsRefused() {
    assertRefused(connection(1, new byte[0]).put(9, (byte) 100), "not one of Akka's");
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -4, 0, MAX_FRAME_BYTES + 1, Integer.MAX_VALUE})
  void anImpossibleLengthIsRefused(int length) {
    assertRefused(connection(1, new byte[0]).putInt(5, length), length + " bytes");
  }

  @Test
  void aCompressedBombIsRefusedEvenInsideCompressedData() throws IOException {
    assertRefused(connection(CLUSTER_SERIALIZER, gzip(gzip(new byte[8 << 20]))), "expands");
  }

  @Test
  void lz4IsRefused() {
    assertRefused(connection(33, ByteBuffer.allocate(8).putInt(0x87d96df6).array()), "LZ4");
  }

  @Test
  void aClientMayStoreACompressedBomb() throws IOException {
    frames.check(connection(PaxosSerializer.ID, gzip(new byte[8 << 20])));
  }

  private void assertRefused(ByteBuffer bytes, String reason) {
    assertThatThrownBy(() -> frames.check(bytes))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining(reason);
  }

  private static ByteBuffer connection(int serializer, byte[] message) {
    return ByteBuffer.allocate(25 + message.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put("AKKA\2".getBytes(US_ASCII))
        .putInt(16 + message.length)
        .put(new byte[12])
        .putInt(serializer)
        .put(message)
        .flip();
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream to = new GZIPOutputStream(bytes)) {
      to.write(content);
    }
    return bytes.toByteArray();
  }
}
