package synod.paxos.proposer;

import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * Computes a proposer's timeouts, in nanoseconds. Timeouts affect only liveness, never safety
 * ("Paxos Made Simple" §2.4).
 *
 * <p>The configured timeouts are lower bounds. They grow after long round trips, process pauses and
 * false alarms, and shrink again with each heartbeat. The leader announces its own timeout in every
 * heartbeat, because only the leader measures round trips.
 *
 * <p>A stall shows up as a pause, a long round trip or a false alarm. A longer timeout would delay
 * the next failover beyond what clients' leases survive, so isolated observations extend the
 * timeouts only up to {@link #STALL_FACTOR}. Only persistent slowness extends them further.
 */
final class ProposerTimeouts {
  /** The number of round trips for which a node may be silent before it is suspected. */
  private static final int ROUND_TRIPS = 3;

  /**
   * Each heartbeat reduces {@link #adaptive} by {@code 1/DECAY}, which halves the timeout after 177
   * heartbeats.
   */
  private static final int DECAY = 256;

  /** The largest factor by which isolated stalls extend the timeouts. */
  private static final int STALL_FACTOR = 3;

  final TimeoutBackoff backoff = new TimeoutBackoff();

  private final PaxosSettings settings;
  private final LongUnaryOperator random;

  /**
   * The timeout derived from recent observations. Invariant: at most {@link
   * PaxosSettings#MAX_BACKOFF} times the minimum election timeout.
   */
  private long adaptive;

  /** The latest expired timeout; null once it has proved to be a false alarm. */
  private @Nullable Alarm alarm;

  private long lastRoundTrip;

  /** Whether no heartbeat was sent or received since the latest false alarm. */
  private boolean isLeaderlessSinceAlarm;

  private record Alarm(Set<String> silent, Predicate<Message> isLate, long until) {}

  ProposerTimeouts(PaxosSettings settings, LongUnaryOperator random) {
    this.settings = settings;
    this.random = random;
  }

  // Timeouts

  long adaptive() {
    return adaptive;
  }

  /** The minimum time without a message after which a node is suspected to be down. */
  long suspectTimeout() {
    return Math.max(settings.electionTimeoutMin().toNanos(), adaptive);
  }

  /**
   * Returns a randomized election timeout, so that two proposers rarely campaign at the same time.
   */
  long electionTimeout() {
    long min = settings.electionTimeoutMin().toNanos();
    long drawn = min + random.applyAsLong(settings.electionTimeoutMax().toNanos() - min);
    return scaled(drawn) * backoff.factor();
  }

  /**
   * Returns a short random delay before a pre-campaign, for a proposer that knows of no live
   * leader.
   */
  long shortWait() {
    long heartbeat = settings.heartbeatInterval().toNanos();
    return scaled(heartbeat + random.applyAsLong(heartbeat));
  }

  /** How long a leader waits for its successor to take over. */
  long transferTimeout() {
    return scaled(settings.electionTimeoutMax().toNanos());
  }

  /**
   * How long a leader may remain leader without hearing from a quorum. This timeout grows twice as
   * fast as the followers' timeout, because replies are delayed by the data that the leader itself
   * is sending.
   */
  long quorumTimeout() {
    return Math.max(suspectTimeout(), 2 * adaptive) * backoff.factor();
  }

  /** The time until an unanswered message is first sent again: at least 1.5 round trips. */
  long retransmitInterval() {
    long configured = settings.retransmitInterval().toNanos();
    return Math.max(configured, Math.min(adaptive / 2, PaxosSettings.MAX_BACKOFF * configured));
  }

  /** The time until an unanswered prepare request is retransmitted. */
  long prepareInterval() {
    return retransmitInterval() * backoff.factor();
  }

  private long scaled(long configured) {
    return (long)
        (configured * ((double) suspectTimeout() / settings.electionTimeoutMin().toNanos()));
  }

  /**
   * Extends a deadline to compensate for a process pause, which is detected as a late tick.
   *
   * <p>A paused proposer receives nothing: messages wait in its queue, and if the whole machine is
   * paused, none are sent. The pause must therefore not count against other nodes. The deadline
   * moves by the length of the pause, but to at most one heartbeat interval and one round trip from
   * now, which is enough to hear from a live leader or acceptor.
   *
   * <p>The time before the tick was due still counts towards the timeout, so a proposer that is
   * paused repeatedly eventually times out.
   */
  long afterPause(long deadline, long pause, long now) {
    long latest = now + settings.heartbeatInterval().toNanos() + adaptive / ROUND_TRIPS;
    return Math.max(deadline, Math.min(deadline + pause, latest));
  }

  // Observations

  /** Records the time that a quorum needed to acknowledge a heartbeat. */
  void roundTrip(long nanos) {
    // A slow network delays every round trip, whereas a stall delays only one.
    extend(ROUND_TRIPS * nanos, Math.max(afterStalls(), 2 * ROUND_TRIPS * lastRoundTrip));
    lastRoundTrip = nanos;
  }

  /** Records a pause of this process, because an overloaded machine is likely to pause again. */
  void paused(long nanos) {
    extend(2 * nanos, afterStalls());
  }

  /**
   * Records that a heartbeat was sent or received.
   *
   * @param announced the timeout that the heartbeat carries; 0 if this proposer sent it
   */
  void heartbeat(long announced) {
    isLeaderlessSinceAlarm = false;
    adaptive = Math.min(Math.max(adaptive - adaptive / DECAY, announced), longest());
  }

  /**
   * Records that a timeout has expired while this proposer was waiting for the given nodes.
   *
   * @param isLate whether a message from one of these nodes shows that the node was merely slow
   */
  void expired(Set<String> silent, Predicate<Message> isLate, long now) {
    // A node that stays silent for much longer than the timeout has really failed, even if it comes
    // back later.
    alarm = new Alarm(silent, isLate, now + 2 * suspectTimeout());
  }

  /** Doubles the timeouts if the message shows that the latest timeout was a false alarm. */
  void received(String from, Message message, long now) {
    if (alarm != null
        && now < alarm.until()
        && alarm.silent().contains(from)
        && alarm.isLate().test(message)) {
      alarm = null;
      extend(2 * suspectTimeout(), isLeaderlessSinceAlarm ? longest() : afterStalls());
      isLeaderlessSinceAlarm = true;
    }
  }

  /**
   * Extends the timeouts according to the sizes of the values in a promise, and returns whether
   * they increased.
   */
  boolean growFor(Message.Promise promise) {
    int before = backoff.factor();
    promise.entries().forEach(entry -> backoff.proposed(entry.slot(), entry.value()));
    return backoff.factor() > before;
  }

  /** A single observation at most doubles the timeouts, so that an outlier has little effect. */
  private void extend(long needed, long limit) {
    long allowed = Math.min(2 * suspectTimeout(), Math.min(limit, longest()));
    adaptive = Math.max(adaptive, Math.min(needed, allowed));
  }

  private long afterStalls() {
    return STALL_FACTOR * settings.electionTimeoutMin().toNanos();
  }

  private long longest() {
    return PaxosSettings.MAX_BACKOFF * settings.electionTimeoutMin().toNanos();
  }
}
