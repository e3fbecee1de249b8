package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.concurrent.Causes;
import synod.model.Principal;
import synod.node.service.NotPermittedException;
import synod.server.Caller;
import synod.server.MemoryBudget;
import synod.server.RequestMemory;
import synod.server.Requirement;

/**
 * One call of a client. The caller is authenticated from the headers, before any of the body is
 * buffered. Requests are read one at a time, and responses are sent only as fast as the client
 * reads them. The memory for both counts against the node's limits. Confined to the event loop.
 */
final class RpcCall<Q extends Message, A extends Message> implements Answers<A> {
  private static final Logger LOG = LoggerFactory.getLogger(RpcCall.class);

  /** Maximum number of bytes passed to the connection in one write. */
  private static final int PART_BYTES = 16 << 10;

  /** Maximum number of bytes that are read and discarded after a request has been rejected. */
  private static final int MAX_DISCARDED_BYTES = 8 << 20;

  /** Maximum number of unparsed bytes for an unauthenticated caller; enough for a login. */
  private static final int MAX_UNAUTHENTICATED_BYTES = 4 << 10;

  /** A stream stops reading requests while its unsent responses exceed this size. */
  private static final int MAX_BACKLOG_BYTES = 16 << 10;

  /** Heap size of a queued response, excluding its bytes. */
  private static final int ANSWER_OVERHEAD_BYTES = 200;

  private final OpenCalls calls;
  private final HttpServerRequest wire;
  private final Clients.OpenStream stream;
  private final HttpServerResponse response;
  private final String client;
  private final Format format;
  private final Method<Q, A> method;
  private final Duration timeout;
  private final Requests<Q> requests;

  private final RequestBuffer arrived = new RequestBuffer(this::hold);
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

  private final Deque<Outgoing> answers = new ArrayDeque<>();

  /** Whether a push of the queued responses is already scheduled. */
  private boolean isPushing;

  private boolean hasBegun;
  private boolean isLastAnswered;
  private boolean isOver;

  /** When the client last sent or received data. */
  private long progressAt = System.nanoTime();

  /** Size of the unwritten responses that have no reserved memory. */
  private long unsent;

  /** Writes that were passed to the connection and have not completed. */
  private int writing;

  /** A response that is queued for the connection. */
  private final class Outgoing {
    private final MemoryBudget.Reservation memory;
    private final CompletableFuture<Void> taken = new CompletableFuture<>();

    /** Null while the response is being encoded. */
    private byte[] bytes;

    private int passed;

    Outgoing(MemoryBudget.Reservation memory) {
      this.memory = memory;
    }

    /** The bytes that count as unsent. */
    private int counted;

    private void release() {
      if (memory != null) {
        memory.release();
      }
      countUnsent(-Math.min(counted, unsent));
      taken.complete(null);
    }
  }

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
    response = wire.response();
    client = wire.remoteAddress().hostAddress();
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

  /** Authenticates the caller, and fails the call if no request of its method is allowed. */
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

  /** The stream is never paused, because Vert.x would then buffer its frames without accounting. */
  private void receive(Buffer bytes) {
    if (isOver || !(isFirst || method.isStream())) {
      discarded += bytes.length();
      if (discarded > MAX_DISCARDED_BYTES) {
        stream.abort();
      }
    } else if (!stream.isKnown() && arrived.length() + bytes.length() > MAX_UNAUTHENTICATED_BYTES) {
      fail(EtcdError.TOO_LARGE);
    } else {
      if (!isBusy && unsent == 0) {
        progressAt = System.nanoTime();
      }
      try {
        arrived.append(bytes);
        read();
      } catch (EtcdError noRoom) {
        fail(noRoom);
      }
    }
  }

  RequestMemory memory() {
    return calls.memory(stream);
  }

  /** Reserves request memory, or releases it if negative. Throws if no memory is available. */
  private void hold(long bytes) {
    if (bytes <= 0) {
      memory().count(client, bytes);
    } else if (!calls.hold(this, bytes)) {
      throw EtcdError.TOO_MANY_REQUESTS;
    }
  }

