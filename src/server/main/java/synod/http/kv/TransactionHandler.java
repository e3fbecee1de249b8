package synod.http.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.concurrent.Causes;
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.RequestLimits;
import synod.model.Result;
import synod.model.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.service.ClientGateway;

/** Transactions over several keys: {@code POST /v1/txn}. */
public final class TransactionHandler {
  /** Approximate size of an entry in the response, in addition to its key and value. */
  private static final int ENTRY_BYTES = 100;

  /** The result of a read that could not be completed, although the transaction was applied. */
  private static final Found MISSING = new Found(List.of(), true);

  private final ClientGateway gateway;
  private final Writes writes;
  private final Bodies bodies;
  private final RequestOptions options;

  public TransactionHandler(
      ClientGateway gateway, Writes writes, Bodies bodies, RequestOptions options) {
    this.gateway = gateway;
    this.writes = writes;
    this.bodies = bodies;
    this.options = options;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Request.Stamp session = options.session(request);
    Duration timeout = options.timeout(request, target);
    RequestLimits limits = bodies.limits();
    // Base64 is a third larger than the bytes that it encodes.
    int maxBytes = limits.maxBytes() / 3 * 4 + (1 << 20);
    return bodies.read(
        request,
        maxBytes,
        "the transaction",
        body -> Json.read(request, body, TransactionJson.class, limits).read(),
        transaction -> (long) transaction.size() * Bodies.STEP_MEMORY,
        transaction ->
            writes
                .submit(
                    request,
                    new Command.Transact(transaction),
                    session,
                    timeout,
                    Result.Transacted.class)
                .thenCompose(written -> answer(request, transaction, written, timeout)));
  }

  /**
   * Builds the response, reserving memory if the transaction's reads are large. If no memory is
   * available, the response omits the entries but still reports that the transaction was applied.
   */
  private CompletionStage<HttpResponse> answer(
      HttpRequest request,
      Transaction transaction,
      Writes.Written<Result.Transacted> written,
      Duration timeout) {
    List<Query.Range> reads = transaction.reads(written.result());
    long revision = written.result().revision();
    Function<List<Found>, HttpResponse> respond = found -> response(transaction, written, found);
    Supplier<CompletionStage<HttpResponse>> readAll =
        () -> new Reading(reads, revision, timeout, false).next().thenApply(respond);
    Function<Throwable, HttpResponse> withoutEntries =
        failure -> {
          if (!(Causes.unwrap(failure) instanceof Problem)) {
            throw new CompletionException(failure);
          }
          return respond.apply(Collections.nCopies(reads.size(), MISSING));
        };
    return new Reading(reads, revision, timeout, true)
        .next()
        .thenCompose(
            small ->
                small != null
                    ? respond.apply(small).now()
                    : writes
                        .reserving(request, ListHandler.PAGE_MEMORY, timeout, readAll)
                        .exceptionally(withoutEntries));
  }

  private record Applied(long revision, boolean succeeded, List<Map<String, Object>> results) {}

  private static HttpResponse response(
      Transaction transaction, Writes.Written<Result.Transacted> written, List<Found> read) {
    Result.Transacted done = written.result();
    boolean succeeded = done.succeeded().get(0);
    List<Transaction.Step> steps = succeeded ? transaction.success() : transaction.failure();
    List<Map<String, Object>> results = results(steps, done.deleted().iterator(), read.iterator());
    return written.response(200, new Applied(done.revision(), succeeded, results), done.revision());
  }

  /**
   * The result of each step.
   *
   * @param deleted the number of keys that each delete removed
   * @param read the results of the steps' reads, in order
   */
  private static List<Map<String, Object>> results(
      List<Transaction.Step> steps, Iterator<Integer> deleted, Iterator<Found> read) {
    List<Map<String, Object>> results = new ArrayList<>();
    for (Transaction.Step step : steps) {
      Map<String, Object> result = new LinkedHashMap<>();
      if (step instanceof Transaction.Put put && put.wantPrevious()) {
        read.next().show(result, "previous");
      } else if (step instanceof Transaction.Delete delete) {
        result.put("deleted", deleted.next());
        if (delete.wantPrevious()) {
          read.next().show(result, "previous");
        }
      } else if (step instanceof Transaction.Read) {
        read.next().show(result, "entries");
      }
      results.add(result);
    }
    return results;
  }

  /**
   * @param more whether keys were omitted because the response would be too large
   */
  private record Found(List<KeyValue> entries, boolean more) {
    void show(Map<String, Object> result, String name) {
      result.put(name, entries.stream().map(KeyJson::of).toList());
      result.put("more", more);
    }
  }

  /** Fetches the results of the steps' reads in order, until they reach the size of a page. */
  private final class Reading {
    private final List<Query.Range> queries;
    private final long revision;
    private final Duration timeout;
    private final boolean isSmall;
    private final List<Found> found = new ArrayList<>();
    private int bytes;

    /**
     * @param isSmall whether to give up when the results exceed what may be read without reserving
     *     memory
     */
    Reading(List<Query.Range> queries, long revision, Duration timeout, boolean isSmall) {
      this.queries = queries;
      this.revision = revision;
      this.timeout = timeout;
      this.isSmall = isSmall;
    }

    /**
     * Fetches the remaining results; completes with null if it gave up because they are too large.
     */
    CompletionStage<List<Found>> next() {
      while (found.size() < queries.size() && bytes > KvLimits.MAX_PAGE_BYTES) {
        found.add(MISSING);
      }
      if (found.size() == queries.size()) {
        return CompletableFuture.completedFuture(found);
      }
      Query.Range query = queries.get(found.size());
      int limit = isSmall ? Reads.SMALL - bytes : Integer.MAX_VALUE;
      Query limited = new Query.Range(query.selection(), query.revision(), query.changes(), limit);
      return gateway
          // The caller's permissions were checked when the transaction was applied.
          .submit(Principal.NODE, new Operation.StaleRead(limited, revision), null, timeout)
          .thenCompose(this::take);
    }

    private CompletionStage<List<Found>> take(Outcome outcome) {
      Query.Answer answer = outcome instanceof Outcome.Answered answered ? answered.answer() : null;
      if (answer instanceof Query.LargeValue) {
        return CompletableFuture.completedFuture(null);
      } else if (answer instanceof Query.RangeAnswer range) {
        for (KeyValue entry : range.entries()) {
          bytes += ENTRY_BYTES + entry.key().length + entry.value().length;
        }
        found.add(new Found(range.entries(), range.next() != null));
      } else {
        found.add(MISSING);
      }
      return next();
    }
  }
}
