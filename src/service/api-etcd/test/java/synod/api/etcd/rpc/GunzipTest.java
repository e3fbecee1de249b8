package synod.api.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPOutputStream;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages in the gzip format are decompressed without blocking the garbage collector. */
class GunzipTest {
  private static final int MAX_BYTES = 1 << 20;

  private static ByteString random(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static ByteString gzip(ByteString plain) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      plain.writeTo(out);
    }
    return bytes.toByteString();
  }

  private static ByteString inflate(ByteString message) throws IOException {
    return inflate(message, new Inflater(true));
  }

  private static ByteString inflate(ByteString message, Inflater inflater) throws IOException {
    return ByteString.copyFrom(
        Gunzip.inflate(ByteBuffer.wrap(message.toByteArray()), MAX_BYTES, inflater));
  }

  @Test
  void zlibWorksOnlyOnDirectBuffers() throws IOException {
    List<ByteBuffer> inputs = new ArrayList<>();
    List<ByteBuffer> outputs = new ArrayList<>();
    Inflater recording =
        new Inflater(true) {
          @Override
          public void setInput(ByteBuffer input) {
            inputs.add(input);
            super.setInput(input);
          }

          @Override
          public int inflate(ByteBuffer output) throws DataFormatException {
            outputs.add(output);
            return super.inflate(output);
          }
        };

    inflate(gzip(random(20_000)), recording);

    assertThat(inputs).isNotEmpty().allMatch(ByteBuffer::isDirect);
    assertThat(outputs).isNotEmpty().allMatch(ByteBuffer::isDirect);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 8_187, 8_192, 100_000})
  void membersAreJoined(int length) throws IOException {
    ByteString noise = random(length);
    ByteString zeros = ByteString.copyFrom(new byte[length]);
    assertThat(inflate(gzip(noise).concat(gzip(zeros)))).isEqualTo(noise.concat(zeros));
  }

  @Test
  void theOptionalFieldsOfAHeaderAreSkipped() throws IOException {
    ByteString header = ByteString.fromHex("1f8b081e000000000003" + "02000000" + "6100" + "6200");
    ByteString message = header.concat(random(2)).concat(gzip(random(9)).substring(10));
    assertThat(inflate(message)).isEqualTo(random(9));
  }

  @Test
  void truncatedOrDamagedMessagesAreRefused() throws IOException {
    ByteString whole = gzip(random(30));
    List<ByteString> bad = new ArrayList<>(List.of(whole.concat(random(20))));
    for (int length = 0; length < whole.size(); length++) {
      bad.add(whole.substring(0, length));
    }
    for (int at : new int[] {0, 11, 20, whole.size() - 5, whole.size() - 1}) {
      byte[] damaged = whole.toByteArray();
      damaged[at] ^= 1;
      bad.add(ByteString.copyFrom(damaged));
    }
    for (ByteString message : bad) {
      assertThatThrownBy(() -> inflate(message)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void theLimitAppliesToAllMembersTogether() throws IOException {
    ByteString most = gzip(ByteString.copyFrom(new byte[MAX_BYTES]));
    assertThat(inflate(most).size()).isEqualTo(MAX_BYTES);
    assertThatThrownBy(() -> inflate(most.concat(gzip(random(1))))).isInstanceOf(EtcdError.class);
  }
}
