package synod.node.status;

import java.util.Map;
import java.util.function.IntSupplier;
import synod.paxos.proposer.Proposer;

/**
 * A node's load: its queue lengths, and the acceptors' progress as seen by the leader. Each value
 * is written by one role and may be read by any thread. The values do not form a consistent
 * snapshot.
 */
public final class NodeLoad {
  private final MemberHeaps heaps = new MemberHeaps();
  private volatile int requestsInFlight;
  private volatile int requestsWaiting;
  private volatile int submissionsQueued;
  private volatile int slotsInFlight;
  private volatile long slotsInLog;
  private volatile Map<String, Proposer.Contact> contacts = Map.of();
  private volatile IntSupplier writesQueued = () -> 0;

  public MemberHeaps heaps() {
    return heaps;
  }

  public void gateway(int inFlight, int waiting) {
    requestsInFlight = inFlight;
    requestsWaiting = waiting;
  }

  public void proposer(int queued, int inFlight) {
    submissionsQueued = queued;
    slotsInFlight = inFlight;
  }

  public void contacts(Map<String, Proposer.Contact> seen) {
    contacts = Map.copyOf(seen);
  }

  public void acceptor(long slots) {
    slotsInLog = slots;
  }

  public void log(IntSupplier queued) {
    writesQueued = queued;
  }

  /** Requests that the gateway has accepted and not answered. */
  public int requestsInFlight() {
    return requestsInFlight;
  }

  /** Requests in flight that have not yet been sent to the leader. */
  public int requestsWaiting() {
    return requestsWaiting;
  }

  /** Gateway batches that are waiting for a slot at this proposer. */
  public int submissionsQueued() {
    return submissionsQueued;
  }

  /** Slots for which this proposer has proposed a value that isn't chosen yet. */
  public int slotsInFlight() {
    return slotsInFlight;
  }

  /** Number of slots in the acceptor's log, from the oldest retained to the last accepted. */
  public long slotsInLog() {
    return slotsInLog;
  }

  /** Writes queued for the acceptor's log, excluding writes in progress. */
  public int writesQueued() {
    return writesQueued.getAsInt();
  }

  /** Each acceptor's progress as seen by the local proposer; empty unless it is the leader. */
  public Map<String, Proposer.Contact> contacts() {
    return contacts;
  }
}
