package synod.lab.etcd;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Checks the guarantees of leases. A lease lasts until it is revoked or its TTL elapses. The TTL is
 * measured from the time when the last acknowledged renewal was sent. When a lease ends, all its
 * keys are deleted in a single revision, and the lease never reappears.
 */
final class LeaseRules {
  static final String NOT_FOUND = "requested lease not found";

  /** The lifetime of one lease. Times are in nanoseconds, and Long.MAX_VALUE means never. */
  private static final class Life {
    long promisedUntil;
    long revokeSent = Long.MAX_VALUE;
    long endSeen = Long.MAX_VALUE;
    long lastAttachedRevision;

    /** The header revision of the acknowledged revocation; 0 if there is none. */
    long revokedRevision;
  }

  private final Map<Long, Life> leases = new HashMap<>();
  private final RevisionModel model;
  private final Knowledge knowledge;
  private final Findings findings;

  LeaseRules(RevisionModel model, Knowledge knowledge, Findings findings) {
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
      life.promisedUntil =
          Math.max(life.promisedUntil, call.start() + TimeUnit.SECONDS.toNanos(seconds));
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
}
