package synod.paxos.proposer;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.paxos.Effect;
import synod.paxos.Message;

/**
 * A leadership transfer to another node. The leader keeps leading until a higher ballot deposes it,
 * so an unresponsive successor causes no outage. If the successor declines or times out, the next
 * best node is asked.
 */
final class LeadershipTransfer {
  private final ProposerContext context;
  private final AcceptorContacts contacts;
  private final String successor;

  /** The successor, and the nodes that were asked before it and did not take over. */
  private final Set<String> asked;

  private final long deadline;
  private long retransmitAt;

  private LeadershipTransfer(
      ProposerContext context,
      AcceptorContacts contacts,
      String successor,
      Set<String> askedBefore,
      long now) {
    this.context = context;
    this.contacts = contacts;
    this.successor = successor;
    this.asked = new HashSet<>(askedBefore);
    this.asked.add(successor);
    this.deadline = now + context.timeouts.transferTimeout();
  }

  /**
   * Starts a leadership transfer to the responsive proposer whose acceptor has voted for the
   * highest slot.
   *
   * @param excluded the nodes that must not be asked again
   * @return null if no node is left to ask
   */
  static @Nullable LeadershipTransfer start(
      ProposerContext context,
      AcceptorContacts contacts,
      Set<String> excluded,
      long now,
      List<Effect> effects) {
    Optional<String> best =
        context.configuration().proposers().stream()
            .filter(other -> !other.equals(context.node) && !excluded.contains(other))
            .filter(other -> !contacts.isSilent(other, now))
            .max(Comparator.comparingLong(contacts::votedUpTo));
    if (best.isEmpty()) {
      return null;
    }
    LeadershipTransfer transfer =
        new LeadershipTransfer(context, contacts, best.get(), excluded, now);
    transfer.ask(now, effects);
    return transfer;
  }

  String successor() {
    return successor;
  }

  long wakeUpAt() {
    return Math.min(retransmitAt, deadline);
  }

  /**
   * Repeats the request or moves on to the next node. Returns the current handover, or null if no
   * node is left to ask.
   */
  @Nullable LeadershipTransfer tick(long now, List<Effect> effects) {
    if (now >= deadline) {
      return askNext(now, effects);
    }
    if (now >= retransmitAt) {
      ask(now, effects);
    }
    return this;
  }

  /**
   * Gives up on the current successor. Returns a handover to the next node, or null if no node is
   * left to ask.
   */
  @Nullable LeadershipTransfer askNext(long now, List<Effect> effects) {
    return start(context, contacts, asked, now, effects);
  }

  private void ask(long now, List<Effect> effects) {
    retransmitAt = now + context.timeouts.retransmitInterval();
    Message.Handover request =
        new Message.Handover(context.leader(), context.configuration().epoch());
    effects.add(new Effect.ToProposer(successor, request));
  }
}
