package synod.etcd;

import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.http.Callers;
import synod.http.MemoryBudget;
import synod.kv.Principal;
import synod.node.NotPermittedException;
import synod.node.Permission;

/**
 * One call of a client. Its requests are read one at a time, and its answers are sent as fast as
 * the client takes them. Belongs to the event loop.
 */
final class Exchange<Q extends Message, A extends Message> implements Answers<A> {
  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  /** Limit on the bytes that are passed to the connection at a time. */
  private static final int PART_BYTES = 16 << 10;

  /** Limit on the bytes that are read and discarded behind a request that was refused. */
  private static final int MAX_DISCARDED_BYTES = 8 << 20;

  /** HTTP/2's code for a call that the server gives up. */
  private static final long CANCEL = 8;

  private final OpenCalls calls;
  private final HttpServerRequest wire;
  private final HttpServerResponse response;
  private final String client;
  private final Format format;
  private final Method<Q, A> method;
  private final Duration timeout;
  private final Requests<Q> requests;

  /** The bytes that have arrived behind the requests that were read. */
  private Buffer arrived = Buffer.buffer();

  private boolean hasAllArrived;
  private boolean isFirst = true;

  /** Known from the first request on, and as long as the call goes on: no token ends it. */
  private Callers.Caller caller;

  private boolean isReading;

  /** Whether the service is still at work on a request. */
  private boolean isBusy;

  /** The bytes of requests that count as held. */
  private int held;

  private int discarded;

  private final Deque<Outgoing> answers = new ArrayDeque<>();

  /** Whether they will be passed to the connection soon. */
  private boolean isPushing;

  private boolean hasBegun;
  private boolean isLastAnswered;
  private boolean isOver;

  /** When the client last sent or took something. */
  private long progressAt = System.nanoTime();

  /** Bytes of small answers that were passed to the connection, and that it hasn't taken yet. */
  private long unsent;

  /** An answer that waits for the connection. */
  private static final class Outgoing {
    private final MemoryBudget.Reservation memory;
    private final CompletableFuture<Void> taken = new CompletableFuture<>();

    /** Null while it is being encoded. */
    private byte[] bytes;

    private int passed;

    Outgoing(MemoryBudget.Reservation memory) {
      this.memory = memory;
    }

    private void release() {
      if (memory != null) {
        memory.release();
      }
      taken.complete(null);
    }
  }

  Exchange(
      OpenCalls calls,
      HttpServerRequest wire,
      Format format,
      Method<Q, A> method,
      Duration timeout) {
    this.calls = calls;
    this.wire = wire;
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

  // Requests

  private void receive(Buffer bytes) {
    if (isOver) {
      discarded += bytes.length();
      if (discarded > MAX_DISCARDED_BYTES) {
        wire.connection().close();
      }
    } else if (calls.resources().requests().hold(client, bytes.length())) {
      held += bytes.length();
      progressAt = System.nanoTime();
      arrived.appendBuffer(bytes);
      read();
    } else {
      fail(Refusal.TOO_MANY_REQUESTS);
    }
  }

  private void read() {
    if (isReading) {
      return;
    }
    isReading = true;
    try {
      while (!isOver && !isBusy && (isFirst || method.isStream())) {
        int length = format.nextRequest(arrived, hasAllArrived, isFirst);
        if (length == Format.NONE) {
          if (hasAllArrived) {
            endOfRequests();
          }
          return;
        }
        Q request = format.read(arrived, length, method.example());
        arrived =
            length == arrived.length()
                ? Buffer.buffer()
                : arrived.getBuffer(length, arrived.length());
        isFirst = false;
        take(request, length);
      }
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      isReading = false;
    }
  }

  private void endOfRequests() {
    if (!method.isStream()) {
      throw new Refusal(Refusal.Code.INTERNAL, "grpc: the request is missing");
    }
    requests.end();
  }

  private void take(Q request, int length) {
    Permission needed = method.needed().apply(request);
    if (caller == null) {
      caller = calls.access().caller(wire, format instanceof GrpcFormat, needed);
    }
    calls.access().require(needed, caller);
    isBusy = true;
    CompletionStage<Void> done =
        calls
            .storeBegun()
            .map(
                begun ->
                    begun.thenComposeAsync(
                        yes -> isOver ? Requests.DONE : requests.take(request), calls::execute))
            .orElseGet(() -> requests.take(request));
    if (method.isStream() && !hasAllArrived && !done.toCompletableFuture().isDone()) {
      wire.pause();
    }
    done.whenComplete((nothing, failure) -> calls.execute(() -> taken(length, failure)));
  }

  private void taken(int length, Throwable failure) {
    isBusy = false;
    if (isOver) {
      return;
    }
    calls.resources().requests().release(client, length);
    held -= length;
    if (failure != null) {
      fail(failure);
    } else if (method.isStream()) {
      if (!hasAllArrived) {
        wire.resume();
      }
      read();
    }
  }

  // Answers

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
    Outgoing next = new Outgoing(memory);
    if (isOver) {
      next.release();
      return next.taken;
    }
    if (memory != null) {
      memory.evictBy(this::giveUp);
    }
    add(next);
    if (memory != null && !method.isStream()) {
      // Large ones take a while.
      calls
          .elsewhere(() -> format.write(answer, false))
          .whenComplete((bytes, failure) -> calls.execute(() -> encoded(next, bytes, failure)));
    } else {
      next.bytes = format.write(answer, method.isStream());
      pushSoon();
    }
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
    Outgoing next = new Outgoing(memory);
    if (isOver) {
      next.release();
      return next.taken;
    }
    if (memory != null) {
      memory.resize(part.length);
      memory.evictBy(this::giveUp);
    }
    next.bytes = part;
    add(next);
    pushSoon();
    return next.taken;
  }

