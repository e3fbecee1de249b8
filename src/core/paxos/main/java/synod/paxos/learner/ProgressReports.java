package synod.paxos.learner;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * Reports what a learner knows to the other roles: the leader to its gateway, its progress to its
 * gateway, its proposer and its peers, and its durable slot to the acceptors. Any report may be
 * lost, so all of them are repeated. While the learner has no news and a leader, the leader's
 * notices prompt the repetitions, which then need no timer.
 */
final class ProgressReports {
  /** How far the learner has come. {@link FetchingLearner} describes the components. */
  record Position(long applied, long chosenUpTo, Configuration configuration, boolean isEpochOver) {
    /** The report for another node. */
    Message.Progress progress() {
      return new Message.Progress(applied + 1, chosenUpTo);
    }

    /** The report for a role of this node. */
    Message.Progress localProgress() {
      return new Message.Progress(applied + 1, chosenUpTo, configuration);
    }
  }

  private final String node;
  private final boolean hasProposer;
  private final long interval;
  private final long leaderTimeout;

  private Ballot leader = Ballot.NONE;

  /**
   * The last durably applied slot. The state up to this slot survives any failure except loss of
   * the disk.
   */
  private long durable;

  private long dueAt;
  private long rounds;

  /** The position of the latest round of reports; null before the first. */
  private @Nullable Position reported;

  /** The time by which the leader's next notice is expected. */
  private long ledUntil = Long.MIN_VALUE;

  ProgressReports(
      String node, boolean hasProposer, PaxosSettings settings, long durable, long now) {
    this.node = node;
    this.hasProposer = hasProposer;
    this.interval = settings.retransmitInterval().toNanos();
    this.leaderTimeout = settings.electionTimeoutMin().toNanos();
    this.durable = durable;
    this.dueAt = now;
  }

  Ballot leader() {
    return leader;
  }

  long dueAt(Position position) {
    return position.equals(reported) ? Math.max(dueAt, ledUntil) : dueAt;
  }

  /** Handles a leader's notice, after the learner has applied it. */
  void noticed(Ballot ballot, Position position, long now, List<Effect> effects) {
    if (ballot.equals(leader)) {
      ledUntil = now + leaderTimeout;
      // Notices and reports often have the same interval, so a notice may come slightly too early.
      if (position.equals(reported) && now >= dueAt - interval / 2) {
        retransmit(position, now, effects);
      }
    }
  }

  void leaderHeard(Ballot ballot, List<Effect> effects) {
    if (ballot.isAbove(leader)) {
      leader = ballot;
      announceLeader(effects);
    }
  }

  void madeDurable(long slot, Position position, List<Effect> effects) {
    durable = Math.max(durable, slot);
    toAcceptors(position, effects);
  }

  void retransmitIfDue(Position position, long now, List<Effect> effects) {
    if (now >= dueAt) {
      retransmit(position, now, effects);
    }
  }

  private void retransmit(Position position, long now, List<Effect> effects) {
    dueAt = now + interval;
    reported = position;
    if (!leader.equals(Ballot.NONE)) {
      announceLeader(effects);
    }
    toProposer(position, effects);
    toGateway(position, effects);
    // Report the durable slot infrequently, because acceptors forget it only when they restart.
    if (rounds++ % PaxosSettings.MAX_BACKOFF == 0) {
      toAcceptors(position, effects);
      // A follower learns from the notices how far the log goes, but the leader's own node cannot.
      boolean follows = now < ledUntil && !leader.proposer().equals(node);
      if (!follows || position.applied < position.chosenUpTo) {
        toPeers(position, effects);
      }
    }
  }

  void toProposer(Position position, List<Effect> effects) {
    if (hasProposer && !position.isEpochOver) {
      effects.add(new Effect.ToProposer(node, position.localProgress()));
    }
  }

  /** The gateway's reads rely on the configuration, which is out of date at the end of an epoch. */
  void toGateway(Position position, List<Effect> effects) {
    if (!position.isEpochOver) {
      effects.add(new Effect.ToGateway(node, position.localProgress()));
    }
  }

  private void announceLeader(List<Effect> effects) {
    effects.add(new Effect.ToGateway(node, new Message.LeaderKnown(leader)));
  }

  private void toAcceptors(Position position, List<Effect> effects) {
    if (durable > 0 && !position.isEpochOver) {
      Message.Durable report = new Message.Durable(durable, position.configuration.epoch());
      for (String acceptor : position.configuration.quorums().acceptors()) {
        effects.add(new Effect.ToAcceptor(acceptor, report));
      }
    }
  }

  /**
   * The peers reply if they are further ahead. A learner that has missed the leader's notices thus
   * discovers that it is behind, even if there is no leader or the leader does not know this node.
   */
  private void toPeers(Position position, List<Effect> effects) {
    for (String peer : position.configuration.learners()) {
      if (!peer.equals(node)) {
        effects.add(new Effect.ToLearner(peer, position.progress()));
      }
    }
  }
}