  private void read() {
    if (isReading) {
      return;
    }
    isReading = true;
    try {
      while (!isOver && !isBusy && (isFirst || method.isStream()) && unsent <= MAX_BACKLOG_BYTES) {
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
    // Even an empty request must be refused while cancelled calls have used up the memory.
    long retained = Math.max(1, ParseBudget.retainedBy(request));
    hold(retained);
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
    hold(-working);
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
    if (memory == null || method.isStream()) {
      return add(format.write(answer, method.isStream()), memory).taken;
    }
    Outgoing next = add(null, memory);
    // Large responses are slow to encode, so do that off the event loop.
    calls
        .elsewhere(() -> format.write(answer, false))
        .whenComplete((bytes, failure) -> calls.execute(() -> encoded(next, bytes, failure)));
    return next.taken;
  }

  @Override
  public CompletionStage<Void> sendEach(CommonFields<A> common, List<A> own) {
    return takesParts()
        ? sendPart(common.encodedWithEach(own), null)
        : Answers.super.sendEach(common, own);
  }

  @Override
  public boolean takesParts() {
    return format instanceof GrpcFormat;
  }

  @Override
  public void beginParts(long length) {
    sendPart(GrpcFormat.prefix(length), null);
  }

  @Override
  public CompletionStage<Void> sendPart(byte[] part, MemoryBudget.Reservation memory) {
    if (memory != null) {
      memory.resize(part.length);
    }
    return add(part, memory).taken;
  }

  /** Queues a response, whose bytes are null if it is still being encoded. */
  private Outgoing add(byte[] bytes, MemoryBudget.Reservation memory) {
    Outgoing next = new Outgoing(memory);
    if (isOver) {
      next.release();
      return next;
    }
    if (answers.isEmpty() && writing == 0) {
      progressAt = System.nanoTime(); // The client had nothing to read until now.
    }
    next.bytes = bytes;
    answers.add(next);
    if (memory != null) {
      memory.evictBy(this::giveUp, this::progressAt);
    } else {
      next.counted = ANSWER_OVERHEAD_BYTES + bytes.length;
      countUnsent(next.counted);
    }
    pushSoon();
    return next;
  }

  private void countUnsent(long bytes) {
    unsent += bytes;
    calls.addUnsent(bytes);
  }

  private void encoded(Outgoing answer, byte[] bytes, Throwable failure) {
    if (failure != null) {
      fail(failure);
    } else {
      answer.bytes = bytes;
      progressAt = System.nanoTime();
      push();
    }
  }

  @Override
  public void end(A last, MemoryBudget.Reservation memory) {
    isLastAnswered = true;
    send(last, memory);
  }

  @Override
  public void end() {
    isLastAnswered = true;
    push();
  }

  /** Defers a stream's push, so that responses produced together are written together. */
  private void pushSoon() {
    if (!method.isStream()) {
      push();
    } else if (!isPushing) {
      isPushing = true;
      calls
          .resources()
          .loop()
          .next(
              () -> {
                isPushing = false;
                checkCaller();
                push();
              });
    }
  }

  /** Writes responses until the connection's buffer is full, and resumes when it has drained. */
  private void push() {
    calls.limitUnsent();
    while (!isOver) {
      Outgoing next = answers.peek();
      if (next == null) {
        if (isLastAnswered) {
          format.end(response);
          response.end();
          over();
        }
        return;
      }
      if (next.bytes == null) {
        return;
      }
      if (response.writeQueueFull()) {
        response.drainHandler(
            ready -> {
              response.drainHandler(null);
              push();
            });
        return;
      }
      pass();
    }
  }

  /**
   * Writes part of a large response, or several small responses together, because a write costs
   * more than building a small response.
   */
  private void pass() {
    if (!hasBegun) {
      hasBegun = true;
      format.begin(response, method.isStream(), answers.peek().bytes.length);
    }
    // Some JSON clients treat each chunk of a stream as one message.
    int room = takesParts() || !method.isStream() ? PART_BYTES : answers.peek().bytes.length;
    List<ByteBuf> parts = new ArrayList<>();
    List<Outgoing> whole = new ArrayList<>();
    while (room > 0 && !answers.isEmpty() && answers.peek().bytes != null) {
      Outgoing next = answers.peek();
      if (!parts.isEmpty() && next.bytes.length > room) {
        break;
      }
      int length = Math.min(room, next.bytes.length - next.passed);
      // Netty copies the bytes out of the heap anyway, and many calls may share them.
      parts.add(Unpooled.wrappedBuffer(next.bytes, next.passed, length));
      room -= length;
      next.passed += length;
      if (next.passed == next.bytes.length) {
        whole.add(answers.remove());
      }
    }
    Buffer bytes = BufferInternal.buffer(Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new)));
    boolean isEnd = isLastAnswered && answers.isEmpty();
    if (isEnd) {
      format.end(response);
    }
    writing++;
    Future<Void> written = isEnd ? response.end(bytes) : response.write(bytes);
    if (isEnd) {
      over();
    }
    written.onComplete(done -> written(whole));
  }

