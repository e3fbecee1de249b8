package synod.model.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that large arrays are written and skipped without copying, and that their encoding is
 * unaffected.
 */
class LargeArraysTest {
  @Test
  void aSharingWriterProducesTheSameBytes() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      ByteWriter plain = new ByteWriter();
      ByteWriter sharing = ByteWriter.sharing(1);
      for (int i = random.nextInt(6); i > 0; i--) {
        byte[] value = new byte[random.nextInt(2 * ByteWriter.SHARED_BYTES)];
        random.nextBytes(value);
        boolean hasLength = random.nextBoolean();
        List.of(plain, sharing)
            .forEach(to -> (hasLength ? to.varint(value.length) : to).raw(value));
      }
      assertThat(sharing.size()).isEqualTo(plain.size());
      assertThat(sharing.toBytes()).isEqualTo(plain.toBytes());
    }
  }

  @Test
  void aSinkGetsALargeArrayItself() {
    byte[] value = new byte[ByteWriter.SHARED_BYTES];
    List<byte[]> pieces = new ArrayList<>();
    ByteWriter.sharing(8).bytes(value).writeTo((bytes, offset, length) -> pieces.add(bytes));
    assertThat(pieces.get(1)).isSameAs(value);
  }

  @Test
  void aSkippedPayloadMustStillBeComplete() {
    byte[] bytes = new ByteWriter().bytes(new byte[300]).oneByte(7).toBytes();
    ByteReader from = ByteReader.withoutPayloads(bytes);
    assertThat(from.payload()).isEmpty();
    assertThat(from.oneByte()).isEqualTo(7);
    assertThatThrownBy(ByteReader.withoutPayloads(Arrays.copyOf(bytes, 300))::payload)
        .isInstanceOf(CodecException.class);
  }
}
