package synod.paxos.acceptor;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Invariant;
import synod.paxos.Message;

/**
 * Lets through only the ballots of the node's current epoch. A ballot of a later epoch must wait,
 * because its proposer would rely on this node to hold the log before that epoch, possibly as the
 * last remaining copy.
 */
final class EpochGate {
  /** Invariant: the epoch never decreases. */
  private Configuration configuration;

  /** The prepare with the highest ballot of a future epoch; null if there is none. */
  private Message.@Nullable Prepare early;

  EpochGate(Configuration first) {
    configuration = first;
  }

  /** Returns the deferred prepare, if its epoch has now begun. */
  Optional<Message.Prepare> enter(Configuration next) {
    Invariant.check(!isPast(next.epoch()), "back to epoch %d", next.epoch());
    configuration = next;
    if (early == null || isAhead(early.ballot().epoch())) {
      return Optional.empty();
    }
    Message.Prepare kept = early;
    early = null;
    return Optional.of(kept);
  }

  Configuration configuration() {
    return configuration;
  }

  boolean admits(Ballot ballot) {
    return ballot.epoch() == configuration.epoch();
  }

  boolean isAhead(long epoch) {
    return epoch > configuration.epoch();
  }

  boolean isPast(long epoch) {
    return epoch < configuration.epoch();
  }

  void defer(Message.Prepare prepare) {
    if (early == null || !prepare.ballot().isBelow(early.ballot())) {
      early = prepare;
    }
  }
}
