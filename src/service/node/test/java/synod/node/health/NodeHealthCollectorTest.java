package synod.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.health.NodeHealthCollector.seconds;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class NodeHealthCollectorTest {
  @Test
  void aLongTimeChangesOnceAMinute() {
    assertThat(seconds(Instant.EPOCH, Instant.ofEpochSecond(119))).isEqualTo(119);
    assertThat(seconds(Instant.EPOCH, Instant.ofEpochSecond(179))).isEqualTo(120);
    assertThat(seconds(Instant.ofEpochSecond(1), Instant.EPOCH)).isEqualTo(-1);
  }
}
