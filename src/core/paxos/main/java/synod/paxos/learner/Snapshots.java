package synod.paxos.learner;

import java.util.Optional;
import synod.paxos.Snapshot;

/**
 * Access to the snapshots that a learner's node has taken, and to the snapshot that it is fetching.
 * Only the learner calls these methods. They may block on disk I/O.
 */
public interface Snapshots {
  /** The newest complete and durable snapshot that this node has taken, if any. */
  Optional<Snapshot> newest();

  /**
   * Reads bytes of a snapshot that this node has taken. A snapshot is retained until it has not
   * been read for a while, even if a newer snapshot exists.
   *
   * @return empty if the snapshot no longer exists
   */
  Optional<byte[]> read(Snapshot snapshot, long offset, int length);

  /**
   * Returns the number of bytes of a partially downloaded snapshot that are written; 0 if none are.
   */
  long writtenBytes(Snapshot snapshot);
}
