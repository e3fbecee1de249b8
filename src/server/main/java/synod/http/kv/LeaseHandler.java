package synod.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.PercentEncoding;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.service.ClientGateway;

/** Manages leases, whose keys are deleted unless a client renews them: {@code /v1/leases}. */
public final class LeaseHandler {
  public static final Set<String> GRANT_PARAMETERS = Set.of("ttl", "id", "timeout");
  public static final Set<String> LIST_PARAMETERS =
      RequestOptions.readAnd(Set.of("after", "limit"));
  public static final Set<String> PARAMETERS = Set.of("timeout");

  private static final int DEFAULT_LIMIT = 100;

  /** Memory for one lease of a list and its JSON. */
  private static final int ENTRY_MEMORY = 512;

  private final ClientGateway gateway;
  private final Reads reads;
  private final RequestOptions options;

  public LeaseHandler(ClientGateway gateway, Reads reads, RequestOptions options) {
    this.gateway = gateway;
    this.reads = reads;
    this.options = options;
  }

  /** A lease that was granted or renewed. */
  record Held(String lease, long ttlMillis) {
    static Held of(long id, long ttlMillis) {
      return new Held(LeaseId.text(id), ttlMillis);
    }
  }

  /** Grants a lease. A client that chooses the ID can retry without creating a second lease. */
  public CompletionStage<HttpResponse> grant(HttpRequest request, RequestTarget target) {
    Duration ttl = target.duration("ttl");
    if (ttl == null) {
      throw Problem.invalid("query parameter ttl is missing: it is the lease's time to live");
    }
    String id = target.text("id");
    Command grant =
        new Command.GrantLease(
            id == null ? 0 : LeaseId.parse("query parameter id", id),
            ttl.toMillis(),
            request.client());
    return write(request, target, grant)
        .thenApply(
            result -> {
              if (!(result instanceof Result.LeaseGranted granted)) {
                throw Problems.of(result);
              }
              Held held = Held.of(granted.id(), granted.ttlMillis());
              return Json.response(201, held).addHeader("Location", "/v1/leases/" + held.lease());
            });
  }

  public CompletionStage<HttpResponse> renew(
      HttpRequest request, RequestTarget target, String name) {
    long id = LeaseId.parse("the path", name);
    return write(request, target, new Command.RenewLeases(List.of(id)))
        .thenApply(
            result -> {
              if (!(result instanceof Result.LeasesRenewed renewed)) {
                throw Problems.of(result);
              }
              long ttlMillis = renewed.ttlsMillis().get(0);
              if (ttlMillis == 0) {
                throw Problems.leaseNotFound();
              }
              return Json.response(200, Held.of(id, ttlMillis));
            });
  }

  /** The store's revision after a lease and its keys have been deleted. */
  record Revoked(long revision) {}

  public CompletionStage<HttpResponse> revoke(
      HttpRequest request, RequestTarget target, String name) {
    return write(request, target, new Command.RevokeLease(LeaseId.parse("the path", name)))
        .thenApply(
            result -> {
              if (!(result instanceof Result.LeaseRevoked revoked)) {
                throw Problems.of(result);
              }
              return Json.response(200, new Revoked(revoked.revision()))
                  .addHeader("Synod-Revision", revoked.revision());
            });
  }

  private CompletionStage<Result> write(
      HttpRequest request, RequestTarget target, Command command) {
    RequestOptions.check(KvLimits.check(command));
    return gateway
        .submit(
            request.principal(),
            new Operation.Write(command),
            null,
            options.timeout(request, target))
        .thenApply(outcome -> Problems.written(outcome).result());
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
    Query query =
        new Query.ListLeases(
            after == null ? 0 : LeaseId.parse("query parameter after", after), limit(target));
    return reads.large(
        request,
        options.read(target, query),
        (long) ENTRY_MEMORY * limit(target) + ClientGateway.LEASE_CHECK_MEMORY,
        options.timeout(request, target),
        outcome -> {
          if (outcome instanceof Outcome.Answered answered
              && answered.answer() instanceof Query.LeasesAnswer page) {
            return CompletableFuture.completedFuture(Json.response(200, Page.of(page)));
          }
          throw Problems.of(outcome);
        });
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

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target, String name) {
    Query query =
        new Query.GetLease(LeaseId.parse("the path", name), target.bytes("after"), limit(target));
    return reads.large(
        request,
        options.read(target, query),
        ListHandler.PAGE_MEMORY,
        options.timeout(request, target),
        outcome -> {
          if (!(outcome instanceof Outcome.Answered answered
              && answered.answer() instanceof Query.LeaseAnswer lease)) {
            throw Problems.of(outcome);
          }
          if (lease.found() == null) {
            throw Problems.leaseNotFound();
          }
          return CompletableFuture.completedFuture(Json.response(200, WithKeys.of(lease)));
        });
  }

  private static int limit(RequestTarget target) {
    return (int) target.number("limit", 1, KvLimits.MAX_LIST_LIMIT, DEFAULT_LIMIT);
  }
}
