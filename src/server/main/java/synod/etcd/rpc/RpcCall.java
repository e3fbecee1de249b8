package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.model.internal.Principal;
import synod.server.Caller;
import synod.server.MemoryBudget;
import synod.server.Receiver;
import synod.server.RequestMemory;
import synod.server.Requirement;

/**
 * A single RPC call from a client. The caller is authenticated from the headers, before any of the
 * body is buffered. Requests are read one at a time, and responses are sent only as fast as the
 * client reads them. The memory for requests and responses counts against the node's limits.
 * Confined to the event loop.
 */
final class RpcCall<Q extends Message, A extends Message> implements Answers<A> {

  /** Maximum number of bytes that are read and discarded after a request has been rejected. */
  private static final int MAX_DISCARDED_BYTES = 8 << 20;

  /** Maximum number of unparsed bytes for an unauthenticated caller; enough for a login. */
  static final int MAX_UNAUTHENTICATED_BYTES = 4 << 10;

  /** A stream stops reading requests while its unsent responses exceed this size. */
  private static final int MAX_BACKLOG_BYTES = 16 << 10;

  private final OpenCalls calls;
  private final HttpServerRequest wire;
  private final Clients.OpenStream stream;

  private final String client;
  private final Format format;
  private final Method<Q, A> method;
  private final Duration timeout;
  private final Requests<Q> requests;

  private final CallMemory.Input arrived;
  private final CallMemory memory;
  private boolean hasAllArrived;
  private boolean hasEndedRequests;
  private boolean isFirst = true;

  /** The caller, identified from the headers and checked repeatedly while the call lasts. */
  private Caller caller;

  private boolean isReading;

  /** Whether the service is still processing a request. */
  private boolean isBusy;

  /** Bytes that stay reserved until the service has finished, even if the client disconnects. */
  private long working;

  private int discarded;

  private final ResponseQueue answers;
  private boolean isOver;

  RpcCall(
      OpenCalls calls,
      HttpServerRequest wire,
      Clients.OpenStream stream,
      Format format,
      Method<Q, A> method,
      Duration timeout) {
    this.calls = calls;
    this.wire = wire;
    this.stream = stream;
    this.format = format;
    this.method = method;
    this.timeout = timeout;
    HttpServerResponse response = wire.response();
    answers = new ResponseQueue(calls, this, response, format, method);
    client = wire.remoteAddress().hostAddress();
    memory = new CallMemory(calls, this, wire, calls.memory(stream));
    arrived = memory.input();
    requests = method.service().apply(this);
    response.exceptionHandler(failure -> over());
    response.closeHandler(closed -> over());
    wire.exceptionHandler(failure -> over());
    wire.handler(this::receive);
    wire.endHandler(
        end -> {
          hasAllArrived = true;
          read();
        });
  }

