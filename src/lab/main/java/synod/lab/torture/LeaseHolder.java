package synod.lab.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.machine.Poll;
import synod.lab.workload.Failover;
import synod.lab.workload.Failover.Answer;
import synod.lab.workload.TortureLoad;

/**
 * A client that holds a series of leases, each with a few keys. It renews each lease for a while,
 * then revokes it or lets it expire, and checks that the keys disappear neither too early nor too
 * late.
 */
final class LeaseHolder implements Runnable {
  /** Maximum delay between the end of a lease's TTL and its expiry. */
  private static final long MAX_LATE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int SHORTEST_MILLIS = 2_000;
  private static final int LONGEST_MILLIS = 6_000;
  private static final int MOST_RENEWALS = 12;
  private static final int MOST_KEYS = 3;
  private static final long POLL_MILLIS = 250;

  private final String name;
  private final TortureLoad.Shared shared;
  private final LeaseTally tally;
  private final Random random;
  private final Failover failover;
  private long leases;

  LeaseHolder(
      String name, Failover failover, TortureLoad.Shared shared, LeaseTally tally, Random random) {
    this.name = name;
    this.failover = failover;
    this.shared = shared;
    this.tally = tally;
    this.random = random;
  }

  @Override
  public void run() {
    while (shared.working().getAsBoolean()) {
      long ttlMillis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
      Answer granted = ask("POST", "/v1/leases?ttl=" + ttlMillis + "ms", "", 201);
      if (granted.isDefinite()) {
        tally.granted.incrementAndGet();
        new Held(granted.response().json().path("lease").asText(), ttlMillis, granted).live();
      }
    }
  }

  /** Sends a request, and fails if the response has none of the expected status codes. */
  private Answer ask(String method, String path, String body, Integer... expected) {
    Answer answer = failover.send(shared.lab().nodes(), method, path, body);
    if (answer.isDefinite() && !List.of(expected).contains(answer.status())) {
      throw new IllegalStateException(
          "%s %s was answered %d: %s"
              .formatted(method, path, answer.status(), answer.response().text()));
    }
    return answer;
  }

  /** One lease, from its grant to its expiry or revocation. */
  private final class Held {
    private final String id;
    private final long ttlMillis;
    private final LeaseTerm lease;
    private final String prefix = "leased/" + name + "/" + ++leases + "/";
    private final List<String> keys = new ArrayList<>();

    Held(String id, long ttlMillis, Answer granted) {
      this.id = id;
      this.ttlMillis = ttlMillis;
      this.lease =
          new LeaseTerm(
              TimeUnit.MILLISECONDS.toNanos(ttlMillis),
              granted.sentNanos(),
              granted.answeredNanos());
    }

    /**
     * Runs the lease's life cycle. Returns early if the lease expires or the cluster stops
     * responding.
     */
    void live() {
      if (!put(1 + random.nextInt(MOST_KEYS))) {
        return;
      }
      int renewals = random.nextInt(MOST_RENEWALS + 1);
      for (int i = 0; i < renewals && shared.working().getAsBoolean(); i++) {
        Poll.pause(ttlMillis / 3);
        if (!renew() || !showsAlive(get(keys.get(random.nextInt(keys.size()))), "a get")) {
          return;
        }
      }
      if (lease.isProlongable() || random.nextBoolean()) {
        revoke();
      } else {
        awaitExpiry();
      }
    }

    private boolean put(int count) {
      for (int i = 0; i < count; i++) {
        String key = prefix + i;
        Answer put = ask("PUT", "/v1/kv/" + key + "?lease=" + id, id, 200, 201, 404);
        if (!showsAlive(put, "a put")) {
          return false;
        }
        keys.add(key);
        long revision = put.response().headers().firstValueAsLong("Synod-Revision").orElseThrow();
        var write = new Invocation.Put(Bytes.utf8(key), Bytes.utf8(id), Invocation.Condition.NONE);
        shared.acknowledged().add(revision, write);
      }
      return true;
    }

    private boolean renew() {
      Answer renewed = ask("POST", "/v1/leases/" + id + "/keep-alive", "", 200, 404);
      if (renewed.lost()) {
        lease.renewalLost();
      }
      if (!showsAlive(renewed, "a renewal")) {
        return false;
      }
      lease.renewed(renewed.sentNanos(), renewed.answeredNanos());
      tally.renewals.incrementAndGet();
      return true;
    }

    private Answer get(String key) {
      return ask("GET", "/v1/kv/" + key, "", 200, 404);
    }

    /**
     * Returns whether the reply shows that the lease is alive. If the lease has expired, checks
     * that it did not expire early.
     */
    private boolean showsAlive(Answer reply, String what) {
      if (reply.status() == 404 && checkExpiry(reply, what)) {
        tally.lapsed.incrementAndGet();
      }
      return reply.isDefinite() && reply.status() != 404;
    }

    /** Reports a problem and returns false if the reply shows that the lease expired early. */
    private boolean checkExpiry(Answer reply, String what) {
      long early = lease.earlyNanos(reply.answeredNanos());
      if (early > 0) {
        problem(
            "had expired according to %s at %s, %.3f s early",
            what, reply.node().name(), early / 1e9);
      }
      return early <= 0;
    }

    private void revoke() {
      Answer revoked = ask("DELETE", "/v1/leases/" + id, "", 200, 404);
      // If the response to an earlier attempt was lost, that attempt may already have revoked the
      // lease.
      if (revoked.lost() && revoked.isDefinite() || showsAlive(revoked, "its revocation")) {
        tally.revoked.incrementAndGet();
        requireGone("was revoked");
      }
    }

    private void awaitExpiry() {
      String key = keys.get(0);
      while (true) {
        long written = shared.availability().latest();
        Answer seen = get(key);
        if (!seen.isDefinite()) {
          return;
        }
        long late = lease.lateNanos(seen.sentNanos(), written);
        if (seen.status() == 404) {
          checkExpiry(seen, "a get");
          tally.lateMillis.add(late / 1_000_000);
          requireGone("had expired");
          return;
        }
        if (late > MAX_LATE_NANOS) {
          problem("hadn't expired at %s, %.3f s after its TTL", seen.node().name(), late / 1e9);
          return;
        }
        Poll.pause(POLL_MILLIS);
      }
    }

    private void requireGone(String since) {
      for (String key : keys) {
        Answer seen = get(key);
        if (seen.status() == 200) {
          problem("%s, but %s was still there at %s", since, key, seen.node().name());
        }
      }
    }

    private void problem(String format, Object... arguments) {
      tally.problems.add(
          String.format(Locale.ROOT, "lease %s (%.1f s) of %s ", id, ttlMillis / 1e3, name)
              + String.format(Locale.ROOT, format, arguments));
    }
  }
}