  private void written(List<Outgoing> whole) {
    writing--;
    progressAt = System.nanoTime();
    whole.forEach(Outgoing::release);
    forget();
    if (method.isStream()) {
      read();
    }
  }

  @Override
  public void fail(Throwable failure) {
    if (failure != EtcdError.RECONNECT) {
      push(); // Earlier responses may still be waiting for a deferred push.
    }
    Outgoing begun = answers.peek();
    while (!isOver && begun != null && begun.passed > 0 && begun == answers.peek()) {
      pass(); // The status must not truncate a message.
    }
    if (!isOver) {
      EtcdError error = calls.access().reported(error(failure), caller, wire);
      boolean isResumable = method.isStream() && error == EtcdError.TOO_MANY_REQUESTS;
      format.fail(response, hasBegun, isResumable ? EtcdError.OVERLOADED : error);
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

  /** Unwraps a failure and converts it to the error that the client receives. */
  static EtcdError error(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof EtcdError error) {
      return error;
    }
    if (cause instanceof NotPermittedException error) {
      return EtcdError.of(error.verdict());
    }
    LOG.error(
        "an etcd API call failed: its client gets INTERNAL, and a write may or may not be applied",
        cause);
    return EtcdError.of(
        EtcdError.Code.INTERNAL, "this request has failed; the node's log says why");
  }

  /** Aborts the call, which frees the memory of the responses that its client has not read. */
  void giveUp() {
    if (!isOver || writing > 0) {
      over();
      countUnsent(-unsent); // The writes in flight may fail only later.
      stream.abort();
    }
  }

  /** Whether the call has held unparsed bytes for this long without progress. */
  boolean hasStaleInput(Duration time) {
    return arrived.length() > 0 && System.nanoTime() - progressAt > time.toNanos();
  }

  /**
   * Whether the client has stalled in mid-request or mid-response for this long. The client of a
   * stream may stop reading indefinitely: its call is aborted only when other clients need the
   * memory.
   */
  boolean isStalled(Duration time) {
    boolean isUnread = writing > 0 || !answers.isEmpty();
    boolean isHalfDone =
        method.isStream()
            ? !isBusy && !isUnread && arrived.length() > 0
            : isUnread || (isFirst && !isOver);
    return isHalfDone && System.nanoTime() - progressAt > time.toNanos();
  }

  /** Ends a stream if its client requires a leader. Pending writes may still be applied. */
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
    return unsent;
  }

  long progressAt() {
    return progressAt;
  }

  /** Marks the call as ended, so that nothing more is read or sent. */
  private void over() {
    if (isOver) {
      return;
    }
    isOver = true;
    arrived.skip(arrived.length());
    if (isBusy && !isLastAnswered) {
      // The service still references this call. Count its memory, or cancelled calls could pile up
      // without limit.
      working += stream.bytes();
      memory().count(client, stream.bytes());
    }
    List<Outgoing> dropped = List.copyOf(answers);
    answers.clear();
    requests.close();
    CompletableFuture<?> background = requests.background().toCompletableFuture();
    if (!background.isDone()) {
      memory().count(client, stream.bytes());
      background.whenComplete((done, failure) -> calls.execute(() -> hold(-stream.bytes())));
    }
    dropped.forEach(Outgoing::release);
    forget();
  }

  private void forget() {
    if (isOver && writing == 0) {
      calls.remove(this);
    }
  }
}
