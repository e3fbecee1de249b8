package synod.membership;

/**
 * Tracks the slots that this process knows to be chosen, without gaps and at first hand: it has
 * applied them, a verified member has reported them as applied, or a leader has announced them. The
 * node's acceptor and proposer never help to decide these slots again. Nothing here is passed on to
 * other nodes, so no claim outlives the fork that refutes it.
 */
final class ChosenPrefixTracker {
  private long upTo;
  private String source = "";

  /** The announcement that the learner held at the last fork, which may be from the other side. */
  private long doubtfulUpTo;

  long upTo() {
    return upTo;
  }

  /** The member from which this node knows of the last guarded slot; empty if it is not known. */
  String source() {
    return source;
  }

  void update(StepInputs known) {
    raise(known.progress().applied(), known.name());
    known.verifiedPeers().forEach(peer -> raise(peer.progress().applied(), peer.report.name()));
    if (known.local().announced() > doubtfulUpTo) {
      raise(known.local().announced(), known.progress().leader().proposer());
    }
  }

  private void raise(long slot, String member) {
    if (slot > upTo) {
      upTo = slot;
      source = member;
    }
  }

  /** Forgets everything, because it may have come from the other side of a fork. */
  void forget(LocalState local) {
    upTo = 0;
    source = "";
    doubtfulUpTo = local.announced();
  }
}
