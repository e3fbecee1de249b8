package synod.api.http.kv;

import static synod.api.http.kv.BatchRequests.isShort;
import static synod.api.http.kv.BatchRequests.isWatch;
import static synod.api.http.kv.BatchRequests.query;
import static synod.api.http.kv.BatchRequests.readOnly;
import static synod.api.http.kv.BatchRequests.reading;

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
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.access.PendingRead;
import synod.access.PendingTransaction;
import synod.access.Store;
import synod.access.log.RequestLog;
import synod.access.log.SlowRequests;
import synod.access.serving.PublishedMembers;
import synod.access.serving.ServingNode;
import synod.access.serving.SharedResources;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.ResponseStream;
import synod.api.http.kv.BatchTransactions.ReadOnly;
import synod.model.Reason;
import synod.model.bytes.ByteWriter;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Transaction;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.paxos.Role;
import synod.store.expiry.Sessions;
import synod.store.log.Descriptions;

/**
 * The execution of one batch. It begins all requests at once, and responds when the small replies
 * are ready. If more replies remain, it becomes the response's stream: it sends the small replies
 * and any large transaction replies, and then executes the deferred requests one by one.
 */
final class BatchExecution implements ResponseStream {

  private static final Outcome SEQUENCE_REUSED =
      new Outcome.Refused(
          Reason.INVALID, "the session used this sequence for another command: use a new sequence");

  /** A client sends this header to get the list of nodes that it can use. */
  private static final String NODES = "Synod-Nodes";

  private final SharedResources shared;
  private final ServingNode node;
  private final Store store;
  private final BatchRefusals refusals;
  private final HttpRequest request;
  private final BatchTransactions transactions;
  private final long startedAt = System.nanoTime();

  /** The small replies; empty once they have been sent. */
  private final List<Reply> first = new ArrayList<>();

  /** The requests whose replies may be large, or that wait for a revision. */
  private final Queue<StartedRequest> later = new ArrayDeque<>();

  /** The {@link System#nanoTime} at which the small replies were ready. */
  private long respondedAt;

  BatchExecution(SharedResources shared, BatchRefusals refusals, HttpRequest request) {
    this.shared = shared;
    this.refusals = refusals;
    node = shared.node();
    store = shared.store();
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
      RequestLog.received(node.name(), Descriptions.of(each.operation()), client());
    }
    Optional<Outcome> refusal = refusals.refusal(request, each);
    if (refusal.isPresent()) {
      reply(each, refusal.get());
      return CompletableFuture.completedFuture(null);
    }
    ReadOnly readOnly = beginReadOnly(each);
    boolean isForLater =
        readOnly == null ? isForLater(each.operation()) : !readOnly.pending().isShort();
    StartedRequest started = new StartedRequest(each, beginRead(each, isForLater), readOnly);
    if (isForLater) {
      later.add(started);
      return CompletableFuture.completedFuture(null);
    }
    return executeSoon(started)
        .exceptionally(failure -> Optional.of(refusals.refused(request, each, failure)))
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
    logAnswer(each.operation(), () -> sent, startedAt);
    first.add(new Reply(each.id(), sent));
  }

  private HttpResponse respond() {
    respondedAt = System.nanoTime();
    shared.traffic().answered(respondedAt - startedAt, first.size());
    HttpResponse response = HttpResponse.create().addHeader("Synod-Leader", node.leader());
    // The client ends its watches and leases when another cluster answers.
    node.servedCluster().ifPresent(id -> response.addHeader(BatchRefusals.CLUSTER, id));
    request
        .getHeader(NODES)
        .map(asked -> nodes())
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
          failure -> refusals.refused(request, each, failure),
          outcome -> record(each, () -> outcome));
      return transactions.next();
    }
    return answer(each, started.read())
        .exceptionally(failure -> response(each, refusals.refused(request, each, failure)))
        .thenApply(response -> answered(each, response));
  }

  private Chunk answered(Request each, HttpResponse response) {
    record(each, () -> outcomeIn(response.body()));
    return new Chunk(response.body(), response.reservation());
  }

  /** Logs and counts the answer to a deferred request. */
  private void record(Request each, Supplier<Outcome> outcome) {
    logAnswer(each.operation(), outcome, respondedAt);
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
              request, write.command(), each.session(), timeout, outcome -> response(each, outcome))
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

  private Duration timeout(Request each) {
    return BatchRequests.timeout(each, node.requestTimeoutMax());
  }

  private String client() {
    return RequestLog.client(request.exchange().sender(), "Java client", request.principal());
  }

  private void logAnswer(Operation operation, Supplier<Outcome> outcome, long start) {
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

  /**
   * A request of a batch that has begun.
   *
   * @param read null if the request needs no view, or asks for one only when its turn comes
   * @param readOnly null unless the request is a transaction that is served as a read
   */
  private record StartedRequest(
      Request request, @Nullable PendingRead read, @Nullable ReadOnly readOnly) {}

  private @Nullable ReadOnly beginReadOnly(Request each) {
    Command.Transact command = readOnly(each);
    if (command == null) {
      return null;
    }
    PendingTransaction pending = store.read(request.principal(), command, false, timeout(each));
    request.exchange().scope().work(pending::barrier, (_, _) -> {});
    return new ReadOnly(command.transaction(), pending);
  }

  private @Nullable PendingRead beginRead(Request each, boolean isForLater) {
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

  /** The nodes that serve clients at a known address. */
  private String nodes() {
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

  private static HttpResponse response(Request request, Outcome outcome) {
    return HttpResponse.create()
        .withEntity(HttpResponse.BYTES, encode(List.of(new Reply(request.id(), outcome))));
  }
}
