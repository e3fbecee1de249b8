package synod.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import synod.http.io.EventStreams;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Parameters;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.http.io.ResponseStream;
import synod.model.KeyChange;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.service.ClientGateway;
import synod.node.service.NodeServices;
import synod.node.status.NodeStatus;
import synod.server.MemoryBudget;

/**
 * Streams key changes as server-sent events, as this node applies them: {@code GET /v1/watch}. A
 * client gets every change from its start revision on, exactly once and in order. An event's ID is
 * its revision, which a disconnected client can use to resume on any node.
 *
 * <p>Only each client's position is stored. The next page of changes is read from the replica after
 * the client has read the previous page, so slow clients do not delay other clients.
 */
public final class WatchHandler {
  public static final Set<String> PARAMETERS = Set.of("prefix", "from");

  private static final int MAX_WATCHERS = 256;

  /** Interval of keep-alives while there are no changes. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  /** Delay that batches changes before a read, because each read costs the replica some time. */
  private static final Duration GATHER = Duration.ofMillis(10);

  private static final Duration RETRY = Duration.ofSeconds(1);

  private static final byte[] END = "\n\n".getBytes(UTF_8);

  /** Memory for a page of changes and its response in base64. */
  private static final long PAGE_MEMORY = 4 * KvLimits.MAX_VALUE_BYTES;

  private final ClientGateway gateway;
  private final MemoryBudget budget;
  private final NodeStatus status;
  private final Duration timeout;
  private final Executor executor;
  private final AtomicInteger watchers = new AtomicInteger();

  public WatchHandler(NodeServices services, ClientGateway gateway, MemoryBudget budget) {
    this.budget = budget;
    this.gateway = gateway;
    this.status = services.status();
    this.timeout = services.config().timing().requestTimeout();
    this.executor = services.system().executionContext();
  }

  /**
   * What a client watches.
   *
   * @param request the watch request, whose sender's read permission is checked for every page
   */
  private record Scope(HttpRequest request, byte[] prefix) {}

  /**
   * A client's position.
   *
   * @param next the first revision that hasn't been read for the client
   * @param lastId the last event ID sent to the client
   * @param isLast whether the stream ends here
   * @param isBehind whether more changes can be read immediately
   */
  private record Position(long next, long lastId, boolean isLast, boolean isBehind) {}

  /**
   * The next bytes for a client.
   *
   * @param then the client's position after these bytes
   * @param reservation null if the text is small
   */
  private record Step(Position then, byte[] text, MemoryBudget.Reservation reservation) {
    Step(Position then, String text) {
      this(then, text.getBytes(UTF_8), null);
    }
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    byte[] prefix = target.bytes("prefix");
    long from = from(request, target);
    Query where = new Query.Revisions(prefix);
    RequestOptions.check(KvLimits.check(where));
    // Without a revision, the watch begins after all writes acknowledged before the request.
    Operation first =
        from == 0 ? new Operation.LinearizableRead(where) : new Operation.StaleRead(where, 0);
    return gateway
        .submit(request.principal(), first, null, timeout)
        .thenApply(
            outcome -> {
              if (!(outcome instanceof Outcome.Answered answered
                  && answered.answer() instanceof Query.RevisionsAnswer now)) {
                throw Problems.of(outcome);
              }
              if (from > 0 && from <= now.compacted()) {
                throw compacted(now.compacted(), now.revision());
              }
              return stream(new Scope(request, prefix), from == 0 ? now.revision() + 1 : from);
            });
  }

  /** The first revision requested; 0 if none. */
  private static long from(HttpRequest request, RequestTarget target) {
    return request
        .getHeader("Last-Event-ID")
        .map(id -> Parameters.number("header Last-Event-ID", id, 0, Long.MAX_VALUE - 1) + 1)
        .orElse(target.number("from", 1, Long.MAX_VALUE, 0));
  }

  private static Problem compacted(long compacted, long revision) {
    return new Problem(
            Problem.Type.COMPACTED,
            "changes up to revision "
                + compacted
                + " were compacted: read the keys again, and watch from the revision after the one"
                + " that the answer names")
        .with("compacted", compacted)
        .with("revision", revision);
  }

  private HttpResponse stream(Scope scope, long from) {
    if (watchers.incrementAndGet() > MAX_WATCHERS) {
      watchers.decrementAndGet();
      throw new Problem(
          Problem.Type.OVERLOADED, MAX_WATCHERS + " watches are already open on this node");
    }
    return EventStreams.respond(new Watcher(scope, from));
  }

  /** The stream of one client. */
  private final class Watcher implements ResponseStream {
    private final Scope scope;

    /** The client's position before and after the last piece; null before the first piece. */
    private Position before;

    private Position at;
    private final long from;
    private long sentAt = System.nanoTime();

    Watcher(Scope scope, long from) {
      this.scope = scope;
      this.from = from;
    }

    @Override
    public CompletionStage<Piece> next() {
      if (at == null) {
        at = new Position(from, from - 1, false, true);
        byte[] retry = EventStreams.RETRY.getBytes(UTF_8);
        return CompletableFuture.completedFuture(
            new Piece(concat(retry, progress(from - 1)), null));
      }
      before = at;
      return WatchHandler.this
          .next(scope, at, sentAt + KEEP_ALIVE.toNanos() - System.nanoTime())
          .thenApply(this::take);
    }

