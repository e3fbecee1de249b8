package synod.storage.log;

import java.util.List;
import synod.paxos.DurableRecord;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/** Stable storage for an acceptor's and a proposer's records. */
public interface DurableLog {
  /**
   * Writes records in this order and in one atomic step: after a crash all of them are there or
   * none. On return they <em>are durable</em>. May block for as long as the disk takes.
   *
   * @throws StorageFailure if they may not be durable; nothing more may be written then
   * @throws TransientStorageFailure if they may not be durable, and the same records may be written
   *     again, before any others
   */
  void write(List<DurableRecord> records);
}
