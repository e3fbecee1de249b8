package synod.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.internal.Transaction;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * Pins how many compacted changes each kind of entry deletes. Every replica must delete the same
 * records in the same slot, so these numbers can change only with a new feature level.
 */
class SweepFormatTest {
  private static final int COMPACTED = 40 * 128;

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @BeforeEach
  void compact() {
    client.applyMany(COMPACTED - 1, i -> InMemoryReplica.put("key", "value"));
    assertThat(replica.machine.revision()).isEqualTo(COMPACTED);
    client.apply(new Command.Compact(COMPACTED));
  }

  @Test
  void anEntryWithoutWritesDeletes128() {
    assertThat(deletedBy(replica::client)).isEqualTo(128);
  }

  @Test
  void aTickDeletes2048More() {
    assertThat(deletedBy(() -> client.apply(new Command.Tick()))).isEqualTo(128 + 2048);
  }

  @Test
  void smallWritesDelete512AtEvery128thRevision() {
    for (int write = 1; write <= 256; write++) {
      assertThat(deletedBy(() -> client.put("other", ""))).isEqualTo(write % 128 == 0 ? 512 : 0);
    }
  }

  @Test
  void aTransactionOfMoreThanTwoStepsDeletesTwoForEachStep() {
    assertThat(deletedBy(() -> client.apply(transaction(2)))).isZero();
    assertThat(deletedBy(() -> client.apply(transaction(3)))).isEqualTo(6);
  }

  private static Command transaction(int steps) {
    Transaction.Step empty =
        new Transaction.NestedTransaction(new Transaction(List.of(), List.of(), List.of()));
    return new Command.Transact(
        new Transaction(List.of(), Collections.nCopies(steps, empty), List.of()));
  }

  private int deletedBy(Runnable entry) {
    int before = compactedChanges();
    entry.run();
    return before - compactedChanges();
  }

  private int compactedChanges() {
    int count = 0;
    try (OrderedStore.Cursor changes =
        replica.store.scan(StoreKeys.start(StoreKeys.HISTORY), StoreKeys.history(COMPACTED, 0))) {
      while (changes.next()) {
        count++;
      }
    }
    return count;
  }
}
