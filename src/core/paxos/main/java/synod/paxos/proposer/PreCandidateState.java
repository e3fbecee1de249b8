package synod.paxos.proposer;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;

/**
 * The phase in which a proposer asks the acceptors whether they have also lost contact with the
 * leader, and asks the learners how far the log is chosen. These requests write nothing to disk and
 * do not depose a leader. A {@link CandidateState} begins only if a phase-1 quorum has lost contact
 * with the leader.
 *
 * <p>"Paxos Made Simple" does not specify the election (§2.4). Raft calls this step pre-vote.
 */
final class PreCandidateState implements ProposerState {
  private final ProposerContext context;
  private final long nonce;

  /**
   * The first unchosen slot at the time when the previous pre-campaign postponed a campaign; 0 if
   * no campaign was postponed.
   */
  private final long postponedBeforeAt;

  /** The acceptors that have answered. */
  private final Set<String> answered = new HashSet<>();

  /** The acceptors that reported having lost contact with the leader. */
  private final Set<String> missingLeader = new HashSet<>();

  /** The learners that have reported their progress. */
  private final Set<String> reported = new HashSet<>();

  /**
   * Whether the wait for replies has expired, so that nodes that have not answered may be presumed
   * down.
   */
  private boolean hasWaited;

  private final long since;
  private long deadline;
  private long retransmitAt;

  private PreCandidateState(ProposerContext context, long now) {
    this.context = context;
    this.nonce = context.nextNonce();
    this.postponedBeforeAt = context.takePostponedAt();
    this.since = now;
    this.deadline = now + context.timeouts.electionTimeout();
  }

  static PreCandidateState start(ProposerContext context, long now, List<Effect> effects) {
    PreCandidateState preCandidate = new PreCandidateState(context, now);
    effects.add(new Effect.Publish(new ProtocolEvent.PreCampaignStarted(context.node)));
    preCandidate.ask(now, effects);
    return preCandidate;
  }

  private void ask(long now, List<Effect> effects) {
    retransmitAt = now + context.timeouts.retransmitInterval();
    for (String learner : context.configuration().learners()) {
      if (learner.equals(context.node) || !reported.contains(learner)) {
        effects.add(new Effect.ToLearner(learner, new Message.ProgressQuery()));
      }
    }
    for (String acceptor : context.configuration().quorums().acceptors()) {
      if (!missingLeader.contains(acceptor)) {
        effects.add(new Effect.ToAcceptor(acceptor, new Message.PreCampaign(nonce)));
      }
    }
  }

  /**
   * @param isNewRival whether the reply reveals a campaign of another proposer for the first time
   */
  ProposerState answered(
      String acceptor,
      Message.PreCampaignReply reply,
      boolean isNewRival,
      long now,
      List<Effect> effects) {
    if (reply.nonce() != nonce) {
      return this;
    }
    if (isNewRival && context.timeouts.backoff.factor() > 1) {
      // Large promises may still be in flight to the rival candidate, so wait a full timeout.
      return new FollowerState(context, now);
    }
    answered.add(acceptor);
    if (reply.missesLeader()) {
      missingLeader.add(acceptor);
    }
    return campaignIfMissed(now, effects);
  }

  ProposerState reported(String learner, long now, List<Effect> effects) {
    reported.add(learner);
    return campaignIfMissed(now, effects);
  }

  /**
   * Starts a campaign if a phase-1 quorum has lost contact with the leader. A node that is far
   * behind first tries to catch up, since as the leader it would have to recover a long log before
   * serving clients. If the node makes no progress between two pre-campaigns and for an election
   * timeout, it cannot catch up from its peers. It then campaigns anyway, because the cluster might
   * otherwise stay without a leader.
   *
   * <p>The local learner must have answered, because phase 1 skips the slots that it has applied,
   * and the other learners may have to fetch them from it.
   */
  private ProposerState campaignIfMissed(long now, List<Effect> effects) {
    if (!reported.contains(context.node)
        || !context.configuration().quorums().isPhase1(missingLeader)
        || !(hasWaited || haveReported(missingLeader))) {
      return this;
    }
    if (context.isFarBehind()
        && (context.firstUnchosen() != postponedBeforeAt || !context.isStuck(now))) {
      context.postponeCampaign(now);
      return this;
    }
    return CandidateState.start(context, now, effects);
  }

  private boolean haveReported(Set<String> nodes) {
    Set<String> learners = context.configuration().learners();
    return nodes.stream().allMatch(node -> reported.contains(node) || !learners.contains(node));
  }

  @Override
  public Proposer.Phase phase() {
    return Proposer.Phase.PRE_CAMPAIGN;
  }

  @Override
  public Optional<Proposer.ElectionTimer> electionTimer() {
    return Optional.of(new Proposer.ElectionTimer(phase(), since, deadline));
  }

  @Override
  public long wakeUpAt() {
    return Math.min(deadline, retransmitAt);
  }

  @Override
  public ProposerState tick(long now, List<Effect> effects) {
    if (now < wakeUpAt()) {
      return this;
    }
    hasWaited = true;
    if (campaignIfMissed(now, effects) instanceof CandidateState candidate) {
      return candidate;
    }
    if (now >= deadline) {
      context.timeouts.expired(
          context.acceptorsExcept(answered),
          late -> late instanceof Message.PreCampaignReply reply && reply.nonce() <= nonce,
          now);
      // A replica that is far behind gets a full timeout to catch up.
      return context.isFarBehind()
          ? new FollowerState(context, now)
          : FollowerState.briefly(context, now);
    }
    ask(now, effects);
    return this;
  }

  @Override
  public void discountPause(long pause, long now) {
    deadline = context.timeouts.afterPause(deadline, pause, now);
  }

  @Override
  public void restartTimers(long deadline, long retransmitAt) {
    this.deadline = deadline;
    this.retransmitAt = retransmitAt;
  }
}
