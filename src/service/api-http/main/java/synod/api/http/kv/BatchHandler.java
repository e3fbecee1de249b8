package synod.api.http.kv;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.access.PendingRead;
import synod.access.PendingTransaction;
import synod.access.Reserved;
import synod.access.Store;
import synod.access.UnservedException;
import synod.access.log.RequestLog;
import synod.access.log.SlowRequests;
import synod.access.memory.RequestMemory;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.access.serving.PublishedMembers;
import synod.access.serving.ServingNode;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.api.http.io.Authorization;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;
import synod.api.http.io.ResponseStream;
import synod.api.http.kv.BatchTransactions.ReadOnly;
import synod.model.Reason;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.net.Exchange;
import synod.net.RequestPipeline;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.store.NotPermittedException;
import synod.store.expiry.Sessions;
import synod.store.log.Descriptions;

/**
 * Handles a batch of requests from a Java client: {@code POST /v1/batch}. Small responses that are
 * ready quickly are sent together. The remaining responses follow one at a time, each after the
 * client has read the previous response and memory is available. All linearizable reads ask for
 * their confirmation when the batch begins, so that they share a round trip to a quorum.
 */
public final class BatchHandler {
  public static final String PATH = "/v1/batch";

  /** Approximate memory for a request in progress and its small reply. */
  private static final int REQUEST_MEMORY = 1024;

  private static final Outcome SEQUENCE_REUSED =
      new Outcome.Refused(
          Reason.INVALID, "the session used this sequence for another command: use a new sequence");

  /** A client sends this header to get the list of nodes that it can use. */
  private static final String NODES = "Synod-Nodes";

  /** Names the cluster that a batch is meant for, and the cluster that has answered. */
  private static final String CLUSTER = "Synod-Cluster";

  private final SharedResources shared;
  private final ServingNode node;
  private final Store store;
  private final Bodies bodies;
  private final Authorization authorization;
  private final Duration maxTimeout;

  public BatchHandler(SharedResources shared, Bodies bodies, Authorization authorization) {

    this.shared = shared;

    this.bodies = bodies;
    this.authorization = authorization;
    node = shared.node();
    store = shared.store();
    maxTimeout = node.requestTimeoutMax();
  }

  /** Whether a request is a batch that is small enough for the reserve for lease renewals. */
  public static boolean mayRenewLeases(Exchange exchange) {
    return exchange.target().equals(PATH)
        && exchange.contentLength() >= 0
        && exchange.contentLength() <= RequestMemory.LARGE_BYTES;
  }

  /**
   * Handles a batch. The route has already checked read permission; write permission is checked
   * here.
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    // The limit for one request also fits every batch, because the client sends a batch larger than
    // 256 KiB only if it consists of a single request.
    RequestLimits limits = shared.limits();
    int largest = store.largestValue() + limits.maxSteps() * ClientCodec.STEP_BYTES;
    request.exchange().scope().setTimeout(maxTimeout); // The actual timeouts are in the body.
    return bodies
        .receive(request, largest, "the batch")
        .thenCompose(body -> new Batch(request, body).start());
  }

  /** A batch on its way from the body to its response. */
  private final class Batch extends RequestPipeline<List<Request>> {
    private final HttpRequest request;
    private final byte[] body;
    private final CompletableFuture<CompletionStage<HttpResponse>> begun =
        new CompletableFuture<>();

    Batch(HttpRequest request, byte[] body) {
      super(request.exchange(), shared.parsers(), Bodies::noRoom);
      this.request = request;
      this.body = body;
    }

    CompletionStage<HttpResponse> start() {
      accept(body.length);
      return begun.thenCompose(response -> response);
    }

    @Override
    protected Supplier<List<Request>> parser() {
      return this::decode;
    }

    private List<Request> decode() {
      try {
        return ClientCodec.decodeRequests(body, shared.limits());
      } catch (CodecException e) {
        throw Problem.invalid("the body is not a batch of requests: " + e.getMessage());
      }
    }

