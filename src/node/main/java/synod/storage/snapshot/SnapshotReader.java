package synod.storage.snapshot;

import java.util.Optional;
import synod.paxos.Snapshot;

/** Reads the snapshots of a node's learner. Blocks on the disk; any thread may call. */
public interface SnapshotReader {
  /**
   * Bytes of a snapshot. One that is being read is kept until nobody has read it for a while.
   *
   * @param length the number of bytes to read; fewer are returned only at the end
   * @return empty if the snapshot has been deleted
   * @throws synod.storage.snapshot.SnapshotException if its files can't be read
   */
  Optional<byte[]> read(Snapshot snapshot, long offset, int length);
}
