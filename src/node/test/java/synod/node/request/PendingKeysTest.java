package synod.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingKeysTest {
  private long now;
  private final PendingKeys keys = new PendingKeys(() -> now);

  @Test
  void concurrentWritesShareTheRoomButOneWriteAlwaysFits() {
    assertThat(keys.tryAdd(200, 100)).isTrue();
    assertThat(keys.tryAdd(1, 100)).isFalse();

    keys.remove(200, false);

    assertThat(keys.tryAdd(60, 100)).isTrue();
    assertThat(keys.tryAdd(40, 100)).isTrue();
    assertThat(keys.tryAdd(1, 100)).isFalse();
  }

  @Test
  void aWriteThatTimedOutCountsForAWhile() {
    keys.tryAdd(60, 100);
    keys.remove(60, true);
    assertThat(keys.tryAdd(60, 100)).isFalse();

    now += PendingKeys.UNKNOWN_FOR.toNanos();
    assertThat(keys.tryAdd(60, 100)).isFalse();
    now += PendingKeys.UNKNOWN_FOR.toNanos();

    assertThat(keys.tryAdd(60, 100)).isTrue();
  }

  @Test
  void laterTimeoutsDoNotKeepEarlierOnesCounted() {
    keys.tryAdd(60, 100);
    keys.remove(60, true);
    for (int i = 0; i < 4; i++) {
      now += PendingKeys.UNKNOWN_FOR.toNanos() / 2;
      assertThat(keys.tryAdd(1, 100)).isTrue();
      keys.remove(1, true);
    }
    assertThat(keys.tryAdd(60, 100)).isTrue();
  }
}
