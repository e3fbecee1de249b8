package synod.admin.status;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.paxos.ProtocolEvent;

/**
 * The most recent slots that this node's proposer saw chosen, with the acceptors that voted for
 * them. Updated from the proposer's events, and readable from any thread.
 */
public final class RecentSlots implements AutoCloseable {
  private static final int KEPT = 16;

  private final Deque<ProtocolEvent.SlotChosen> slots = new ArrayDeque<>();
  private final Runnable stopListening;

  public RecentSlots(NodeEvents events) {
    stopListening = events.listen(this::listen);
  }

  /**
   * @param acceptedBy the acceptors whose votes made the quorum
   * @param micros the time from sending the first accept to the vote that completed the quorum
   * @param bytes size of the value; 0 for a no-op
   */
  public record SlotJson(
      long slot, String ballot, List<String> acceptedBy, int bytes, long micros) {
    static SlotJson of(ProtocolEvent.SlotChosen chosen) {
      return new SlotJson(
          chosen.slot(),
          chosen.ballot().toString(),
          chosen.acceptedBy().stream().sorted().toList(),
          chosen.bytes(),
          chosen.micros());
    }
  }

  /** Returns the recent slots, oldest first. */
  public synchronized List<SlotJson> latest() {
    return slots.stream().map(SlotJson::of).toList();
  }

  @Override
  public void close() {
    stopListening.run();
  }

  private void listen(NodeEvent event) {
    if (event instanceof NodeEvent.Protocol step
        && step.event() instanceof ProtocolEvent.SlotChosen chosen) {
      add(chosen);
    }
  }

  private synchronized void add(ProtocolEvent.SlotChosen chosen) {
    if (slots.size() == KEPT) {
      slots.removeFirst();
    }
    slots.addLast(chosen);
  }
}
