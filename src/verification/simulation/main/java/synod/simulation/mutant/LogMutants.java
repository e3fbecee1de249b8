package synod.simulation.mutant;

import java.util.List;
import synod.paxos.Effect;
import synod.paxos.Role;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.storage.log.WalAppender;

/** Bugs in the learner's use of the log, one class each. */
final class LogMutants {
  private LogMutants() {}

  /**
   * Log replay continues past the last chosen slot, and applies entries that were accepted but not
   * chosen.
   */
  static final class ReplaysWhatWasOnlyAccepted implements Mutant {
    @Override
    public void recovering(SimNode node) {
      WalAppender log = node.disk().walAppender();
      node.disk().acceptorLog().entry(log.range().upTo() + 1).map(List::of).ifPresent(log::append);
    }
  }

  /**
   * The log is trimmed up to the applied slot, although the state is durable only up to an earlier
   * slot.
   */
  static final class TrimsBeyondTheFlush implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      if (role == Role.LEARNER) {
        node.disk().walAppender().release(node.servesUpTo() + 1, false);
      }
      return effects;
    }
  }

  /**
   * A learner deletes the acceptor's entries because the view of an earlier epoch shows no vote.
   */
  static final class DeletesVotesByALaggingView implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      if (role == Role.LEARNER) {
        node.disk()
            .walAppender()
            .releaseApplied(node.disk().snapshots().oldestSlot() + 1, node.view().hasVoterDisk());
      }
      return effects;
    }
  }
}
