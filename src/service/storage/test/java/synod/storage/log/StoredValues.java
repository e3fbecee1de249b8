package synod.storage.log;

import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.paxos.DurableRecord;

/** Reads the values in a log's files, including those that the log has released. */
public final class StoredValues {
  private StoredValues() {}

  /** Returns the value that was written last for each slot. */
  public static SortedMap<Long, byte[]> of(WriteAheadLog log) throws IOException {
    SortedMap<Long, byte[]> values = new TreeMap<>();
    log.forEachWrite(
        write -> {
          for (DurableRecord record : write) {
            if (record instanceof DurableRecord.Accepted accepted) {
              values.put(accepted.entry().slot(), accepted.entry().value());
            } else if (record instanceof DurableRecord.Learned learned) {
              values.put(learned.slot(), learned.value());
            }
          }
        });
    return values;
  }
}
