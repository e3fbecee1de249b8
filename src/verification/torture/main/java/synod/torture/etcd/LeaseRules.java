package synod.torture.etcd;

import static java.util.Objects.requireNonNull;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import synod.store.log.LogClock;

/**
 * Checks the guarantees of leases. A lease lasts until it is revoked or its TTL elapses. The TTL is
 * measured from the time when the last acknowledged renewal was sent. When a lease ends, all its
 * keys are deleted in a single revision, and the lease never reappears. A lease that is not renewed
 * expires soon after its TTL, not counting the time during which the cluster was unavailable, nor
 * the time that a new leader {@linkplain LogClock allows for} renewals.
 */
final class LeaseRules {
  static final String NOT_FOUND = "requested lease not found";

  /** Maximum delay between the end of a lease's TTL and its expiry. */
  private static final long MAX_LATE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * The longest normal gap between two acknowledged puts. A longer gap is a possible outage, during
   * which the log time that leases use may have stopped.
   */
  private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The lifetime of one lease. Times are in nanoseconds, and Long.MAX_VALUE means never. */
  private static final class Life {
    long grantSent = Long.MAX_VALUE;
    long promisedUntil;
    long revokeSent = Long.MAX_VALUE;
    long endSeen = Long.MAX_VALUE;
    long lastAttachedRevision;

    /** The header revision of the acknowledged revocation; 0 if there is none. */
    long revokedRevision;

    long ttlNanos;

    /**
     * The latest time at which the grant or a renewal can have taken effect. A renewal with an
     * unknown outcome may take effect at any later time.
     */
    long renewedBy;
  }

  private final Map<Long, Life> leases = new HashMap<>();

  /** The times at which puts were acknowledged. */
  private final NavigableSet<Long> putsAcknowledged = new TreeSet<>();

  /** The times at which the acknowledged puts were sent, by revision. */
  private final NavigableMap<Long, Long> putsSent = new TreeMap<>();

  private final RevisionModel model;
  private final KnownRevisions knowledge;
  private final Findings findings;

  LeaseRules(RevisionModel model, KnownRevisions knowledge, Findings findings) {
    this.model = model;
    this.knowledge = knowledge;
    this.findings = findings;
  }

  private Life life(long lease) {
    return leases.computeIfAbsent(lease, id -> new Life());
  }

  /**
   * Records what a call reveals about leases. Must be called for all observations before any check.
   */
  void learn(Observation call) {
    if (call.response() instanceof LeaseGrantResponse granted) {
      promise(granted.getID(), granted.getTTL(), call);
    } else if (call.response() instanceof LeaseKeepAliveResponse renewed) {
      promise(renewed.getID(), renewed.getTTL(), call);
    } else if (call.request() instanceof LeaseKeepAliveRequest failedRenewal) {
      life(failedRenewal.getID()).renewedBy = Long.MAX_VALUE;
    } else if (call.response() instanceof PutResponse) {
      putsAcknowledged.add(call.end());
      putsSent.put(call.revision(), call.start());
    } else if (call.request() instanceof LeaseRevokeRequest revoke) {
      Life life = life(revoke.getID());
      life.revokeSent = Math.min(life.revokeSent, call.start());
      life.revokedRevision = Math.max(life.revokedRevision, call.revision());
      if (!call.hasUnknownOutcome()) {
        life.endSeen = Math.min(life.endSeen, call.end());
      }
    } else if (call.response() instanceof WatchResponse watched) {
      for (Event event : watched.getEventsList()) {
        Life life = life(event.getKv().getLease());
        life.lastAttachedRevision =
            Math.max(life.lastAttachedRevision, event.getKv().getModRevision());
      }
    }
  }

  private void promise(long lease, long seconds, Observation call) {
    Life life = life(lease);
    if (seconds > 0) {
      life.grantSent = Math.min(life.grantSent, call.start());
      life.ttlNanos = TimeUnit.SECONDS.toNanos(seconds);
      life.promisedUntil = Math.max(life.promisedUntil, call.start() + life.ttlNanos);
      life.renewedBy = Math.max(life.renewedBy, call.end());
    } else {
      life.endSeen = Math.min(life.endSeen, call.end());
    }
  }

