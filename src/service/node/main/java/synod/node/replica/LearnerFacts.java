package synod.node.replica;

import java.util.Set;
import synod.node.health.NodeEvent;
import synod.node.runtime.NodeContext;
import synod.node.state.LearnerStatus;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaStats;
import synod.paxos.learner.FetchingLearner;
import synod.store.Epoch;
import synod.store.KvStateMachine;
import synod.store.LeaderHistory;

/**
 * Publishes the learner's progress, the state of its replica, and whether it is in contact with a
 * leader.
 */
final class LearnerFacts {
  /**
   * Number of election timeouts after which a silent leader is assumed to have lost its quorum or
   * its connection to this node. A crashed leader would have been replaced by then.
   */
  private static final int LEADER_SILENCE = 2;

  private final NodeContext node;
  private final LearnerPublishers published;

  /** When the leader of the highest known ballot last announced which slots are chosen. */
  private long leaderHeardAt;

  private boolean leaderHeard;

  LearnerFacts(NodeContext node, LearnerPublishers published) {
    this.node = node;
    this.published = published;
  }

  /** Records that the leader of the highest known ballot has announced which slots are chosen. */
  void leaderHeard(long now) {
    leaderHeardAt = now;
    leaderHeard = true;
  }

  void publish(FetchingLearner learner, KvStateMachine machine) {
    publishReplica(machine);
    leaderHeard &= node.now() - leaderHeardAt < LEADER_SILENCE * electionTimeoutNanos();
    LearnerStatus now =
        new LearnerStatus(
            learner.leader(),
            leaderHeard,
            learner.chosenUpTo(),
            machine.applied(),
            machine.revision());
    published.status().publishIfChanged(now.notBelow(published.status().get()));
  }

  /** Records that every slot before an epoch has been applied durably. */
  void reached(Epoch epoch) {
    published.logStatus().update(logStatus -> logStatus.reaching(epoch));
  }

  /** Publishes the leader history of the applied log. */
  void applied(LeaderHistory history) {
    published.logStatus().update(logStatus -> logStatus.withLeaderHistory(history));
  }

  /** Records why the replica must not serve. */
  void damaged(String reason) {
    published.logStatus().update(logStatus -> logStatus.withDamage(reason));
  }

  private void publishReplica(KvStateMachine machine) {
    published
        .size()
        .publishIfChanged(
            new ReplicaSize(machine.keyCount(), machine.leaseCount(), machine.indexBytes()));
    ReplicaStats seen = published.replica().get();
    Set<String> differing = machine.comparison().differing();
    published
        .replica()
        .publishIfChanged(
            new ReplicaStats(
                node.featureLevel(),
                machine.version(),
                machine.compactedThrough(),
                machine.historyBytes(),
                machine.dataBytes(),
                machine.isSweeping(),
                machine.resultBytes(),
                machine.hasObsoleteResults(),
                differing));
    if (machine.version() > seen.clusterVersion()) {
      node.events().publish(new NodeEvent.VersionRaised(node.name(), machine.version()));
    }
    if (!differing.equals(seen.differing())) {
      node.events().publish(new NodeEvent.StateDiffers(node.name(), differing));
    }
  }

  private long electionTimeoutNanos() {
    return node.config().timing().electionTimeoutMax().toNanos();
  }

  /** Records that the learner has stopped and is no longer in contact with a leader. */
  void ended() {
    published.status().update(LearnerStatus::unheard);
  }
}
