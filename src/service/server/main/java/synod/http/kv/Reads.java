package synod.http.kv;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import synod.http.io.HttpErrorMapper;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Reason;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeMonitor;
import synod.node.request.RequestService;
import synod.node.state.NodeSummary;
import synod.paxos.Role;
import synod.server.EventLoop;
import synod.server.LastSliceSink;
import synod.server.MemoryBudget;
import synod.server.ResponseStreamer;
import synod.server.SharedResources;
import synod.server.read.Slices;
import synod.store.ReadView;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.RangePage;

/**
 * Executes reads for HTTP clients. A read that needs a future revision waits outside the gateway,
 * and is cancelled when its client disconnects. A read with a potentially large response reserves
 * memory only after the leader has replied, so that no memory is held while other nodes are
 * unresponsive. Confined to the event loop.
 */
public final class Reads {
  /** How long a read waits in the gateway for a revision that is about to be applied. */
  private static final Duration EARLY_TIMEOUT = Duration.ofMillis(10);

  /** Maximum number of reads that wait in the gateway for a revision. */
  private static final int MAX_EARLY_READS = 64;

  /** Covers a page's entries, their encoding as text and in base64, and a copy of the encoding. */
  private static final int COPIES_OF_A_PAGE = 6;

  private final EventLoop loop;
  private final RequestService requests;
  private final ResponseStreamer streamer;
  private final NodeMonitor monitor;
  private final MemoryBudget budget;
  private final RequestOptions options;
  private int earlyReads;

  public Reads(SharedResources shared, RequestOptions options) {
    this.options = options;
    loop = shared.loop();
    requests = shared.requests();
    streamer = shared.streamer();
    monitor = shared.nodeApi().monitor();
    budget = shared.answers();
  }

