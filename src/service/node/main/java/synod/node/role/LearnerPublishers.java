package synod.node.role;

import synod.concurrent.LatencyHistogram;
import synod.model.internal.AccessControl;
import synod.node.state.LearnerStatus;
import synod.node.state.LogPosition;
import synod.node.state.LogTime;
import synod.node.state.Publisher;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaView;

/**
 * The facts that the learner owns. A witness has no replica, and publishes only the first two.
 *
 * @param users the users and roles in the replica
 * @param commits how long the learner takes to apply and commit a batch of slots
 */
public record LearnerPublishers(
    Publisher<LearnerStatus> status,
    Publisher<LogPosition> position,
    Publisher<ReplicaView> replica,
    Publisher<ReplicaSize> size,
    Publisher<LogTime> logTime,
    Publisher<AccessControl> users,
    LatencyHistogram commits) {
  /** Creates the facts of a learner that has not run yet. */
  public LearnerPublishers() {
    this(
        new Publisher<>(LearnerStatus.stored(0)),
        new Publisher<>(LogPosition.INITIAL),
        new Publisher<>(ReplicaView.INITIAL),
        new Publisher<>(ReplicaSize.NONE),
        new Publisher<>(LogTime.INITIAL),
        new Publisher<>(AccessControl.NONE),
        new LatencyHistogram());
  }
}
