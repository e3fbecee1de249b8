package synod.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.PercentEncoding;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.service.ClientGateway;

/** Serves {@code /v1/leases}. A lease's keys are deleted unless a client renews the lease. */
public final class LeaseHandler {

  /** Memory needed per lease in a list, including its JSON. */
  private static final int ENTRY_MEMORY = 512;

  private final Reads reads;
  private final Writes writes;
  private final RequestOptions options;

  public LeaseHandler(Reads reads, Writes writes, RequestOptions options) {
    this.reads = reads;
    this.writes = writes;
    this.options = options;
  }

  /** A lease that was granted or renewed. */
  record Held(String lease, long ttlMillis) {}

  /** Grants a lease. A client that chooses the ID can retry without creating a second lease. */
  public CompletionStage<HttpResponse> grant(HttpRequest request, RequestTarget target) {
    Duration ttl = target.duration("ttl");
    if (ttl == null) {
      throw Problem.invalid("query parameter ttl is missing: it is the lease's time to live");
    }
    String id = target.text("id");
    Command grant =
        new Command.GrantLease(
            id == null ? 0 : LeaseId.parse("query parameter id", id), ttl.toMillis());
    return write(request, target, grant, Result.LeaseGranted.class)
        .thenApply(
            granted -> {
              Held held = new Held(LeaseId.text(granted.id()), granted.ttlMillis());
              return Json.response(201, held).addHeader("Location", "/v1/leases/" + held.lease());
            });
  }

  public CompletionStage<HttpResponse> renew(HttpRequest request, RequestTarget target) {
    long id = id(target);
    return write(request, target, new Command.RenewLeases(List.of(id)), Result.LeasesRenewed.class)
        .thenApply(
            renewed -> {
              long ttlMillis = renewed.ttlsMillis().get(0);
              if (ttlMillis == 0) {
                throw Problems.leaseNotFound();
              }
              return Json.response(200, new Held(LeaseId.text(id), ttlMillis));
            });
  }

  /** Deletes a lease and its keys, and reports the store's revision after the deletion. */
  public CompletionStage<HttpResponse> revoke(HttpRequest request, RequestTarget target) {
    return write(request, target, new Command.RevokeLease(id(target)), Result.LeaseRevoked.class)
        .thenApply(
            revoked ->
                Json.response(200, Map.of("revision", revoked.revision()))
                    .addHeader("Synod-Revision", revoked.revision()));
  }

  private <R extends Result> CompletionStage<R> write(
      HttpRequest request, RequestTarget target, Command command, Class<R> success) {
    return writes
        .submit(request, command, null, options.timeout(request, target), success)
        .thenApply(Writes.Written::result);
  }

  /**
   * @param remainingMillis the time until the lease expires, unless it is renewed
   */
  record Shown(String lease, long ttlMillis, long remainingMillis) {
    static Shown of(Query.OpenLease lease) {
      return new Shown(LeaseId.text(lease.id()), lease.ttlMillis(), lease.remainingMillis());
    }
  }

  /**
   * @param next the {@code after} parameter for the next page; null on the last page
   */
  record Page(List<Shown> leases, boolean more, String next, long revision) {
    static Page of(Query.LeasesAnswer answer) {
      List<Shown> leases = answer.leases().stream().map(Shown::of).toList();
      String last = answer.more() ? leases.get(leases.size() - 1).lease() : null;
      return new Page(leases, answer.more(), last, answer.revision());
    }
  }

  public CompletionStage<HttpResponse> list(HttpRequest request, RequestTarget target) {
    String after = target.text("after");
    long afterId = after == null ? 0 : LeaseId.parse("query parameter after", after);
    int limit = RequestOptions.limit(target);
    return reads.query(
        request,
        target,
        new Query.ListLeases(afterId, limit),
        (long) ENTRY_MEMORY * limit + ClientGateway.LEASE_CHECK_MEMORY,
        outcome ->
            Json.response(200, Page.of(Problems.answer(outcome, Query.LeasesAnswer.class))).now());
  }

  /**
   * @param key the key as text; omitted if it isn't UTF-8
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Key(String key, byte[] key64) {
    static Key of(byte[] key) {
      return new Key(PercentEncoding.text(key), key);
    }
  }

  /**
   * @param next the percent-encoded {@code after} parameter for the next page of keys; null on the
   *     last page
   */
  record WithKeys(
      String lease,
      long ttlMillis,
      long remainingMillis,
      List<Key> keys,
      boolean more,
      String next,
      long revision) {
    static WithKeys of(Query.LeaseAnswer answer) {
      Query.OpenLease lease = answer.found();
      List<byte[]> keys = answer.keys();
      return new WithKeys(
          LeaseId.text(lease.id()),
          lease.ttlMillis(),
          lease.remainingMillis(),
          keys.stream().map(Key::of).toList(),
          answer.more(),
          answer.more() ? PercentEncoding.encode(keys.get(keys.size() - 1)) : null,
          answer.revision());
    }
  }

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target) {
    Query query =
        new Query.GetLease(id(target), target.bytes("after"), RequestOptions.limit(target));
    return reads.query(request, target, query, ListHandler.PAGE_MEMORY, LeaseHandler::withKeys);
  }

  private static CompletionStage<HttpResponse> withKeys(Outcome outcome) {
    Query.LeaseAnswer lease = Problems.answer(outcome, Query.LeaseAnswer.class);
    if (lease.found() == null) {
      throw Problems.leaseNotFound();
    }
    return Json.response(200, WithKeys.of(lease)).now();
  }

  private static long id(RequestTarget target) {
    return LeaseId.parse("the path", target.wildcard());
  }
}
