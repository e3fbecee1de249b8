package synod.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.paxos.Entry;
import synod.store.backend.MemoryStore;
import synod.store.log.EntryCodec;

class LateEntryTest {
  private final MemoryStore store = new MemoryStore();

  @Test
  void entriesThatAreChosenAfterThoseOfALaterLeaderDoNotAdvanceTheTime() {
    assertThat(timeAfter(entry(7, 0, 100))).isEqualTo(100);
    assertThat(timeAfter(entry(7, 1, 150))).isEqualTo(150);
    assertThat(timeAfter(entry(3, 0, 200))).isEqualTo(200);
    assertThat(timeAfter(entry(7, 3, 5_000))).isEqualTo(200);
    assertThat(timeAfter(entry(7, 4, 5_100))).isEqualTo(200);
    assertThat(timeAfter(entry(5, 0, 300))).isEqualTo(300);
  }

  @Test
  void theTimeBeginsEvenIfTheFirstEntryWasLost() {
    timeAfter(Entry.NO_OP);

    assertThat(timeAfter(entry(7, 1, 200))).isEqualTo(200);
  }

  private static byte[] entry(long author, long position, long millis) {
    return EntryCodec.encode(millis, author, position, List.of());
  }

  /** Each entry meets a restarted replica. */
  private long timeAfter(byte[] entry) {
    KvStateMachine machine = new KvStateMachine(store);
    machine.apply(machine.applied() + 1, List.of(entry));
    return machine.logTime();
  }
}
