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
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.Result;
import synod.model.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.service.ClientGateway;
import synod.server.MemoryBudget;

/** Transactions over several keys: {@code POST /v1/txn}. */
public final class TransactionHandler {
  /** Allows for base64, which is a third larger than the bytes that it encodes. */
  private static final int MAX_BYTES = 2 * KvLimits.MAX_TRANSACTION_BYTES;

  /** Approximate size of an entry in the response, in addition to its key and value. */
  private static final int ENTRY_BYTES = 100;

  /** The result of a read that could not be completed, although the transaction was applied. */
  private static final Found MISSING = new Found(List.of(), true);

  private final ClientGateway gateway;
  private final MemoryBudget previous;
  private final Bodies bodies;
  private final RequestOptions options;

  public TransactionHandler(
      ClientGateway gateway, MemoryBudget previous, Bodies bodies, RequestOptions options) {
    this.gateway = gateway;
    this.previous = previous;
    this.bodies = bodies;
    this.options = options;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Request.Stamp session = options.session(request);
    Duration timeout = options.timeout(request, target);
    return bodies.read(
        request,
        MAX_BYTES,
        "the transaction",
        body -> Json.read(request, body, TransactionJson.class).read(),
        transaction -> (long) transaction.size() * Bodies.STEP_MEMORY,
        transaction -> {
          Command command = new Command.Transact(transaction);
          RequestOptions.check(KvLimits.check(command));
          return gateway
              .submit(request.principal(), new Operation.Write(command), session, timeout)
              .thenCompose(outcome -> answer(request, transaction, outcome, timeout));
        });
  }

  /**
   * Builds the response, reserving memory if the transaction's reads are large. If no memory is
   * available, the response omits the entries but still reports that the transaction was applied.
   */
  private CompletionStage<HttpResponse> answer(
      HttpRequest request, Transaction transaction, Outcome outcome, Duration timeout) {
    Outcome.Written written = Problems.written(outcome);
    if (!(written.result() instanceof Result.Transacted done)) {
      throw Problems.of(written.result()).withHeader("Synod-Slot", Long.toString(written.slot()));
    }
    List<Query.Range> reads = transaction.reads(done);
    Function<List<Found>, HttpResponse> respond =
        found -> response(transaction, done, written.slot(), found);
    return new Reading(reads, done.revision(), timeout, true)
        .next()
        .thenCompose(
            small ->
                small != null
                    ? CompletableFuture.completedFuture(respond.apply(small))
                    : HttpResponse.within(
                            previous,
                            request,
                            ListHandler.PAGE_MEMORY,
                            timeout,
                            () ->
                                new Reading(reads, done.revision(), timeout, false)
                                    .next()
                                    .thenApply(respond))
                        .exceptionally(
                            failure -> {
                              if (!(failure.getCause() instanceof Problem)) {
                                throw new CompletionException(failure);
                              }
                              return respond.apply(Collections.nCopies(reads.size(), MISSING));
                            }));
  }

  private static HttpResponse response(
      Transaction transaction, Result.Transacted done, long slot, List<Found> read) {
    Map<String, Object> body = new LinkedHashMap<>();
    boolean succeeded = done.succeeded().get(0);
    body.put("revision", done.revision());
    body.put("succeeded", succeeded);
    body.put(
        "results",
        results(
            succeeded ? transaction.success() : transaction.failure(),
            done.deleted().iterator(),
            read.iterator()));
    return Json.response(200, body)
        .addHeader("Synod-Revision", done.revision())
        .addHeader("Synod-Slot", slot);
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