    @Override
    protected long check(List<Request> requests) {
      long writeCount = requests.stream().filter(BatchHandler::isWrite).count();
      // Forbidden writes beside reads are refused one by one, so that the reads still succeed.
      boolean needsWrite =
          writeCount > 0 && (writeCount == requests.size() || request.caller().mayWrite());
      authorization.require(needsWrite ? Requirement.WRITE_KEYS : Requirement.READ_KEYS, request);
      request.exchange().scope().setUrgent(areRenewals(requests));
      requests.stream()
          .map(BatchHandler.this::timeout)
          .max(Duration::compareTo)
          .ifPresent(request.exchange().scope()::setTimeout);
      return memory(requests, false);
    }

    @Override
    protected void execute(List<Request> requests) {
      long ofWatches = memory(requests, true);
      if (ofWatches > 0 && !request.exchange().scope().holdOpen(ofWatches)) {
        throw Bodies.noRoom();
      }
      begun.complete(answer(request, requests));
    }

    @Override
    protected void refuse(Throwable reason) {
      begun.completeExceptionally(reason);
    }
  }

  private static boolean areRenewals(List<Request> requests) {
    return requests.stream()
        .allMatch(
            each ->
                each.operation() instanceof Operation.Write write
                    && write.command() instanceof Command.RenewLeases);
  }

  private static boolean isWrite(Request each) {
    return each.operation() instanceof Operation.Write && readOnly(each) == null;
  }

  /**
   * Returns the request's transaction if it is served as a read; otherwise null. A client takes an
   * answer in its session as proof that the session was renewed, which only the log can do.
   */
  private static Command.@Nullable Transact readOnly(Request each) {
    return each.session() == null
            && each.operation() instanceof Operation.Write write
            && write.command() instanceof Command.Transact transact
            && TransactionAnalysis.isReadOnly(transact.transaction())
        ? transact
        : null;
  }

  /** The client's watches are stale reads that wait for the next revision. */
  private static boolean isWatch(Operation operation) {
    return operation instanceof Operation.StaleRead stale && stale.minRevision() > 0;
  }

  /** The memory of a batch's watches, or of its other requests. */
  private static long memory(List<Request> requests, boolean ofWatches) {
    return requests.stream()
        .filter(each -> isWatch(each.operation()) == ofWatches)
        .mapToLong(
            each ->
                REQUEST_MEMORY
                    + ClientCodec.parts(each.operation()) * Bodies.STEP_MEMORY
                    + (reading(each) == null ? 0 : BatchTransactions.SMALL_BYTES))
        .sum();
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, List<Request> requests) {
    List<Operation> gets =
        requests.stream().map(Request::operation).filter(each -> query(each) != null).toList();
    if (gets.size() <= 1) {
      return new Execution(request).start(requests);
    }
    // A reply repeats the key that it was asked for.
    long bytes =
        gets.stream().mapToLong(get -> (long) Slices.SMALL_BYTES + ClientCodec.sizeOf(get)).sum();
    return Reserved.within(
            shared.answers(),
            request,
            bytes,
            maxTimeout,
            () -> new Execution(request).start(requests))
        .thenApply(HttpResponse::of);
  }

  private static String client(HttpRequest request) {
    return RequestLog.client(request.exchange().sender(), "Java client", request.principal());
  }

  private void logAnswer(
      HttpRequest request, Operation operation, Supplier<Outcome> outcome, long start) {
    if (RequestLog.shouldLog(operation)) {
      RequestLog.answered(
          node.name(),
          Descriptions.of(operation),
          Descriptions.of(outcome.get()),
          System.nanoTime() - start);
    }
    if (!isWatch(operation)) {
      SlowRequests.record(
          System.nanoTime() - start,
          request::principal,
          request.client(),
          () -> Descriptions.of(operation));
    }
  }

  /** Returns the refusal of an operation that a Java client must not send. */
  private Optional<Outcome> refusal(HttpRequest request, Request each) {
    Operation operation = each.operation();
    if (isWrite(each) && !request.caller().mayWrite()) {
      String why = "this needs a token with the permission write, which this one lacks";
      authorization.refused(request, why);
      return Optional.of(new Outcome.Refused(Reason.PERMISSION_DENIED, why));
    }
    if (operation instanceof Operation.Write write
        && (write.command() instanceof Command.Internal
            || write.command() instanceof Command.Authorized)) {
      String why = "only the cluster's nodes may send this command";
      return Optional.of(new Outcome.Refused(Reason.INVALID, why));
    }
    if (operation instanceof Operation.Write && isForAnotherCluster(request)) {
      String why = "the node does not belong to the cluster that the client has used so far";
      return Optional.of(new Outcome.Refused(Reason.UNAVAILABLE, why));
    }
    return store.refusalOfTtl(operation);
  }

