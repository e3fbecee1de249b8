package synod.paxos.proposer;

import java.util.List;
import java.util.Optional;
import synod.paxos.Effect;
import synod.paxos.ProtocolEvent;

/**
 * One phase of a {@link Proposer}, with the data that exists only during that phase. A method that
 * can end the phase returns the next state, or {@code this} if the phase continues.
 */
sealed interface ProposerState
    permits FollowerState, PreCandidateState, CandidateState, LeaderState {
  Proposer.Phase phase();

  /** When {@link #tick} is next due. */
  long wakeUpAt();

  /** The election timer, if this phase has one. */
  default Optional<Proposer.ElectionTimer> electionTimer() {
    return Optional.empty();
  }

  /** Handles the timeouts that have expired. */
  ProposerState tick(long now, List<Effect> effects);

  /**
   * Extends the timeouts after the proposer was paused: see {@link ProposerTimeouts#afterPause}.
   */
  void discountPause(long pause, long now);

  /** Restarts the election timer and the retransmission timer, if this phase has them. */
  void restartTimers(long deadline, long retransmitAt);

  /** Adds retransmitted messages to the effects, with an event that counts them. */
  static void addRetransmitted(List<? extends Effect> retransmissions, List<Effect> effects) {
    if (!retransmissions.isEmpty()) {
      effects.addAll(retransmissions);
      effects.add(
          new Effect.Publish(new ProtocolEvent.MessagesRetransmitted(retransmissions.size())));
    }
  }
}
