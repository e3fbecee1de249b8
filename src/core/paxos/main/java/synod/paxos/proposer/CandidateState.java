package synod.paxos.proposer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;

/**
 * The phase in which a proposer runs phase 1 with a new ballot ("Paxos Made Simple" §2.2). The
 * ballot's round is made durable before any prepare is sent (§2.5). {@link LeaderState} begins when
 * a phase-1 quorum has promised.
 */
final class CandidateState implements ProposerState {
  private final ProposerContext context;
  private final PiecewisePhase1 phase1;

  /** The {@link Effect.Persist#id()} of the write that stores the round. */
  private final long write;

  private boolean roundDurable;
  private final long since;
  private long deadline;
  private long retransmitAt;

  private CandidateState(ProposerContext context, PiecewisePhase1 phase1, long write, long now) {
    this.context = context;
    this.phase1 = phase1;
    this.write = write;
    this.since = now;
    this.deadline = now + context.timeouts.electionTimeout();
    this.retransmitAt = now + context.timeouts.prepareInterval();
  }

  static CandidateState start(ProposerContext context, long now, List<Effect> effects) {
    Configuration configuration = context.configuration();
    long from = context.firstUnchosen();
    Invariant.check(
        from >= configuration.from(),
        "slot %d is not in epoch %d, which begins at %d",
        from,
        configuration.epoch(),
        configuration.from());
    Ballot ballot = context.nextBallot();
    PiecewisePhase1 phase1 =
        new PiecewisePhase1(
            ballot, from, configuration.quorums(), context.values, context.newWitnessWait(now));
    List<Effect.Deferrable> release = new ArrayList<>();
    release.add(
        new Effect.Publish(new ProtocolEvent.CampaignStarted(ballot, from, context.cause())));
    release.addAll(phase1.prepares());
    long write = context.nextWrite();
    effects.add(
        new Effect.Persist(write, List.of(new DurableRecord.Round(ballot.round())), release));
    return new CandidateState(context, phase1, write, now);
  }

  Ballot ballot() {
    return phase1.ballot();
  }

  void persisted(long id) {
    if (id == write) {
      roundDurable = true;
    }
  }

  ProposerState promised(String acceptor, Message.Promise promise, long now, List<Effect> effects) {
    if (phase1.promise(acceptor, promise)) {
      effects.addAll(phase1.prepares());
    }
    return leadIfComplete(now, effects);
  }

  ProposerState inspected(
      String witness, Message.LogExcerpt excerpt, long now, List<Effect> effects) {
    if (phase1.inspected(witness, excerpt)) {
      effects.addAll(phase1.prepares());
    }
    return leadIfComplete(now, effects);
  }

  /** An acceptor wants this node to catch up first, which its learner may have done already. */
  void declined(String acceptor, Message.Trimmed reply, List<Effect> effects) {
    if (phase1.declined(reply)) {
      effects.add(new Effect.ToLearner(context.node, new Message.ProgressQuery()));
      if (!acceptor.equals(context.node)) {
        effects.add(new Effect.ToLearner(acceptor, new Message.ProgressQuery()));
      }
    }
  }

  /** Asks again once the local learner has the slots for which an acceptor has declined. */
  void reported(Message.Progress progress, List<Effect> effects) {
    phase1.learnerReported(progress.firstUnchosenSlot());
    if (phase1.skipApplied(context.firstUnchosen())) {
      effects.addAll(phase1.prepares());
    }
  }

  private ProposerState leadIfComplete(long now, List<Effect> effects) {
    return phase1.isComplete() ? LeaderState.start(context, phase1, now, effects) : this;
  }

  @Override
  public Proposer.Phase phase() {
    return Proposer.Phase.CAMPAIGN;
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
    if (now >= wakeUpAt() && phase1.awaitsOptionalWitnesses()) {
      phase1.expireWitnesses(now);
      if (phase1.isComplete()) {
        return LeaderState.start(context, phase1, now, effects);
      }
      // The wait may outlast an election timeout. Acceptors that hear a candidate support no rival,
      // which would begin the same wait again.
      deadline = now + context.timeouts.electionTimeout();
      ProposerState.addRetransmitted(phase1.reminders(), effects);
    }
    if (now >= deadline) {
      Ballot ballot = ballot();
      context.timeouts.expired(
          context.acceptorsExcept(phase1.promisedBy()),
          late -> late instanceof Message.Promise promise && promise.ballot().equals(ballot),
          now);
      return FollowerState.stepDown(context, ballot, "no quorum of promises in time", now, effects);
    }
    if (now >= retransmitAt) {
      retransmitAt = now + context.timeouts.prepareInterval();
      if (roundDurable) {
        ProposerState.addRetransmitted(phase1.prepares(), effects);
      }
    }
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
