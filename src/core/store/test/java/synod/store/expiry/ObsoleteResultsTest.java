package synod.store.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.model.internal.KvLimits;
import synod.model.internal.SessionId;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.MemoryStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;
import synod.store.backend.WriteBuffer;

class ObsoleteResultsTest {
  private final MemoryStore store = new MemoryStore();
  private final ChecksummedStore records =
      new ChecksummedStore(new WriteBuffer(store), new Scrub(store), StateRecord.load(store));
  private final ObsoleteResults obsolete = new ObsoleteResults(records);

  @Test
  void anEntryExceedsItsBudgetOnlyToLimitTheWaitingBitSets() {
    SessionId session = new SessionId(1, 0);
    obsolete.beginEntry();
    for (long window = 0; window < ObsoleteResults.MAX_GROUPS + 1_000; window++) {
      long sequence = window * KvLimits.SESSION_WINDOW + 1;
      byte[] key = StoreKeys.result(session, sequence);
      obsolete.stored(key, records.putNew(key, new byte[1]), 1);
      obsolete.delete(session, sequence);
    }
    obsolete.endEntry();
    assertThat(storedResults()).isEqualTo(ObsoleteResults.MAX_GROUPS);

    obsolete.beginEntry();
    obsolete.endEntry();
    assertThat(storedResults()).isEqualTo(ObsoleteResults.MAX_GROUPS - ObsoleteResults.RECORDS);
  }

  private int storedResults() {
    int count = 0;
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.RESULTS), StoreKeys.end(StoreKeys.RESULTS))) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }
}
