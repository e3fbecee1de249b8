package synod.node.health;

import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import synod.concurrent.LatencyHistogram;
import synod.node.peer.channel.PeerTraffic;
import synod.paxos.proposer.Proposer;

/**
 * A node's load: its queue lengths, and the acceptors' progress as seen by the leader. Each value
 * is written by one role and may be read by any thread. The values do not form a consistent
 * snapshot.
 */
public final class NodeLoad {

  private final LatencyHistogram commits = new LatencyHistogram();
  private volatile Map<String, PeerTraffic> peers = Map.of();
  private volatile long keys;
  private volatile int leases;
  private volatile int requestsInFlight;
  private volatile int requestsWaiting;
  private volatile int submissionsQueued;
  private volatile int slotsInFlight;
  private volatile long slotsInLog;
  private volatile Map<String, Proposer.Contact> contacts = Map.of();
  private volatile Optional<Proposer.ElectionTimer> electionTimer = Optional.empty();
  private volatile IntSupplier writesQueued = () -> 0;

  /** How long the learner takes to apply and commit a batch of slots. */
  public LatencyHistogram commits() {
    return commits;
  }

  public void committed(long nanos) {
    commits.record(nanos);
  }

  /** The traffic with each known peer, by name. */
  public Map<String, PeerTraffic> peers() {
    return peers;
  }

  /** Sets the thread-safe map that {@link #peers()} returns. */
  public void peers(Map<String, PeerTraffic> traffic) {
    peers = traffic;
  }

  public void replica(long liveKeys, int openLeases) {
    keys = liveKeys;
    leases = openLeases;
  }

  /** The number of keys in this node's replica. */
  public long keys() {
    return keys;
  }

  /** The number of leases in this node's replica. */
  public int leases() {
    return leases;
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

  /** The local proposer's timer, on the node's monotonic clock; empty if it leads or is stopped. */
  public Optional<Proposer.ElectionTimer> electionTimer() {
    return electionTimer;
  }

  public void electionTimer(Optional<Proposer.ElectionTimer> running) {
    electionTimer = running;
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
