package synod.lab.torture;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.cli.local.LocalNode;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.workload.Acknowledged;
import synod.lab.workload.Availability;
import synod.lab.workload.Failover;
import synod.lab.workload.NodeHttp;

/**
 * A client that holds a series of leases, each with a few keys. It renews each lease for a while,
 * then revokes it or lets it expire, and checks that the keys disappear neither too early nor too
 * late.
 */
final class LeaseHolder implements Runnable {
  /** Maximum delay between the end of a lease's TTL and its expiry. */
  private static final long MAX_LATE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final Failover.Timeouts TIMEOUTS =
      new Failover.Timeouts(Duration.ofMillis(700), Duration.ofSeconds(12), Duration.ofSeconds(3));

  private static final int SHORTEST_MILLIS = 2_000;
  private static final int LONGEST_MILLIS = 6_000;
  private static final int MOST_RENEWALS = 12;
  private static final int MOST_KEYS = 3;
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ObjectMapper json = new ObjectMapper();
  private final String name;
  private final NodeHttp http;
  private final Supplier<List<LocalNode>> nodes;
  private final Acknowledged acknowledged;
  private final Availability availability;
  private final LeaseTally tally;
  private final Random random;
  private final BooleanSupplier working;
  private final Failover failover;
  private long leases;

  /**
   * @param working whether to continue
   */
  LeaseHolder(
      String name,
      NodeHttp http,
      Supplier<List<LocalNode>> nodes,
      Acknowledged acknowledged,
      Availability availability,
      LeaseTally tally,
      Random random,
      BooleanSupplier working) {
    this.name = name;
    this.http = http;
    this.nodes = nodes;
    this.acknowledged = acknowledged;
    this.availability = availability;
    this.tally = tally;
    this.random = random;
    this.working = working;
    this.failover = new Failover(TIMEOUTS, random);
  }

  @Override
  public void run() {
    while (working.getAsBoolean()) {
      long ttlMillis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
      Reply granted = ask("POST", "/v1/leases?ttl=" + ttlMillis + "ms", "", 201);
      if (granted.isDefinite()) {
        tally.granted();
        new Held(text(granted, "lease"), ttlMillis, granted).live();
      }
    }
  }

  /**
   * A node's response.
   *
   * @param status the HTTP status; 0 if no response arrived in time
   * @param lost whether an earlier attempt may still take effect
   */
  private record Reply(
      int status,
      HttpResponse<byte[]> response,
      String node,
      long sentNanos,
      long answeredNanos,
      boolean lost) {
    boolean isDefinite() {
      return status != 0;
    }
  }

  /**
   * @param expected the acceptable status codes
   */
  private Reply ask(String method, String path, String body, Integer... expected) {
    byte[] content = body.getBytes(StandardCharsets.UTF_8);
    Failover.Answer answer =
        failover.ask(
            nodes.get(), node -> http.send(node, method, path, content, TIMEOUTS.attempt()));
    int status = answer.response() == null ? 0 : answer.response().statusCode();
    if (status != 0 && !Arrays.asList(expected).contains(status)) {
      throw new IllegalStateException(
          "%s %s was answered %d: %s"
              .formatted(
                  method,
                  path,
                  status,
                  new String(answer.response().body(), StandardCharsets.UTF_8)));
    }
    return new Reply(
        status,
        answer.response(),
        answer.node().name(),
        answer.sentNanos(),
        System.nanoTime(),
        answer.lost());
  }

  private String text(Reply reply, String field) {
    try {
      return json.readTree(reply.response().body()).path(field).asText();
    } catch (IOException e) {
      throw new IllegalStateException("not JSON: " + e, e);
    }
  }

  /** One lease, from its grant to its expiry or revocation. */
  private final class Held {
    private final String id;
    private final long ttlMillis;
    private final LeaseTerm lease;
    private final String prefix = "leased/" + name + "/" + ++leases + "/";
    private final List<String> keys = new ArrayList<>();

    Held(String id, long ttlMillis, Reply granted) {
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
      for (int i = 0; i < renewals && working.getAsBoolean(); i++) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ttlMillis / 3));
        if (!renew() || !isOpen()) {
          return;
        }
      }
      if (lease.isProlongable() || random.nextBoolean()) {
        revoke();
      } else {
        leave();
      }
    }

    private boolean put(int count) {
      for (int i = 0; i < count; i++) {
        String key = prefix + i;
        Reply put = ask("PUT", path(key) + "?lease=" + id, id, 200, 201, 404);
        if (!isOpenBy(put, "a put")) {
          return false;
        }
        keys.add(key);
        acknowledged.add(
            put.response().headers().firstValueAsLong("Synod-Revision").orElseThrow(),
            new Invocation.Put(Bytes.utf8(key), Bytes.utf8(id), Invocation.Condition.NONE));
      }
      return true;
    }

    private static String path(String key) {
      return "/v1/kv/" + key;
    }

    private boolean renew() {
      Reply renewed = ask("POST", "/v1/leases/" + id + "/keep-alive", "", 200, 404);
      if (renewed.lost()) {
        lease.renewalLost();
      }
      if (!isOpenBy(renewed, "a renewal")) {
        return false;
      }
      lease.renewed(renewed.sentNanos(), renewed.answeredNanos());
      tally.renewed();
      return true;
    }

    private boolean isOpen() {
      return isOpenBy(get(keys.get(random.nextInt(keys.size()))), "a get");
    }

    private Reply get(String key) {
      return ask("GET", path(key), "", 200, 404);
    }

    /**
     * Whether this reply shows that the lease is alive. If it expired, checks that it wasn't early.
     */
    private boolean isOpenBy(Reply reply, String what) {
      if (reply.status() == 404) {
        long early = lease.earlyNanos(reply.answeredNanos());
        if (early > 0) {
          problem(
              "had expired according to %s at %s, %.3f s early", what, reply.node(), early / 1e9);
        } else {
          tally.lapsed();
        }
      }
      return reply.isDefinite() && reply.status() != 404;
    }

    private void revoke() {
      Reply revoked = ask("DELETE", "/v1/leases/" + id, "", 200, 404);
      // If a response was lost, that earlier attempt may already have revoked the lease.
      if (revoked.lost() && revoked.isDefinite() || isOpenBy(revoked, "its revocation")) {
        tally.revoked();
        requireGone("was revoked");
      }
    }

    /** Waits until the lease expires. */
    private void leave() {
      String key = keys.get(0);
      while (true) {
        long written = availability.latest();
        Reply seen = get(key);
        if (!seen.isDefinite()) {
          return;
        }
        long late = lease.lateNanos(seen.sentNanos(), written);
        if (seen.status() == 404) {
          long early = lease.earlyNanos(seen.answeredNanos());
          if (early > 0) {
            problem("had expired according to a get at %s, %.3f s early", seen.node(), early / 1e9);
          }
          tally.ended(late);
          requireGone("had expired");
          return;
        }
        if (late > MAX_LATE_NANOS) {
          problem("hadn't expired at %s, %.3f s after its TTL", seen.node(), late / 1e9);
          return;
        }
        LockSupport.parkNanos(LOOK_NANOS);
      }
    }

    private void requireGone(String since) {
      for (String key : keys) {
        Reply seen = get(key);
        if (seen.status() == 200) {
          problem("%s, but %s was still there at %s", since, key, seen.node());
        }
      }
    }

    private void problem(String format, Object... arguments) {
      tally.problem(
          String.format(Locale.ROOT, "lease %s (%.1f s) of %s ", id, ttlMillis / 1e3, name)
              + String.format(Locale.ROOT, format, arguments));
    }
  }
}
