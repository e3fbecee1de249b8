package synod.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.paxos.Message;
import synod.paxos.Snapshot;
import synod.storage.DataDirectory;
import synod.storage.file.DiskUse;

class SnapshotReceiversTest {
  private static final long APPLIED = 5_000;

  private final SnapshotReceivers receivers = new SnapshotReceivers();
  private long now;

  @BeforeEach
  void aPeerFetchesALargeSnapshot() {
    Snapshot snapshot = new Snapshot(100, "large", 6L << 30);
    receivers.heard("n3", new Message.FetchSnapshot(snapshot, 0, 1), APPLIED, now);
  }

  @Test
  void theLogIsKeptUntilTheReceiverHasCaughtUp() {
    passMinutes(20);
    progress("n3", 1);
    progress("n2", 50);
    assertThat(needed(0)).isEqualTo(101);

    progress("n3", 3_000);
    passMinutes(20);
    assertThat(needed(0)).isEqualTo(3_000);

    progress("n3", APPLIED);
    assertThat(needed(0)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aReceiverThatMakesNoProgressIsForgotten() {
    passMinutes(20);
    progress("n3", 101);
    passMinutes(20);

    assertThat(needed(0)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aReceiverCannotFillTheDisk() {
    assertThat(needed(1_000)).isEqualTo(101);
    assertThat(needed(1_001)).isEqualTo(Long.MAX_VALUE);
  }

  private void passMinutes(int minutes) {
    now += Duration.ofMinutes(minutes).toNanos();
  }

  private void progress(String peer, long nextSlot) {
    receivers.heard(peer, new Message.Progress(nextSlot, APPLIED), APPLIED, now);
  }

  private long needed(long logBytes) {
    Map<String, Long> used = Map.of(DataDirectory.ACCEPTOR, logBytes);
    return receivers.firstNeededSlot(new DiskUse(false, false, 1_000, new TreeMap<>(used)), now);
  }
}
