package synod.etcd.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.server.MemoryBudget;
import synod.server.Receiver;
import synod.server.metrics.RpcCounts;

/**
 * Writes the responses of one call, only as fast as the client reads them. A queued large response
 * counts against its own memory reservation. A queued small response counts against the limit in
 * {@link OpenCalls}. Confined to the event loop.
 */
final class ResponseQueue {
  /** Maximum number of bytes passed to the connection in one write. */
  private static final int PART_BYTES = 64 << 10;

  /** Heap size of a queued response, excluding its bytes. */
  private static final int ANSWER_OVERHEAD_BYTES = 200;

  private final OpenCalls calls;
  private final RpcCall<?, ?> call;
  private final HttpServerResponse response;
  private final Format format;
  private final Method<?, ?> method;
  private final boolean isStream;
  private final Deque<Outgoing> answers = new ArrayDeque<>();

  /** Whether a write of the queued responses is already scheduled. */
  private boolean isPushing;

  private boolean hasBegun;

  /** Whether the call ends once the queued messages have been written. */
  private boolean isComplete;

  /** Whether some, but not all, slices of a message have been queued. */
  private boolean isInMessage;

  /** The gRPC status that the call ends with. */
  private int status = RpcCounts.CANCELED;

  private final long startedAt = System.nanoTime();

  /** When the client last sent or received data. */
  private long progressAt = startedAt;

  /** Size of the unwritten responses that have no reserved memory. */
  private long unsent;

  /** Number of writes that were passed to the connection and have not completed. */
  private int writing;

  /** A response that is queued for the connection. */
  private final class Outgoing {
    private final MemoryBudget.Reservation memory;
    private final CompletableFuture<Void> taken = new CompletableFuture<>();

    private final byte[] bytes;

    private int passed;

    Outgoing(byte[] bytes, MemoryBudget.Reservation memory) {
      this.bytes = bytes;
      this.memory = memory;
    }

    /** The number of this response's bytes that count against the limit on unsent data. */
    private int counted;

    private void release() {
      if (memory != null) {
        memory.release();
      }
      countUnsent(-Math.min(counted, unsent));
      taken.complete(null);
    }
  }

  ResponseQueue(
      OpenCalls calls,
      RpcCall<?, ?> call,
      HttpServerResponse response,
      Format format,
      Method<?, ?> method) {
    this.calls = calls;
    this.call = call;
    this.response = response;
    this.format = format;
    this.method = method;
    isStream = method.isStream();
  }

  /**
   * Queues an encoded response.
   *
   * @param memory null for a small response
   * @return completes when the response has been written or dropped
   */
  CompletionStage<Void> add(byte[] bytes, MemoryBudget.Reservation memory) {
    Outgoing next = new Outgoing(bytes, memory);
    if (call.isOver()) {
      next.release();
      return next.taken;
    }
    if (answers.isEmpty() && writing == 0) {
      progressAt = System.nanoTime(); // Restart the stall timer: the queue was empty.
    }
    answers.add(next);
    if (memory != null) {
      memory.evictBy(call::giveUp, this::progressAt);
    } else {
      next.counted = ANSWER_OVERHEAD_BYTES + bytes.length;
      countUnsent(next.counted);
    }
    pushSoon();
    return next.taken;
  }

  /**
   * Returns a receiver that queues slices. One slice is read while the previous one is written.
   *
   * @param areMessages whether each slice is a whole message, and the last one ends the call
   */
  Receiver<byte[]> receiver(boolean areMessages) {
    return new Receiver<>() {
      private CompletionStage<Void> previous = Requests.DONE;

      @Override
      public CompletionStage<Void> take(
          byte[] slice, MemoryBudget.Reservation memory, boolean isLast) {
        isInMessage = !areMessages && !isLast;
        isComplete |= isLast && (areMessages || !isStream);
        if (memory != null) {
          memory.resize(slice.length);
        }
        CompletionStage<Void> ready = previous;
        previous = add(slice, memory);
        if (isLast) {
          return isStream ? previous : Requests.DONE;
        }
        return ready;
      }

      @Override
      public boolean isOver() {
        return call.isOver();
      }

      @Override
      public String client() {
        return call.client();
      }

      @Override
      public long progressAt() {
        return progressAt;
      }
    };
  }

