package synod.benchmarks.capacity;

import static java.nio.ByteBuffer.wrap;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DataSetTest {
  private static final DataSet DATA = new DataSet(3_000_000, 10_000);

  @Test
  void keysAreDistinctAndHaveTheDeclaredLength() {
    assertThat(LongStream.range(0, 1_000).mapToObj(i -> new String(DataSet.key(i), US_ASCII)))
        .doesNotHaveDuplicates()
        .allMatch(key -> key.length() == DataSet.KEY_BYTES && key.startsWith(DataSet.PREFIX));
  }

  @Test
  void aValueCompressesToAboutAThird() {
    assertThat(DATA.compressedShare()).isBetween(0.30, 0.36);
  }

  @Test
  void aValueIsIntactOnlyUnchangedAndUnderItsOwnKey() {
    byte[] key = DataSet.key(1);
    byte[] value = DATA.value(key, new SplittableRandom(1));

    assertThat(DATA.isIntact(wrap(key), wrap(value))).isTrue();
    assertThat(DATA.isIntact(wrap(DataSet.key(2)), wrap(value))).isFalse();
    assertThat(DATA.isIntact(wrap(key), wrap(new byte[0]))).isFalse();
    value[7] ^= 1;
    assertThat(DATA.isIntact(wrap(key), wrap(value))).isFalse();
  }

  @Test
  void thirtyGigabytesOnThreeMembersAreAdmittedWithSeventyOfDisk() {
    CapacityPlan plan = new CapacityPlan(null, null, null, 3, 4L << 30, DATA, 1, Duration.ZERO);

    assertThat(plan.neededBytes()).isLessThan(70_000_000_000L);
  }
}
