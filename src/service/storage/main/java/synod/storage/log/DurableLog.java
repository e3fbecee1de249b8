package synod.storage.log;

import java.util.List;
import synod.paxos.DurableRecord;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/** Stable storage for an acceptor's and a proposer's records. */
public interface DurableLog {
  /**
   * Writes records in order and atomically: after a crash, either all or none of them exist. They
   * <em>are durable</em> on return. Blocks on the disk.
   *
   * @throws StorageFailure if the records may not be durable; no further writes are allowed
   * @throws TransientStorageFailure if the records may not be durable, but may be written again
   *     before any others
   */
  void write(List<DurableRecord> records);
}
