package synod.storage.snapshot;

import java.util.Optional;
import synod.paxos.Snapshot;

/** Reads the snapshots of a node's learner. Calls block on the disk. Thread-safe. */
public interface SnapshotReader {
  /**
   * Reads bytes from a snapshot. A snapshot is retained for some time after its last read.
   *
   * @param length the number of bytes to read; fewer are returned only at the end
   * @return empty if the snapshot has been deleted
   * @throws synod.storage.snapshot.SnapshotException if its files cannot be read
   */
  Optional<byte[]> read(Snapshot snapshot, long offset, int length);
}