  /**
   * A new cluster reuses the IDs of sessions and leases, so a write that was meant for its
   * predecessor could act in the name of another client.
   */
  private boolean isForAnotherCluster(HttpRequest request) {
    Optional<String> meant = request.getHeader(CLUSTER);
    return meant.isPresent() && !meant.equals(node.servedCluster());
  }

  /**
   * A request of a batch that has begun.
   *
   * @param read null if the request needs no view, or asks for one only when its turn comes
   * @param readOnly null unless the request is a transaction that is served as a read
   */
  private record StartedRequest(
      Request request, @Nullable PendingRead read, @Nullable ReadOnly readOnly) {}

  private @Nullable ReadOnly beginReadOnly(HttpRequest request, Request each) {
    Command.Transact command = readOnly(each);
    if (command == null) {
      return null;
    }
    PendingTransaction pending = store.read(request.principal(), command, false, timeout(each));
    request.exchange().scope().work(pending::barrier, (_, _) -> {});
    return new ReadOnly(command.transaction(), pending);
  }

  private @Nullable PendingRead beginRead(HttpRequest request, Request each, boolean isForLater) {
    if (!(each.operation() instanceof Operation.Read read)
        || read.query() instanceof Query.OfCluster
        || (isForLater && read instanceof Operation.StaleRead)) {
      return null;
    }
    PendingRead pending = store.read(request, read, timeout(each));
    if (isForLater) {
      // The client may disconnect before this read's turn, while the gateway still holds the read.
      request.exchange().scope().work(pending::barrier, (outcome, failure) -> {});
    }
    return pending;
  }

  /** Returns the request's transaction if its reply may contain keys; otherwise null. */
  private static @Nullable Transaction reading(Request each) {
    return each.operation() instanceof Operation.Write write
            && write.command() instanceof Command.Transact transact
            && TransactionAnalysis.mayRead(transact.transaction())
        ? transact.transaction()
        : null;
  }

  /** The nodes that serve clients at a known address. */
  private String nodes(HttpRequest request) {
    PublishedMembers published = node.published();
    return node.members().nodes().stream()
        .filter(member -> member.roles().contains(Role.GATEWAY))
        .flatMap(
            member ->
                published
                    .httpAddress(member, request.scheme())
                    .map(address -> member.name() + "=" + address)
                    .stream())
        .collect(Collectors.joining(","));
  }

  /**
   * Whether the operation must be deferred, because its result may be large or it waits for a
   * revision.
   */
  private boolean isForLater(Operation operation) {
    if (operation instanceof Operation.Write write) {
      return write.command().wantPrevious();
    }
    return !isShort(query(operation))
        || operation instanceof Operation.StaleRead stale && stale.minRevision() > node.revision();
  }

  private static boolean isShort(@Nullable Query query) {
    return query instanceof Query.Get
        || query instanceof Query.Revisions
        || query instanceof Query.Range range && range.selection().range().isOneKey();
  }

  private static @Nullable Query query(Operation operation) {
    return operation instanceof Operation.Read read ? read.query() : null;
  }

  /** Adds the client's address to a command that opens a session. */
  private static Command withClient(Operation.Write write, HttpRequest request) {

    return write.command() instanceof Command.OpenSession open
        ? new Command.OpenSession(open.ttlMillis(), request.client())
        : write.command();
  }

  /**
   * Whether the result is no larger than the given request could produce. A request that reuses a
   * sequence number gets the result of the earlier command. That result may be large, and no memory
   * is reserved for it.
   */
  private static boolean fits(Request request, Outcome outcome) {
    return !(outcome instanceof Outcome.Written written)
        || Sessions.expectedSize(written.result()) <= ClientCodec.sizeOf(request.operation());
  }

  private Duration timeout(Request request) {
    return Duration.ofMillis(Math.max(1, Math.min(request.timeoutMillis(), maxTimeout.toMillis())));
  }