  /** Checks a successful grant, renewal or revocation. */
  void check(Observation call) {
    if (call.response() instanceof LeaseGrantResponse granted) {
      findings.count("leases");
      LeaseGrantRequest request = (LeaseGrantRequest) call.request();
      findings.require(
          granted.getID() == request.getID() && granted.getTTL() >= request.getTTL(),
          "a grant differs from its request",
          call);
    } else if (call.response() instanceof LeaseKeepAliveResponse renewed) {
      long lease = ((LeaseKeepAliveRequest) call.request()).getID();
      if (renewed.getTTL() > 0) {
        requireAlive(lease, call);
      } else {
        requireEnded(LongStream.of(lease), call);
      }
    } else if (call.request() instanceof LeaseRevokeRequest revoke) {
      findings.require(
          model.attached(revoke.getID(), call.revision()).isEmpty()
              && life(revoke.getID()).lastAttachedRevision <= call.revision(),
          "a key outlives its revoked lease",
          call);
    }
  }

  /** Checks that the lease could have been alive when the call used it successfully. */
  void requireAlive(long lease, Observation call) {
    findings.require(
        lease == 0 || call.start() < life(lease).endSeen, "a lease is used after its end", call);
  }

  /** Checks a call that failed because one of the given leases does not exist. */
  void requireEnded(LongStream named, Observation call) {
    // A revocation that fails with "lease not found" cannot itself have ended the lease.
    findings.require(
        named
            .filter(lease -> lease != 0)
            .mapToObj(this::life)
            .anyMatch(
                life ->
                    life.promisedUntil <= call.end()
                        || (life.revokeSent < call.end()
                            && !(call.request() instanceof LeaseRevokeRequest
                                && life.revokeSent == call.start()))),
        "a lease ends early",
        call);
  }

  /**
   * Returns whether the revision deletes exactly the keys of a lease that may have expired or been
   * revoked.
   */
  boolean explains(long revision) {
    List<Event> events = model.events(revision);
    KeyValue first = model.get(events.get(0).getKv().getKey(), revision - 1);
    if (first == null || first.getLease() == 0) {
      return false;
    }
    Life life = life(first.getLease());
    long seen = knowledge.firstSeen(revision);
    boolean mayEnd =
        life.revokedRevision > 0
            ? life.revokedRevision == revision && life.revokeSent < seen
            : Math.min(life.revokeSent, life.promisedUntil) <= seen;
    return mayEnd
        && life.lastAttachedRevision < revision
        && events.equals(
            model.attached(first.getLease(), revision - 1).stream()
                .map(key -> RevisionModel.deletion(key, revision))
                .toList());
  }

  /**
   * Checks that a lease did not end too late. Its keys still existed when the last put before their
   * deletion was sent.
   *
   * @param revision a revision that the end of a lease {@link #explains}
   */
  void requireTimelyEnd(long revision) {
    long lease =
        requireNonNull(model.get(model.events(revision).get(0).getKv().getKey(), revision - 1))
            .getLease();
    Life life = life(lease);
    Map.Entry<Long, Long> lastPut = putsSent.lowerEntry(revision);
    if (lastPut != null && life.renewedBy < lastPut.getValue()) {
      long late = availableNanos(life.renewedBy, lastPut.getValue()) - life.ttlNanos;
      findings.count("lease ends that must be timely");
      findings.require(
          late <= MAX_LATE_NANOS + slowStartNanos(life.renewedBy, lastPut.getValue()),
          "a lease ends late",
          "lease %d outlived its TTL by %d ms before revision %d"
              .formatted(lease, TimeUnit.NANOSECONDS.toMillis(late), revision));
    }
  }

  /** Returns the log time that a term loses if it begins with the leases that a period has. */
  private long slowStartNanos(long from, long to) {
    long open =
        leases.values().stream()
            .filter(
                life -> life.grantSent < to && Math.min(life.promisedUntil, life.endSeen) > from)
            .count();
    long period = LogClock.slowPeriod(Math.toIntExact(open)).toNanos();
    return period - period / LogClock.SLOWDOWN;
  }

  /** Returns how much of a period the cluster spent acknowledging puts without a long gap. */
  private long availableNanos(long from, long to) {
    long available = 0;
    long previous = from;
    for (long time : putsAcknowledged.subSet(from, false, to, true)) {
      available += time - previous > MAX_GAP_NANOS ? 0 : time - previous;
      previous = time;
    }
    return available;
  }
}
