package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.storage.file.TransientStorageFailure;

class ProgressWaitTest {
  private long now;
  private final ProgressWait wait = new ProgressWait("merge the tables", () -> now);

  @Test
  void aWaitWithoutProgressFails() {
    wait.pause(false, 7);

    assertThatThrownBy(() -> pauseMuchLater(false, 7))
        .isInstanceOf(TransientStorageFailure.class)
        .hasMessage("cannot merge the tables: RocksDB has made no progress for 30 s");
  }

  @Test
  void aWaitLastsAsLongAsWorkRunsOrLeavesResults() {
    wait.pause(false, 7);

    assertThatCode(
            () -> {
              pauseMuchLater(true, 7);
              pauseMuchLater(false, 6);
              wait.pause(false, 6);
            })
        .doesNotThrowAnyException();
  }

  private void pauseMuchLater(boolean isWorking, long measure) {
    now += ProgressWait.STALL.toNanos();
    wait.pause(isWorking, measure);
  }
}