  /** Encodes a list of replies, with a four-byte length prefix. */
  static byte[] encode(List<Reply> replies) {
    ByteWriter list = ClientCodec.writeReplies(replies);
    ByteBuffer all = ByteBuffer.allocate(Integer.BYTES + list.size()).putInt(list.size());
    list.writeTo(all::put);
    return all.array();
  }

  /** Only the encoding of a large outcome is kept, so the log decodes it again. */
  private static Outcome outcomeIn(byte[] encoded) {
    return ClientCodec.decodeReplies(Arrays.copyOfRange(encoded, Integer.BYTES, encoded.length))
        .get(0)
        .outcome();
  }

  /**
   * The outcome of an operation that failed because permission was denied, or because no memory
   * became available before the timeout.
   */
  private Outcome refused(HttpRequest request, Request each, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof NotPermittedException refusal) {
      authorization.refused(request, refusal.getMessage());
      if (refusal.verdict() == AccessControl.Verdict.DENIED) {
        return new Outcome.Refused(Reason.PERMISSION_DENIED, refusal.getMessage());
      }
      // Users or roles changed while the read was waiting. A retryable error makes the client log
      // in again and keep its watches open.
      boolean mayRetry = !isWrite(each);
      return new Outcome.Refused(
          mayRetry ? Reason.UNAVAILABLE : Reason.UNAUTHENTICATED, refusal.getMessage());
    }
    if (cause instanceof UnservedException unserved) {
      return unserved.outcome();
    }
    if (cause instanceof ViewLostException lost) {
      return new Outcome.Refused(Reason.UNAVAILABLE, lost.getMessage());
    }
    if (cause instanceof Problem problem) {
      return new Outcome.Refused(Reason.OVERLOADED, problem.getMessage());
    }
    throw new CompletionException(cause);
  }

  private static HttpResponse response(Request request, Outcome outcome) {
    return HttpResponse.create()
        .withEntity(HttpResponse.BYTES, encode(List.of(new Reply(request.id(), outcome))));
  }

  /**
   * The execution of one batch. It begins all requests at once, and responds when the small replies
   * are ready. If more replies remain, it becomes the response's stream: it sends the small replies
   * and any large transaction replies, and then executes the deferred requests one by one.
   */
  private final class Execution implements ResponseStream {
    private final HttpRequest request;
    private final BatchTransactions transactions;
    private final long startedAt = System.nanoTime();

    /** The small replies; empty once they have been sent. */
    private final List<Reply> first = new ArrayList<>();

    /** The requests whose replies may be large, or that wait for a revision. */
    private final Queue<StartedRequest> later = new ArrayDeque<>();

    /** The {@link System#nanoTime} at which the small replies were ready. */
    private long respondedAt;

    Execution(HttpRequest request) {
      this.request = request;
      transactions = new BatchTransactions(store, request);
    }

    CompletionStage<HttpResponse> start(List<Request> requests) {
      return CompletableFuture.completedFuture(requests)
          .thenCompose(this::beginAll)
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  close();
                }
              })
          .thenApply(done -> respond());
    }

    private CompletableFuture<Void> beginAll(List<Request> requests) {
      return CompletableFuture.allOf(
          requests.stream().map(this::begin).toArray(CompletableFuture[]::new));
    }

    /** Completes when the request has been answered or deferred. */
    private CompletableFuture<Void> begin(Request each) {
      if (RequestLog.shouldLog(each.operation())) {
        RequestLog.received(node.name(), Descriptions.of(each.operation()), client(request));
      }
      Optional<Outcome> refusal = refusal(request, each);
      if (refusal.isPresent()) {
        reply(each, refusal.get());
        return CompletableFuture.completedFuture(null);
      }
      ReadOnly readOnly = beginReadOnly(request, each);
      boolean isForLater =
          readOnly == null ? isForLater(each.operation()) : !readOnly.pending().isShort();
      StartedRequest started =
          new StartedRequest(each, beginRead(request, each, isForLater), readOnly);
      if (isForLater) {
        later.add(started);
        return CompletableFuture.completedFuture(null);
      }
      return executeSoon(started)
          .exceptionally(failure -> Optional.of(refused(request, each, failure)))
          .thenAccept(
              small -> small.ifPresentOrElse(done -> reply(each, done), () -> later.add(started)))
          .toCompletableFuture();
    }

    /** Executes a request, unless it reads a large value. */
    private CompletionStage<Optional<Outcome>> executeSoon(StartedRequest started) {
      Request each = started.request();
      if (started.readOnly() != null) {
        return transactions.readIfSmall(started.readOnly());
      }
      if (!(each.operation() instanceof Operation.Write write)) {
        return Objects.requireNonNull(started.read()).keyIfSmall();
      }
      Transaction reading = reading(each);
      return (reading == null
              ? store.write(
                  request.principal(), withClient(write, request), each.session(), timeout(each))
              : transactions.execute(each, reading, timeout(each)))
          .thenApply(Optional::of);
    }

    private void reply(Request each, Outcome outcome) {
      Outcome sent = fits(each, outcome) ? outcome : SEQUENCE_REUSED;
      logAnswer(request, each.operation(), () -> sent, startedAt);
      first.add(new Reply(each.id(), sent));
    }

    private HttpResponse respond() {
      respondedAt = System.nanoTime();
      shared.traffic().answered(respondedAt - startedAt, first.size());
      HttpResponse response = HttpResponse.create().addHeader("Synod-Leader", node.leader());
      // The client ends its watches and leases when another cluster answers.
      node.servedCluster().ifPresent(id -> response.addHeader(CLUSTER, id));
      request
          .getHeader(NODES)
          .map(asked -> nodes(request))
          .filter(nodes -> !nodes.isEmpty())
          .ifPresent(nodes -> response.addHeader(NODES, nodes));
      return later.isEmpty() && !transactions.hasNext()
          ? response.withEntity(HttpResponse.BYTES, encode(first))
          : response.withStream(HttpResponse.BYTES, HttpResponse.UNKNOWN, this);
    }

    @Override
    public CompletionStage<Chunk> next() {
      if (!first.isEmpty()) {
        Chunk chunk = new Chunk(encode(first), null);
        first.clear();
        return CompletableFuture.completedFuture(chunk);
      }
      if (transactions.hasNext()) {
        return transactions.next();
      }
      StartedRequest started = later.poll();
      if (started == null) {
        return CompletableFuture.completedFuture(null);
      }
      Request each = started.request();
      if (started.readOnly() != null) {
        transactions.read(
            each.id(),
            started.readOnly(),
            failure -> refused(request, each, failure),
            outcome -> record(each, () -> outcome));
        return transactions.next();
      }
      return answer(each, started.read())
          .exceptionally(failure -> response(each, refused(request, each, failure)))
          .thenApply(response -> answered(each, response));
    }

    private Chunk answered(Request each, HttpResponse response) {
      record(each, () -> outcomeIn(response.body()));
      return new Chunk(response.body(), response.reservation());
    }

    /** Logs and counts the answer to a deferred request. */
    private void record(Request each, Supplier<Outcome> outcome) {
      logAnswer(request, each.operation(), outcome, respondedAt);
      shared.traffic().answered(System.nanoTime() - respondedAt, 1);
    }

    private CompletionStage<HttpResponse> answer(Request each, @Nullable PendingRead begun) {
      // All timeouts are measured from the start of the response. If they ran one after another,
      // the body's memory could stay reserved for hours.
      long leftMillis = timeout(each).minusNanos(System.nanoTime() - respondedAt).toMillis();
      Duration timeout = Duration.ofMillis(Math.max(1, leftMillis));
      Operation operation = each.operation();
      if (operation instanceof Operation.Write write) {
        return store
            .writeWithPrevious(
                request,
                write.command(),
                each.session(),
                timeout,
                outcome -> response(each, outcome))
            .thenApply(HttpResponse::of);
      }
      Operation.Read read = (Operation.Read) operation;
      if (read.query() instanceof Query.OfCluster) {
        return store
            .ask(request.principal(), read, timeout)
            .thenApply(outcome -> response(each, outcome));
      }
      return (begun == null ? store.read(request, read, timeout) : begun)
          .page(timeout, outcome -> response(each, outcome))
          .thenApply(HttpResponse::of);
    }

    @Override
    public void close() {
      transactions.close();
    }
  }
}
