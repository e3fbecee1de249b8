package synod.paxos.learner;

import java.util.Optional;
import synod.paxos.Snapshot;

/** An empty snapshot store, for a learner that never takes or fetches a snapshot. */
public final class NoSnapshots implements Snapshots {
  @Override
  public Optional<Snapshot> newest() {
    return Optional.empty();
  }

  @Override
  public Optional<byte[]> read(Snapshot snapshot, long offset, int length) {
    return Optional.empty();
  }

  @Override
  public long writtenBytes(Snapshot snapshot) {
    return 0;
  }
}
