package synod.node.replica;

import io.prometheus.metrics.core.metrics.Histogram;
import synod.model.internal.AccessControl;
import synod.node.metrics.Instruments;
import synod.node.state.AppliedLogStatus;
import synod.node.state.LearnerStatus;
import synod.node.state.LogTime;
import synod.node.state.Publisher;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaStats;
import synod.store.Epoch;
import synod.store.StoredPosition;
import synod.store.backend.OrderedStore;

/**
 * The facts that the learner owns.
 *
 * @param users the users and roles in the replica
 * @param commits how long the learner takes to apply and commit a batch of slots
 */
public record LearnerPublishers(
    Publisher<LearnerStatus> status,
    Publisher<AppliedLogStatus> logStatus,
    Publisher<ReplicaStats> replica,
    Publisher<ReplicaSize> size,
    Publisher<LogTime> logTime,
    Publisher<AccessControl> users,
    Histogram commits) {
  /** Creates the facts of a learner that has not run yet. */
  public LearnerPublishers() {
    this(
        new Publisher<>(LearnerStatus.stored(0)),
        new Publisher<>(AppliedLogStatus.INITIAL),
        new Publisher<>(ReplicaStats.INITIAL),
        new Publisher<>(ReplicaSize.NONE),
        new Publisher<>(LogTime.INITIAL),
        new Publisher<>(AccessControl.NONE),
        Instruments.durations(
                "etcd_disk_backend_commit_duration_seconds",
                "Time to apply a batch of slots and commit it to RocksDB, including any wait for a flush. A commit needs no fsync")
            .build());
  }

  /** Publishes what a stored state holds, before the learner of a new process starts. Blocks. */
  public void publishStored(OrderedStore state) {
    // The acceptor needs its epoch even if the learner cannot start.
    Epoch epoch = Epoch.load(state);
    if (epoch.number() > 0) {
      state.flush();
      logStatus.update(before -> before.reaching(epoch));
    }
    // Response headers and watches need the revision even before the learner has started.
    status.publish(LearnerStatus.stored(StoredPosition.read(state).revision()));
  }
}