  private void countUnsent(long bytes) {
    unsent += bytes;
    calls.addUnsent(bytes);
  }

  /** Defers writing on a stream, so that responses produced together are written together. */
  private void pushSoon() {
    if (!isStream) {
      push();
    } else if (!isPushing) {
      isPushing = true;
      calls
          .resources()
          .loop()
          .next(
              () -> {
                isPushing = false;
                call.checkCaller();
                push();
              });
    }
  }

  /**
   * Writes responses until the connection's buffer is full, and resumes when it has space again.
   */
  void push() {
    calls.limitUnsent();
    while (!call.isOver()) {
      Outgoing next = answers.peek();
      if (next == null) {
        if (isComplete) {
          succeed();
          response.end();
          call.over();
        }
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
   * Writes part of a large response, or several small responses at once. Small responses are
   * combined because a socket write costs more than building a small response.
   */
  private void pass() {
    if (!hasBegun) {
      hasBegun = true;
      // A unary call has several queued responses only if they are the slices of one message.
      format.begin(
          response, isStream || isInMessage || answers.size() > 1, answers.peek().bytes.length);
    }
    // Some JSON clients treat each chunk of a stream as one message.
    int room = format instanceof GrpcFormat || !isStream ? PART_BYTES : answers.peek().bytes.length;
    List<ByteBuf> parts = new ArrayList<>();
    List<Outgoing> whole = new ArrayList<>();
    while (room > 0 && !answers.isEmpty()) {
      Outgoing next = answers.peek();
      if (!parts.isEmpty() && next.bytes.length > room) {
        break;
      }
      int length = Math.min(room, next.bytes.length - next.passed);
      // Wrap the bytes instead of copying them: many calls may share them, and Netty copies them
      // off the heap anyway.
      parts.add(Unpooled.wrappedBuffer(next.bytes, next.passed, length));
      room -= length;
      next.passed += length;
      if (next.passed == next.bytes.length) {
        whole.add(answers.remove());
      }
    }
    Buffer bytes = BufferInternal.buffer(Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new)));
    boolean isEnd = isComplete && answers.isEmpty();
    if (isEnd) {
      succeed();
    }
    calls.resources().traffic().rpcBytesSent().addAndGet(bytes.length());
    writing++;
    Future<Void> written = isEnd ? response.end(bytes) : response.write(bytes);
    if (isEnd) {
      call.over();
    }
    written.onComplete(done -> written(whole));
  }

  private void written(List<Outgoing> whole) {
    writing--;
    progressAt = System.nanoTime();
    whole.forEach(Outgoing::release);
    call.written();
  }

  /** Writes the rest of a partly written response, even if the connection's buffer is full. */
  void finishMessage() {
    Outgoing begun = answers.peek();
    while (!call.isOver() && begun != null && begun.passed > 0 && begun == answers.peek()) {
      pass();
    }
  }

  private void succeed() {
    status = RpcCounts.OK;
    format.end(response);
  }

  /** Sends the status of a failed call. */
  void fail(EtcdError error) {
    status = error.code().number();
    format.fail(response, hasBegun, error);
  }

  /** Counts the call's end, drops the queued responses and releases their memory. Called once. */
  void close() {
    method.count(status, System.nanoTime() - startedAt, calls.resources().traffic());
    while (!answers.isEmpty()) {
      answers.remove().release();
    }
  }

  /**
   * Stops counting the in-flight writes as unsent data. After a call is aborted, its writes may
   * take a long time to fail.
   */
  void forgetUnsent() {
    countUnsent(-unsent);
  }

  /** Marks the call to end as soon as all queued responses have been written. */
  void markComplete() {
    isComplete = true;
  }

  boolean isComplete() {
    return isComplete;
  }

  boolean isInMessage() {
    return isInMessage;
  }

  boolean isWriting() {
    return writing > 0;
  }

  boolean isUnread() {
    return isWriting() || !answers.isEmpty();
  }

  long unsent() {
    return unsent;
  }

  void markProgress() {
    progressAt = System.nanoTime();
  }

  long progressAt() {
    return progressAt;
  }
}
