package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.access.log.RequestLog;
import synod.access.memory.MemoryBudget;
import synod.access.metrics.ClientTraffic;
import synod.access.read.SliceSink;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.model.internal.Principal;
import synod.net.Exchange;
import synod.net.Response;
import synod.platform.concurrent.Causes;

/**
 * The life of one RPC call: its caller is checked before any of the body is buffered, {@link
 * RpcRequests} delivers the requests, the responses are sent, and the call ends. Confined to the
 * event loop.
 */
public final class RpcCall<Q extends Message, A extends Message>
    implements RpcResponder<A>, Exchange.Handler {
  /** Maximum number of unparsed bytes for an unauthenticated caller; enough for a login. */
  public static final int MAX_UNAUTHENTICATED_BYTES = 4 << 10;

  /** Number of leaderless ticks before a stream that requires a leader is closed. */
  private static final int LEADERLESS_TICKS = 2;

  private enum State {
    OPEN,
    /** Some, but not all, slices of a message have been queued. */
    IN_MESSAGE,
    CLOSED
  }

  private final SharedResources resources;
  private final CallAuthorization access;
  private final Exchange exchange;
  private final Response response;
  private final Format format;
  private final Method<Q, A> method;
  private final CallTimeout timeout;
  private final RpcRequests<Q> requests;
  private final CallHandler<Q> handler;
  private final long startedAt = System.nanoTime();

  private State state = State.OPEN;

  /** Logs the answer to the latest request; null unless that request was logged. */
  private @Nullable Consumer<String> logAnswer;

  private volatile boolean hasConditionFailed;

  private int leaderlessTicks;

  /** The gRPC status that the call ends with. */
  private int status = ClientTraffic.CANCELED;

  private Runnable onClose = () -> {};

  public RpcCall(
      SharedResources resources,
      CallAuthorization access,
      Exchange exchange,
      Format format,
      Method<Q, A> method,
      Duration timeout) {
    this.resources = resources;
    this.access = access;
    this.exchange = exchange;
    this.format = format;
    this.method = method;
    this.timeout = new CallTimeout(resources, timeout);
    response = exchange.response();
    requests = new RpcRequests<>(resources, this, exchange, format, method);
    handler = method.service().apply(this);
  }

  /** Starts to read requests, or fails the call if the caller may not use the method. */
  public void begin() {
    resources.traffic().rpcStarted(method.rpc());
    exchange.setHandler(this);
    exchange.setRetryable(true);
    format.begin(response, method.isStream());
    try {
      if (lacksLeader()) {
        end(EtcdError.NO_LEADER);
        return;
      }
      access.require(method.least(), exchange);
      Optional<EtcdError> stall = stall();
      if (stall.isPresent()) {
        throw stall.get();
      }
      if (handler.renewsLeases()) {
        exchange.scope().setUrgent(true);
      } else if (isOpenEnded() && !exchange.scope().holdOpen(0)) {
        throw EtcdError.TOO_MANY_REQUESTS; // The rest of the pool is reserved for short calls.
      }
      int limit = exchange.isKnown() ? Integer.MAX_VALUE : MAX_UNAUTHENTICATED_BYTES;
      exchange.body().read(limit, requests);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  // Requests

  void authorize(Requirement needed) {
    if (hasLostPermission()) {
      throw EtcdError.RECONNECT;
    }
    access.require(needed, exchange);
  }

  /** Passes a request of the given length to the method. The next one waits for the result. */
  CompletionStage<Void> start(Q request, int length, Requirement needed) {
    timeout.begin(needed != Requirement.NONE && !needed.isReadOnly());
    if (RequestLog.isOn()
        && exchange.caller().isAuthenticated()
        && !RequestSummary.isHeartbeat(request)) {
      logRequest(RequestSummary.of(request));
    }
    resources.traffic().rpcBytesReceived().inc(length);
    if (method.isStream()) {
      access.recordUse(exchange);
    }
    return handler.accept(request);
  }

  void endOfRequests() {
    if (!method.takesManyRequests()) {
      throw new EtcdError(EtcdError.Code.INTERNAL, "grpc: the request is missing");
    }
    handler.end();
  }

  @Override
  public void conditionFailed() {
    hasConditionFailed = true;
  }

  private void logRequest(String request) {
    String node = resources.node().name();
    String client = RequestLog.client(exchange.sender(), "etcd's API", principal());
    RequestLog.received(node, request, client);
    logAnswer = answer -> RequestLog.answered(node, request, answer, System.nanoTime() - startedAt);
  }

  @Override
  public Principal principal() {
    return exchange.caller().principal();
  }

  @Override
  public String client() {
    return exchange.client();
  }

  @Override
  public Duration timeout() {
    return timeout.current();
  }

  @Override
  public void continueWithoutQuorum() {
    timeout.exempt();
  }

  @Override
  public void allowPause(Duration time) {
    response.allowPause(time);
  }

  @Override
  public boolean isStalledFor(Duration time) {
    return response.isStalledFor(time);
  }

  // Responses

  @Override
  public CompletionStage<Void> send(A answer, MemoryBudget.@Nullable Reservation memory) {
    return send(format.write(answer, method.isStream()), memory);
  }

  private CompletionStage<Void> send(byte[] bytes, MemoryBudget.@Nullable Reservation memory) {
    if (!isClosed()) {
      resources.traffic().rpcBytesSent().inc(bytes.length);
    }
    return response.send(bytes, memory);
  }

  @Override
  public CompletionStage<Void> sendEach(CommonFields<A> common, List<A> own) {
    return encoding() == Encoding.GRPC
        ? send(common.encodedWithEach(own), null)
        : RpcResponder.super.sendEach(common, own);
  }

  @Override
  public Encoding encoding() {
    return format.encoding(method.isStream());
  }

  /** One slice is read while the previous one is written. */
  @Override
  public SliceSink<byte[]> sink(boolean areMessages) {
    return new SliceSink<>() {
      private CompletionStage<Void> previous = CallHandler.DONE;

      @Override
      public CompletionStage<Void> accept(
          byte[] slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
        if (!isClosed()) {
          state = areMessages || isLast ? State.OPEN : State.IN_MESSAGE;
        }
        if (memory != null) {
          memory.resize(slice.length);
        }
        CompletionStage<Void> ready = previous;
        previous = send(slice, memory);
        if (!isLast) {
          return ready;
        }
        if (areMessages || !method.isStream()) {
          end();
        }
        return method.isStream() ? previous : CallHandler.DONE;
      }

      @Override
      public boolean isClosed() {
        return RpcCall.this.isClosed();
      }

      @Override
      public String client() {
        return exchange.client();
      }

      @Override
      public boolean isStalledFor(Duration time) {
        return response.isStalledFor(time);
      }
    };
  }

  /** No response that is newer than a revocation may be sent. */
  @Override
  public void beforeWrite() {
    if (method.isStream() && !isClosed() && hasLostPermission()) {
      fail(EtcdError.RECONNECT);
    }
  }

  private boolean hasLostPermission() {
    return handler.isOpenEnded() && !exchange.caller().mayContinue(method.least());
  }

  @Override
  public void written() {
    if (method.takesManyRequests()) {
      requests.read();
    }
  }

  @Override
  public EtcdError refused(EtcdError error) {
    return access.reported(error, exchange);
  }

  // The end

  @Override
  public void end(A last, MemoryBudget.@Nullable Reservation memory) {
    send(last, memory);
    end();
  }

  @Override
  public void end() {
    if (!isClosed()) {
      status = ClientTraffic.OK;
      format.end(response);
      ended();
    }
  }

  @Override
  public void fail(Throwable failure) {
    if (isClosed()) {
      return;
    }
    if (state == State.IN_MESSAGE) {
      exchange.abort(); // A status in the middle of a message could pass for a complete response.
      return;
    }
    if (Causes.unwrap(failure) == EtcdError.RECONNECT) {
      response.dropQueued();
    }
    EtcdError error = access.reported(EtcdError.of(failure), exchange);
    end(method.isStream() && error == EtcdError.TOO_MANY_REQUESTS ? EtcdError.OVERLOADED : error);
  }

  /** Fails the call once the requests that it has already started have been answered. */
  void failAfterAnswers(Throwable failure) {
    handler.background().whenComplete((_, _) -> fail(failure));
  }

  private void end(EtcdError error) {
    status = error.code().number();
    format.fail(response, error);
    ended();
  }

  @Override
  public boolean isOpenEnded() {
    return method.kind() != Method.Kind.UNARY;
  }

  @Override
  public void tick() {
    if (isClosed()) {
      return;
    }
    leaderlessTicks = method.isStream() && lacksLeader() ? leaderlessTicks + 1 : 0;
    if (hasLostPermission()) {
      fail(EtcdError.RECONNECT);
    } else if (leaderlessTicks >= LEADERLESS_TICKS || isAbandoned()) {
      fail(EtcdError.NO_LEADER); // Pending writes may still be applied.
    } else if (!handler.isOpenEnded() && !response.hasBegun() && timeout.isOverdue()) {
      fail(EtcdError.TIMED_OUT);
    } else {
      stall().ifPresent(this::fail);
    }
  }

  /**
   * Returns the error for a call that waits for changes which the replica does not get. etcd's Go
   * client passes "no leader" to the application, and resumes a watch by itself after other errors.
   */
  private Optional<EtcdError> stall() {
    return (handler.awaitsChanges() ? resources.store().whyStalled() : Optional.<String>empty())
        .map(
            why ->
                requiresLeader()
                    ? EtcdError.NO_LEADER
                    : EtcdError.of(EtcdError.Code.UNAVAILABLE, why));
  }

  /**
   * Whether this is a stream that will get no more data, so that its client should go elsewhere.
   */
  private boolean isAbandoned() {
    return handler.isOpenEnded() && resources.store().whyNotServing().isPresent();
  }

  /** Whether this node has no leader, and the client asked for the call to fail in that case. */
  private boolean lacksLeader() {
    return requiresLeader() && !resources.node().hearsLeader();
  }

  private boolean requiresLeader() {
    return "true".equals(Metadata.REQUIRES_LEADER.of(exchange));
  }

  /** Unary calls in progress are allowed to complete. */
  @Override
  public void stop() {
    if (method.isStream()) {
      fail(EtcdError.STOPPED);
    }
  }

  @Override
  public boolean isClosed() {
    return state == State.CLOSED;
  }

  @Override
  public void onClose(Runnable task) {
    onClose = task;
    if (isClosed()) {
      task.run();
    }
  }

  /** Marks the call as ended, so that nothing more is read or queued. */
  @Override
  public void ended() {
    if (isClosed()) {
      return;
    }
    state = State.CLOSED;
    exchange.removeHandler();
    requests.close();
    handler.close();
    onClose.run();
    CompletableFuture<?> background = handler.background().toCompletableFuture();
    if (!background.isDone()) {
      exchange.scope().work(() -> background, (done, failure) -> {});
    }
    exchange.scope().close();
    if (logAnswer != null) {
      String result = hasConditionFailed ? "condition failed" : "ok";
      logAnswer.accept(status == ClientTraffic.OK ? result : "gRPC status " + status);
    }
    method.count(status, System.nanoTime() - startedAt, resources.traffic());
  }
}
