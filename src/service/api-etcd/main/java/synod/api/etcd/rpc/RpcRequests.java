package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.log.RequestLog;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.net.Exchange;
import synod.net.RequestBody;
import synod.net.RequestPipeline;

/**
 * Cuts the body of a call into requests, and passes them to the call one at a time. Confined to the
 * event loop.
 */
final class RpcRequests<Q extends Message> extends RequestPipeline<Q>
    implements RequestBody.Reader {
  /** A stream stops reading requests while its unsent responses exceed this size. */
  private static final int MAX_BACKLOG_BYTES = 16 << 10;

  /** The client of a stream is paused while its waiting requests exceed this size. */
  private static final int MAX_WAITING_BYTES = 256 << 10;

  private static final EtcdError SECOND_REQUEST =
      new EtcdError(EtcdError.Code.INTERNAL, "grpc: this method takes only one request");

  private enum State {
    AWAITING,
    /** A request is being parsed or executed, or waits for memory. */
    BUSY,
    /** The client has sent its last request, or the call has ended. */
    DONE
  }

  private final RpcCall<Q, ?> call;
  private final Exchange exchange;
  private final RequestBody body;
  private final Format format;
  private final Method<Q, ?> method;
  private final Runnable resume = this::read;

  private State state = State.AWAITING;

  /** The length of the current request, which stays in the body until it is executed. */
  private int length;

  /** The declared length of the only request of an authenticated call, once it is known. */
  private int announced = Format.NONE;

  /** The permission that the current request needs. */
  private Requirement needed;

  /** Prevents recursion when a request is executed at once. */
  private boolean isReading;

  RpcRequests(
      SharedResources resources,
      RpcCall<Q, ?> call,
      Exchange exchange,
      Format format,
      Method<Q, ?> method) {
    super(exchange, resources.parsers(), () -> EtcdError.TOO_MANY_REQUESTS);
    this.call = call;
    this.exchange = exchange;
    this.format = format;
    this.method = method;
    body = exchange.body();
    needed = method.least();
  }

  // From the body to a request

  @Override
  public void arrived() {
    read();
  }

  /** Takes the requests that have arrived, for as long as each is executed at once. */
  void read() {
    if (isReading) {
      return;
    }
    isReading = true;
    try {
      while (isReady()) {
        int separator = format.separator(body.view());
        if (separator > 0) {
          body.skip(separator);
        }
        ByteBuffer bytes = body.view();
        if (!findNext(bytes)) {
          return;
        } else if (method.takesManyRequests() && !exchange.mayStep(resume)) {
          break;
        }
        state = State.BUSY;
        accept(format.parsedBytes(bytes, length));
      }
      if (method.takesManyRequests() && body.length() > MAX_WAITING_BYTES) {
        body.setPaused(true);
      }
    } catch (RuntimeException e) {
      refuse(e);
    } finally {
      isReading = false;
    }
  }

  private boolean isReady() {
    return state == State.AWAITING && exchange.response().unsent() <= MAX_BACKLOG_BYTES;
  }

  /** Returns whether a whole request has arrived, and if so sets its length. */
  private boolean findNext(ByteBuffer bytes) {
    length = format.nextRequest(bytes, body.isComplete());
    if (announced == Format.NONE && exchange.isKnown() && !method.takesManyRequests()) {
      announced = length == Format.NONE ? format.announced(bytes, exchange) : length;
      requireTimely(announced);
    }
    if (length != Format.NONE) {
      return true;
    }
    body.expect(announced);
    body.setPaused(false);
    if (body.isComplete()) {
      close();
      call.endOfRequests();
    }
    return false;
  }

  /** A stream may be idle between its requests. */
  @Override
  public boolean needsMore() {
    return isReady() && (!method.takesManyRequests() || body.length() > 0);
  }

  @Override
  public void failed(RequestBody.Failure failure) {
    switch (failure) {
      case TOO_LARGE -> call.fail(EtcdError.TOO_LARGE);
      case NO_MEMORY -> call.fail(EtcdError.TOO_MANY_REQUESTS);
      case STALLED -> exchange.abort();
      case BROKEN ->
          call.fail(
              new EtcdError(
                  EtcdError.Code.INVALID_ARGUMENT, "the body is malformed or was cut off"));
    }
  }

  /** Reads no further request. */
  void close() {
    state = State.DONE;
    body.discard();
  }

  // From a request to its execution

  @Override
  protected Supplier<Q> parser() {
    ByteBuffer bytes = body.view();
    return () -> {
      try {
        return format.read(bytes, length, method.example());
      } catch (EtcdError e) {
        RequestLog.malformed(exchange.sender(), "an error of etcd's API");
        throw e;
      }
    };
  }

  /** A call that waits for other clients holds its memory in another pool. */
  @Override
  protected long check(Q request) {
    needed = method.needed().apply(request);
    call.authorize(needed);
    return method.kind() == Method.Kind.WAITING ? 0 : ParseBudget.retainedBy(request);
  }

  @Override
  protected void execute(Q request) {
    if (method.kind() == Method.Kind.WAITING
        && !exchange.scope().holdOpen(ParseBudget.retainedBy(request))) {
      throw EtcdError.TOO_MANY_REQUESTS;
    }
    if (method.takesManyRequests()) {
      body.skip(length);
    } else {
      refuseFurtherRequests();
    }
    exchange.setRetryable(method.isStream() || needed.isReadOnly());
    exchange
        .scope()
        .work(() -> call.start(request, length, needed), (nothing, failure) -> next(failure));
  }

  /** A gRPC request starts before its body ends, so a second one may also arrive later. */
  private void refuseFurtherRequests() {
    if (body.length() > length) {
      throw SECOND_REQUEST;
    }
    body.expectEnd(() -> call.fail(SECOND_REQUEST));
  }

  private void next(@Nullable Throwable failure) {
    executed();
    if (failure != null) {
      call.fail(failure);
    } else if (method.takesManyRequests() && state == State.BUSY) {
      state = State.AWAITING;
      read();
    }
  }

  @Override
  protected void refuse(Throwable reason) {
    close();
    call.failAfterAnswers(reason);
  }
}