  /**
   * Builds a response from one view.
   *
   * @param open plans the response, so that memory can be reserved before the data is read
   */
  CompletionStage<HttpResponse> fromView(
      HttpRequest request,
      Operation.Read read,
      Duration timeout,
      Function<ReadView, Slices<HttpResponse>> open) {
    return awaitView(request, read, timeout)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof Outcome.Answered reached)) {
                throw HttpErrorMapper.of(outcome);
              }
              return collect(request, reached, read.query(), open);
            });
  }

  private CompletionStage<HttpResponse> collect(
      HttpRequest request,
      Outcome.Answered reached,
      Query query,
      Function<ReadView, Slices<HttpResponse>> open) {
    LastSliceSink<HttpResponse> response =
        new LastSliceSink<>(request.client(), request::isDisconnected);
    return streamer
        .send(reached.appliedSlot(), request.principal(), query, open, response)
        .thenApply(done -> response.last().holding(response.memory()));
  }

  /**
   * Reads a single key if its value is small. The caller has already reserved memory for a small
   * value.
   *
   * @param barrier the result of {@link #awaitView} for this query
   * @return empty if the value is large, in which case it has not been read
   */
  CompletionStage<Optional<Outcome>> ifSmall(
      HttpRequest request, Query query, CompletionStage<Outcome> barrier) {
    Function<ReadView, Optional<Outcome>> small =
        view ->
            valueBytes(view, query) > ResponseStreamer.SMALL_BYTES
                ? Optional.empty()
                : Optional.of(answer(view, query));
    return barrier.thenCompose(
        outcome -> {
          if (!(outcome instanceof Outcome.Answered reached)) {
            return CompletableFuture.completedFuture(Optional.of(outcome));
          }
          LastSliceSink<Optional<Outcome>> found =
              new LastSliceSink<>(request.client(), () -> false);
          return streamer
              .send(
                  reached.appliedSlot(),
                  request.principal(),
                  query,
                  view -> Slices.single(0, () -> small.apply(view)),
                  found)
              .thenApply(done -> found.last());
        });
  }

  static Outcome answer(ReadView view, Query query) {
    return new Outcome.Answered(view.read(query), view.applied());
  }

  /** The length of the value that a query for a single key finds. Reads only metadata. */
  static int valueBytes(ReadView view, Query query) {
    if (query instanceof Query.Get get) {
      KeyVersion found = view.keys().get(get.key());
      return found == null ? 0 : found.valueBytes();
    }
    Query.Range range = (Query.Range) query;
    if (!view.keys().has(range)) {
      return 0;
    }
    Iterator<KeyVersion> found = view.keys().range(range).iterator();
    return found.hasNext() ? found.next().valueBytes() : 0;
  }

  /**
   * Waits until the latest view is recent enough for the read. The result pins no view, and stays
   * valid for this read however long its response has to wait.
   */
  CompletionStage<Outcome> awaitView(HttpRequest request, Operation.Read read, Duration timeout) {
    Principal client = request.principal();
    if (!(read instanceof Operation.StaleRead stale)
        || monitor.summary().revision() >= stale.minRevision()) {
      return requests.awaitView(client, read, timeout);
    }
    if (earlyReads >= MAX_EARLY_READS) {
      return awaitRevision(request, client, stale, timeout);
    }
    earlyReads++;
    return requests
        .awaitView(client, read, timeout.compareTo(EARLY_TIMEOUT) < 0 ? timeout : EARLY_TIMEOUT)
        .whenComplete((outcome, failure) -> earlyReads--)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Refused && isServing()
                    ? awaitRevision(request, client, stale, timeout)
                    : CompletableFuture.completedFuture(outcome));
  }

  /** Waits for the revision outside the gateway. One write can wake all reads that wait. */
  private CompletionStage<Outcome> awaitRevision(
      HttpRequest request, Principal client, Operation.StaleRead read, Duration timeout) {
    CompletableFuture<Boolean> reached = monitor.waiters().reached(read.minRevision());
    request.onDisconnect(() -> reached.complete(false));
    request.setWaiting(true);
    return reached
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenComposeAsync(
            isThere -> {
              request.setWaiting(false);
              request.checkAccess();
              return isThere
                  ? requests.awaitView(client, read, timeout)
                  : CompletableFuture.completedFuture(
                      new Outcome.Refused(
                          Reason.UNAVAILABLE,
                          "this replica has not reached revision " + read.minRevision() + " yet"));
            },
            loop);
  }

  private boolean isServing() {
    NodeSummary view = monitor.summary();
    return view.isUp(Role.GATEWAY) && view.isUp(Role.LEARNER);
  }

  /** Like {@link #large}, with the consistency and the timeout that the request specifies. */
  CompletionStage<HttpResponse> query(
      HttpRequest request,
      RequestTarget target,
      Query query,
      long bytes,
      Function<Outcome, HttpResponse> answer) {
    Operation.Read read = options.read(target, query);
    Duration timeout = options.timeout(request, target);
    return large(request, query, awaitView(request, read, timeout), bytes, timeout, answer);
  }

  /**
   * Builds a response that may be large.
   *
   * @param barrier the result of {@link #awaitView} for this query
   * @param bytes the most memory that the response and the data that it is built from can need
   * @param answer builds the response, on any thread
   */
  CompletionStage<HttpResponse> large(
      HttpRequest request,
      Query query,
      CompletionStage<Outcome> barrier,
      long bytes,
      Duration timeout,
      Function<Outcome, HttpResponse> answer) {
    Principal client = request.principal();
    Function<ReadView, HttpResponse> whole =
        view -> answer.apply(requests.checked(client, query, answer(view, query)));
    return barrier.thenCompose(
        outcome -> {
          if (!(outcome instanceof Outcome.Answered reached)) {
            return answer.apply(outcome).now();
          }
          if (query instanceof Query.Range range) {
            return collect(request, reached, query, view -> page(view, range, bytes, answer));
          }
          return HttpResponse.within(
              budget,
              request,
              bytes,
              timeout,
              () ->
                  collect(
                      request, reached, query, view -> Slices.single(0, () -> whole.apply(view))));
        });
  }

  /** Plans a page before it reserves memory, because finding its keys may take many steps. */
  private static Slices<HttpResponse> page(
      ReadView view, Query.Range range, long maxBytes, Function<Outcome, HttpResponse> answer) {
    RangePage page = new RangePage(view.keys(), range);
    return Slices.after(
        page::plan,
        () ->
            Slices.single(
                Math.min(maxBytes, COPIES_OF_A_PAGE * page.bytes()),
                () -> answer.apply(new Outcome.Answered(page.read(), view.applied()))));
  }
}
