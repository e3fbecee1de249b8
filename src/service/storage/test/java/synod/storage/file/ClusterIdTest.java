package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterIdTest {
  @Test
  void anIdEncodesWhenItsClusterFormed() {
    long now = 1_797_526_800_123L;
    Random random = new Random(1);
    String id = ClusterId.generate(now, random);

    assertThat(ClusterId.formedAtMillis(id)).isEqualTo(now);
    assertThat(UUID.fromString(id).version()).isEqualTo(7);
    assertThat(UUID.fromString(id).variant()).isEqualTo(2);
    assertThat(ClusterId.generate(now, random)).isNotEqualTo(id);
  }

  @Test
  void aForeignIdHasNoFormationTime() {
    assertThat(ClusterId.formedAtMillis(UUID.randomUUID().toString())).isZero();
    assertThat(ClusterId.formedAtMillis("c1")).isZero();
  }
}
