package synod.store.gateway;

import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * Asks the leader to send each slot at once while clients of this node read or watch. The request
 * is the replica's {@link Message.Progress}. A lost request affects only latency.
 *
 * <p>Invariant: each report of the learner is passed on at most once. The leader takes it as proof
 * that this learner runs and can supply its slots, and would otherwise wait for a stopped one.
 */
final class Interest {
  private final GatewayContext context;
  private final String node;

  /** The learner's latest report; null if it has been passed on, or before the first. */
  private Message.@Nullable Progress progress;

  private Ballot asked = Ballot.NONE;
  private long askedAt;
  private long watchedSlot;

  Interest(GatewayContext context, String node) {
    this.context = context;
    this.node = node;
  }

  void progressed(Message.Progress report) {
    progress = report;
  }

  /** Like {@link #clientWaits}, but a watch of a log that stands still costs no message. */
  void watched(long now) {
    if (progress != null && progress.firstUnchosenSlot() > watchedSlot) {
      watchedSlot = progress.firstUnchosenSlot();
      clientWaits(now);
    }
  }

  void clientWaits(long now) {
    Ballot leader = context.leader;
    if (progress == null || leader.equals(Ballot.NONE) || leader.proposer().equals(node)) {
      return;
    }
    if (!leader.equals(asked) || now - askedAt >= PaxosSettings.INTEREST_INTERVAL.toNanos()) {
      asked = leader;
      askedAt = now;
      context.sendToLeader(
          new Message.Progress(progress.firstUnchosenSlot(), progress.chosenUpTo()));
      progress = null;
    }
  }
}