  private void add(Outgoing next) {
    if (answers.isEmpty() && unsent == 0) {
      progressAt = System.nanoTime(); // The client had nothing to take before.
    }
    answers.add(next);
  }

  private void encoded(Outgoing answer, byte[] bytes, Throwable failure) {
    if (failure != null) {
      fail(failure);
    } else {
      answer.bytes = bytes;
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

  /** A stream's answers that are made in one go, such as those of many watches, pass together. */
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
                push();
              });
    }
  }

  /** Passes answers to the connection until its buffer is full, and goes on when it has room. */
  private void push() {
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
      pass(next);
    }
  }

  private void pass(Outgoing answer) {
    if (!hasBegun) {
      hasBegun = true;
      format.begin(response, method.isStream(), answer.bytes.length);
    }
    if (method.isStream()) {
      passWhole();
    } else {
      passPart(answer);
    }
  }

  /**
   * Passes the next answers of a stream together: each write costs more than making a small answer.
   */
  private void passWhole() {
    List<Outgoing> passed = new ArrayList<>(List.of(answers.remove()));
    int length = passed.get(0).bytes.length;
    // Some clients of JSON take each part of a stream for a message.
    while (takesParts() && hasRoomFor(answers.peek(), length)) {
      length += answers.peek().bytes.length;
      passed.add(answers.remove());
    }
    Buffer together = withoutCopy(passed);
    boolean isEnd = isLastAnswered && answers.isEmpty();
    if (isEnd) {
      format.end(response);
    }
    Future<Void> written = isEnd ? response.end(together) : response.write(together);
    passed.forEach(answer -> track(written, answer, answer.bytes.length, true));
    if (isEnd) {
      over();
    }
  }

  /** Netty copies the bytes out of the heap anyway, and many calls may share them. */
  private static Buffer withoutCopy(List<Outgoing> answers) {
    byte[][] parts = new byte[answers.size()][];
    Arrays.setAll(parts, i -> answers.get(i).bytes);
    return BufferInternal.buffer(Unpooled.wrappedBuffer(parts));
  }

  private static boolean hasRoomFor(Outgoing next, int length) {
    return next != null && next.bytes != null && length + next.bytes.length <= PART_BYTES;
  }

  private void passPart(Outgoing answer) {
    int length = Math.min(PART_BYTES, answer.bytes.length - answer.passed);
    Buffer part =
        length == answer.bytes.length
            ? Buffer.buffer(answer.bytes)
            : Buffer.buffer(length).appendBytes(answer.bytes, answer.passed, length);
    answer.passed += length;
    boolean isWhole = answer.passed == answer.bytes.length;
    if (isWhole) {
      answers.remove();
    }
    if (isWhole && isLastAnswered && answers.isEmpty()) {
      format.end(response);
      track(response.end(part), answer, length, true);
      over();
    } else {
      track(response.write(part), answer, length, isWhole);
    }
  }

  private void track(Future<Void> written, Outgoing answer, int length, boolean isWhole) {
    int unreserved = answer.memory == null ? length : 0;
    unsent += unreserved;
    calls.addUnsent(unreserved);
    written.onComplete(
        done -> {
          progressAt = System.nanoTime();
          unsent -= unreserved;
          calls.addUnsent(-unreserved);
          if (isWhole) {
            answer.release();
          } else if (answer.memory != null) {
            answer.memory.progress();
          }
          forget();
        });
  }

  @Override
  public void fail(Throwable failure) {
    push(); // What was answered before may still wait to be passed together.
    if (!isOver) {
      format.fail(response, hasBegun, refusal(failure));
      over();
    }
  }

  private static Refusal refusal(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Refusal refusal) {
      return refusal;
    }
    if (cause instanceof NotPermittedException refusal) {
      return Refusal.of(refusal.verdict());
    }
    LOG.error(
        "a call of etcd's interface has failed: its client gets INTERNAL, and a write may or may not be applied",
        cause);
    return Refusal.of(Refusal.Code.INTERNAL, "this request has failed; the node's log says why");
  }

  /** Breaks the call off, so that what its client doesn't take needs no more memory. */
  void giveUp() {
    if (!isOver || unsent > 0) {
      response.reset(CANCEL);
      over();
    }
  }

  /** Whether the client has left the call half-done for this long. */
  boolean isStalled(Duration time) {
    boolean isHalfSent = !isBusy && (arrived.length() > 0 || (isFirst && !method.isStream()));
    return (isHalfSent || unsent > 0 || !answers.isEmpty())
        && System.nanoTime() - progressAt > time.toNanos();
  }

  /** Ends a stream if its client wants none without a leader. Writes may still be applied. */
  void endWithoutLeader() {
    if (method.isStream() && OpenCalls.needsLeader(wire)) {
      fail(Refusal.NO_LEADER);
    }
  }

  /** Ends a call that has no end of its own. */
  void stopStream() {
    if (method.isStream()) {
      fail(Refusal.STOPPED);
    }
  }

  /** Bytes of small answers that the connection hasn't taken yet. */
  long unsent() {
    return unsent;
  }

  long progressAt() {
    return progressAt;
  }

  /** Nothing more is read or sent. */
  private void over() {
    if (isOver) {
      return;
    }
    isOver = true;
    calls.resources().requests().release(client, held);
    held = 0;
    arrived = Buffer.buffer();
    answers.forEach(Outgoing::release);
    answers.clear();
    forget();
    requests.close();
  }

  private void forget() {
    if (isOver && unsent == 0) {
      calls.remove(this, wire.connection());
    }
  }
}