  /** Authenticates the caller, and fails the call if the caller may not use the method. */
  void begin() {
    stream.setRepeatable(true);
    try {
      caller = calls.access().caller(wire, format instanceof GrpcFormat);
      calls.access().require(method.least(), caller, wire);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  // Requests

  /**
   * Receives request bytes. The stream is never paused, because Vert.x would then buffer its frames
   * outside the memory limits.
   */
  private void receive(Buffer bytes) {
    calls.resources().traffic().rpcBytesReceived().addAndGet(bytes.length());
    if (isOver || !(isFirst || method.isStream())) {
      discarded += bytes.length();
      if (discarded > MAX_DISCARDED_BYTES) {
        stream.abort();
      }
    } else if (!stream.isKnown() && arrived.length() + bytes.length() > MAX_UNAUTHENTICATED_BYTES) {
      fail(EtcdError.TOO_LARGE);
    } else {
      if (!isBusy && unsent() == 0) {
        answers.markProgress();
      }
      try {
        arrived.append(bytes);
        read();
        if (stream.isKnown() && isFirst && !isOver && !method.isStream()) {
          int length = format.announced(arrived.view(), wire);
          memory.reserveIfLarge(length, method.example(), answers::markProgress);
        }
      } catch (EtcdError noRoom) {
        fail(noRoom);
      }
    }
  }

  RequestMemory pool() {
    return memory.pool();
  }

  private void read() {
    if (isReading) {
      return;
    }
    isReading = true;
    try {
      while (!isOver
          && !isBusy
          && (isFirst || method.isStream())
          && unsent() <= MAX_BACKLOG_BYTES) {
        Buffer bytes = arrived.view();
        int length = format.nextRequest(bytes, hasAllArrived, isFirst);
        if (length == Format.NONE) {
          if (hasAllArrived && !hasEndedRequests) {
            hasEndedRequests = true;
            endOfRequests();
          }
          return;
        }
        Q request = format.read(bytes, length, method.example());
        arrived.skip(method.isStream() ? length : arrived.length());
        isFirst = false;
        memory.stopWaiting();
        take(request);
      }
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      isReading = false;
    }
  }

  private void endOfRequests() {
    if (!method.isStream()) {
      throw new EtcdError(EtcdError.Code.INTERNAL, "grpc: the request is missing");
    }
    requests.end();
  }

  private void take(Q request) {
    if (requests.isLasting() && !caller.mayContinue(method.least())) {
      throw EtcdError.RECONNECT;
    }
    Requirement needed = method.needed().apply(request);
    calls.access().require(needed, caller, wire);
    stream.setRepeatable(method.isStream() || needed.isReadOnly());
    // Count at least one byte, so that even an empty request is refused when cancelled calls have
    // used up the memory.
    long retained = Math.max(1, ParseBudget.retainedBy(request));
    memory.hold(retained);
    working = retained;
    isBusy = true;
    CompletionStage<?> done;
    try {
      done = requests.take(request);
    } catch (RuntimeException e) {
      done = CompletableFuture.failedFuture(e);
    }
    done.whenComplete((nothing, failure) -> calls.execute(() -> taken(failure)));
  }

  private void taken(Throwable failure) {
    isBusy = false;
    memory.hold(-working);
    memory.endReservation();
    if (failure != null && !isOver) {
      fail(failure);
    } else if (method.isStream()) {
      read();
    }
  }

  // Responses

  @Override
  public Principal principal() {
    return caller.principal();
  }

  @Override
  public String client() {
    return client;
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public boolean isOver() {
    return isOver;
  }

  @Override
  public CompletionStage<Void> send(A answer, MemoryBudget.Reservation memory) {
    return answers.add(format.write(answer, method.isStream()), memory);
  }

  @Override
  public CompletionStage<Void> sendEach(CommonFields<A> common, List<A> own) {
    return encoding() == Encoding.GRPC
        ? answers.add(common.encodedWithEach(own), null)
        : Answers.super.sendEach(common, own);
  }

  @Override
  public Encoding encoding() {
    return format.encoding(method.isStream());
  }

  @Override
  public Receiver<byte[]> receiver(boolean areMessages) {
    return answers.receiver(areMessages);
  }

  @Override
  public void end(A last, MemoryBudget.Reservation memory) {
    answers.markComplete();
    send(last, memory);
  }

  @Override
  public void end() {
    answers.markComplete();
    answers.push();
  }

  @Override
  public void fail(Throwable failure) {
    if (answers.isInMessage()) {
      giveUp();
    }
    if (failure != EtcdError.RECONNECT) {
      answers.push(); // Earlier responses may still be waiting for a deferred write.
    }
    answers.finishMessage(); // Do not send the status in the middle of a message.
    if (!isOver) {
      EtcdError error = calls.access().reported(EtcdError.of(failure), caller, wire);
      boolean isResumable = method.isStream() && error == EtcdError.TOO_MANY_REQUESTS;
      answers.fail(isResumable ? EtcdError.OVERLOADED : error);
      over();
    }
  }

  @Override
  public void refused(EtcdError error) {
    calls.access().reported(error, caller, wire);
  }

  /**
   * Ends a long-lived call whose caller is no longer authorized, and drops its queued responses.
   */
  void checkCaller() {
    if (requests.isLasting() && !caller.mayContinue(method.least())) {
      fail(EtcdError.RECONNECT);
    }
  }

  /** Aborts the call, which frees the memory of the responses that its client has not read. */
  void giveUp() {
    if (!isOver || answers.isWriting()) {
      over();
      answers.forgetUnsent();
      stream.abort();
    }
  }

  /** Whether the call has held unparsed bytes without progress for the given time. */
  boolean hasStaleInput(Duration time) {
    return arrived.length() > 0
        && !memory.isWaiting()
        && System.nanoTime() - progressAt() > time.toNanos();
  }

  /**
   * Whether the client has stalled in a request or response for the given time. A streaming client
   * may stop reading indefinitely; its call is aborted only when other calls need the memory.
   */
  boolean isStalled(Duration time) {
    boolean isUnread = answers.isUnread();
    boolean isHalfDone =
        method.isStream()
            ? !isBusy && !isUnread && arrived.length() > 0
            : isUnread || (isFirst && !isOver);
    return isHalfDone && System.nanoTime() - progressAt() > time.toNanos();
  }

  /**
   * Ends a streaming call if its client asked for it to fail when there is no leader. Pending
   * writes may still be applied.
   */
  void endWithoutLeader() {
    if (method.isStream() && OpenCalls.needsLeader(wire)) {
      fail(EtcdError.NO_LEADER);
    }
  }

  /** Ends a streaming call, which would otherwise stay open indefinitely. */
  void stopStream() {
    if (method.isStream()) {
      fail(EtcdError.STOPPED);
    }
  }

  /** Size of the small responses that have not been written yet. */
  long unsent() {
    return answers.unsent();
  }

  long progressAt() {
    return answers.progressAt();
  }

  /** Marks the call as ended, so that nothing more is read or sent. */
  void over() {
    if (isOver) {
      return;
    }
    isOver = true;
    memory.stopWaiting();
    arrived.skip(arrived.length());
    if (!isBusy) {
      memory.endReservation();
    }
    if (isBusy && !answers.isComplete()) {
      // The service still references this call, so keep counting its memory. Otherwise, cancelled
      // calls could accumulate without limit.
      working += stream.bytes();
      memory.count(stream.bytes());
    }

    requests.close();
    CompletableFuture<?> background = requests.background().toCompletableFuture();
    if (!background.isDone()) {
      memory.count(stream.bytes());
      background.whenComplete((done, failure) -> calls.execute(() -> memory.hold(-stream.bytes())));
    }
    answers.close();
    forget();
  }

  /** Called when a write has completed. A stream may then read more requests. */
  void written() {
    forget();
    if (method.isStream()) {
      read();
    }
  }

  private void forget() {
    if (isOver && !answers.isWriting()) {
      calls.remove(this);
    }
  }
}
