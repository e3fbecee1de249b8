package synod.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingKeysTest {
  private final PendingKeys keys = new PendingKeys();
  private final List<CompletableFuture<Boolean>> barriers = new ArrayList<>();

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
  void aWriteThatTimedOutCountsUntilABarrierIsApplied() {
    timeOut(60);
    settleAbove(50);
    barriers.get(0).complete(false);
    assertThat(keys.tryAdd(60, 100)).isFalse();

    settleAbove(50);
    barriers.get(1).complete(true);

    assertThat(keys.tryAdd(60, 100)).isTrue();
  }

  @Test
  void aBarrierCoversOnlyEarlierWrites() {
    timeOut(60);
    settleAbove(50);
    timeOut(30);

    barriers.get(0).complete(true);

    assertThat(keys.tryAdd(71, 100)).isFalse();
    assertThat(keys.tryAdd(70, 100)).isTrue();
  }

  @Test
  void oneBarrierAtATimeIsSubmittedAndOnlyWhenRoomIsShort() {
    settleAbove(-1);
    timeOut(50);
    settleAbove(50);
    assertThat(barriers).isEmpty();

    settleAbove(0);
    settleAbove(0);

    assertThat(barriers).hasSize(1);
  }

  private void timeOut(long bytes) {
    assertThat(keys.tryAdd(bytes, 100)).isTrue();
    keys.remove(bytes, true);
  }

  private void settleAbove(long bytes) {
    keys.settleAbove(
        bytes,
        () -> {
          barriers.add(new CompletableFuture<>());
          return barriers.get(barriers.size() - 1);
        });
  }
}