    /** Reads the changes again. The result can differ only by later changes at the end. */
    @Override
    public CompletionStage<Piece> again() {
      return read(scope, before)
          .thenApply(
              step -> {
                if (step == null || step.reservation == null) {
                  // The changes were compacted or the replica is unavailable: the client learns
                  // that when it reconnects.
                  throw new CompletionException(new IOException("the rest can't be read"));
                }
                return take(step);
              });
    }

    private Piece take(Step step) {
      if (step == null) {
        return null;
      }
      at = step.then;
      if (step.text.length > 0) {
        sentAt = System.nanoTime();
      }
      return new Piece(step.text, step.reservation);
    }

    @Override
    public void close() {
      watchers.decrementAndGet();
    }
  }

  /**
   * The next bytes for the client; null at the end.
   *
   * @param quietNanos time until a keep-alive is due
   */
  private CompletionStage<Step> next(Scope scope, Position at, long quietNanos) {
    if (at.isLast() || !status.view().live()) {
      return CompletableFuture.completedFuture(null);
    }
    if (quietNanos <= 0) {
      return now(signOfLife(at));
    }
    if (at.isBehind()) {
      return read(scope, at);
    }
    CompletableFuture<Boolean> reached = status.reached(at.next());
    scope.request().onDisconnect(() -> reached.complete(false));
    return reached
        .completeOnTimeout(false, quietNanos, TimeUnit.NANOSECONDS)
        .thenComposeAsync(
            isThere ->
                isThere ? read(scope, at) : CompletableFuture.completedFuture(signOfLife(at)),
            CompletableFuture.delayedExecutor(GATHER.toMillis(), TimeUnit.MILLISECONDS, executor));
  }

  private CompletionStage<Step> read(Scope scope, Position at) {
    Query query = new Query.ListChanges(scope.prefix(), at.next(), KvLimits.MAX_LIST_LIMIT);
    return budget
        .reserve(PAGE_MEMORY)
        .thenCompose(reservation -> read(scope, at, query, reservation));
  }

  private CompletionStage<Step> read(
      Scope scope, Position at, Query query, MemoryBudget.Reservation reservation) {
    return gateway
        .submit(scope.request().principal(), new Operation.StaleRead(query, 0), null, timeout)
        .handleAsync(
            (outcome, failure) -> {
              if (failure != null) {
                // The permission was revoked. The client gets the error when it reconnects.
                reservation.release();
                return now(null);
              }
              Optional<Query.ChangesAnswer> page = page(outcome);
              if (page.isPresent()) {
                return step(at, page.get(), reservation);
              }
              reservation.release();
              return later(at);
            },
            executor)
        .thenCompose(step -> step);
  }

  private CompletionStage<Step> step(
      Position at, Query.ChangesAnswer page, MemoryBudget.Reservation reservation) {
    boolean isBehind = page.next() <= page.revision();
    Position then = new Position(page.next(), at.lastId(), false, isBehind);
    if (at.next() <= page.compacted()) {
      reservation.release();
      return now(
          new Step(new Position(at.next(), at.lastId(), true, false), compactedEvent(page), null));
    }
    if (page.changes().isEmpty()) {
      reservation.release();
      // Return an empty piece, so that reading continues only if the client is still connected.
      return now(new Step(then, ""));
    }
    byte[] text = concat(page.changes().stream().map(WatchHandler::event).toArray(byte[][]::new));
    long last = page.changes().get(page.changes().size() - 1).revision();
    reservation.resize(text.length);
    return now(new Step(new Position(page.next(), last, false, isBehind), text, reservation));
  }

  private static CompletionStage<Step> now(Step step) {
    return CompletableFuture.completedFuture(step);
  }

  /** Retries later if the replica can't be read because its learner or the gateway is down. */
  private CompletionStage<Step> later(Position at) {
    return CompletableFuture.supplyAsync(
        () -> new Step(at, ": the replica is away\n\n"),
        CompletableFuture.delayedExecutor(RETRY.toMillis(), TimeUnit.MILLISECONDS, executor));
  }

  /** A keep-alive, with the client's revision if that has advanced since its last event. */
  private static Step signOfLife(Position at) {
    long seen = at.next() - 1;
    return seen > at.lastId()
        ? new Step(new Position(at.next(), seen, false, false), progress(seen), null)
        : new Step(at, ": keep-alive\n\n");
  }

  private static Optional<Query.ChangesAnswer> page(Outcome outcome) {
    return outcome instanceof Outcome.Answered answered
            && answered.answer() instanceof Query.ChangesAnswer page
        ? Optional.of(page)
        : Optional.empty();
  }

  private static byte[] event(KeyChange change) {
    String head =
        "id: "
            + change.revision()
            + "\nevent: "
            + (change.isDelete() ? "delete" : "put")
            + "\ndata: ";
    return text(head, ChangeJson.of(change));
  }

  /** An event that confirms that all matching changes up to this revision have been sent. */
  private static byte[] progress(long revision) {
    return text("id: " + revision + "\nevent: progress\ndata: ", Map.of("revision", revision));
  }

  private static byte[] compactedEvent(Query.ChangesAnswer page) {
    return text(
        "event: compacted\ndata: ",
        Map.of("compacted", page.compacted(), "revision", page.revision()));
  }

  private static byte[] text(String head, Object json) {
    return concat(head.getBytes(UTF_8), Json.bytes(json), END);
  }

  private static byte[] concat(byte[]... parts) {
    byte[] all = new byte[Arrays.stream(parts).mapToInt(part -> part.length).sum()];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, at, part.length);
      at += part.length;
    }
    return all;
  }
}
