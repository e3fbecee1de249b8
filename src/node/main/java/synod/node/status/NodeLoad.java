package synod.node.status;

import java.util.Map;
import java.util.function.IntSupplier;
import synod.paxos.proposer.Proposer;

/**
 * A node's load: the lengths of its queues, and the acceptors' progress as the leader sees it. Each
 * number is written by one role and may be read by any thread; they aren't a consistent snapshot.
 */
public final class NodeLoad {
  private volatile int requestsInFlight;
  private volatile int requestsWaiting;
  private volatile int submissionsQueued;
  private volatile int slotsInFlight;
  private volatile long slotsInLog;
  private volatile Map<String, Proposer.Contact> contacts = Map.of();
  private volatile IntSupplier writesQueued = () -> 0;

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

  /** Those of them that have not been sent to the leader. */
  public int requestsWaiting() {
    return requestsWaiting;
  }

  /** Batches of gateways that wait for a slot at this proposer. */
  public int submissionsQueued() {
    return submissionsQueued;
  }

  /** Slots for which this proposer has proposed a value that isn't chosen yet. */
  public int slotsInFlight() {
    return slotsInFlight;
  }

  /** Slots from the first one that the acceptor's log still holds to the last it voted in. */
  public long slotsInLog() {
    return slotsInLog;
  }

  /** Writes that wait for the acceptor's log, those being written not counted. */
  public int writesQueued() {
    return writesQueued.getAsInt();
  }

  /** Each acceptor's progress, as this node's proposer sees it; empty if it doesn't lead. */
  public Map<String, Proposer.Contact> contacts() {
    return contacts;
  }
}
