package synod.net;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;

/**
 * The response of an {@link Exchange}. Its bytes count against a limit until they have been
 * written, which happens only as fast as the client reads. Confined to the event loop.
 */
public final class Response {
  /** A response only moves forward, but it may skip stages. */
  private enum Stage {
    /** The API may queue more bytes. */
    OPEN,
    /** The response ends with what has been queued. */
    COMPLETE,
    /** The last write has begun, and {@link Exchange.Handler#ended} has been called. */
    ENDED,
    /** The whole response has been written. The rest of the request may still arrive. */
    SENT,
    /** Nothing more is transferred. */
    CLOSED
  }

  private final Exchange exchange;
  private final Connection connection;
  private final ResponseQueue queue;
  private Stage stage = Stage.OPEN;
  private int status = 200;

  /** Names and values in turn. */
  private final List<CharSequence> headers = new ArrayList<>(8);

  private List<CharSequence> trailers = List.of();
  private boolean isCoalescing = true;
  private boolean isScheduled;
  private boolean hasWrittenHead;

  /** The size of the write in progress; -1 if there is none. */
  private int writing = -1;

  /** The event loop's time at which the latest write began or completed. */
  private long progressAt;

  private Duration maxPause = Exchange.STALLED_AFTER;

  Response(Exchange exchange) {
    this.exchange = exchange;
    connection = exchange.connection;
    queue = new ResponseQueue(connection.connections.stallDetector);
  }

  /** Sets the status, which is 200 by default. */
  public Response status(int code) {
    status = code;
    return this;
  }

  /** Adds a header. The length of an HTTP/1 body is added if it is known in time. */
  public Response addHeader(CharSequence name, CharSequence value) {
    headers.add(name);
    headers.add(value);
    return this;
  }

  /** Writes each queued piece as one chunk, because some clients parse chunks separately. */
  public void disableCoalescing() {
    isCoalescing = false;
  }

  /** Whether part of the response has been queued or written, so that the status is final. */
  public boolean hasBegun() {
    return hasWrittenHead || !queue.isEmpty();
  }

  /**
   * Queues a piece of the response. The array is not copied, and must not change.
   *
   * @param memory the memory reserved for the bytes, which is released once they are written; null
   *     for a small piece. If other requests need the memory while the client does not read, the
   *     exchange is aborted
   * @return completes when the bytes have been written or dropped
   */
  public CompletionStage<Void> send(byte[] bytes, MemoryBudget.@Nullable Reservation memory) {
    assert connection.connections.loop.inEventLoop();
    if (stage != Stage.OPEN) {
      if (memory != null) {
        memory.release();
      }
      return CompletableFuture.completedFuture(null);
    }
    CompletionStage<Void> done = queue.add(bytes, memory);
    if (memory != null) {
      memory.evictBy(exchange::abort, this::isStalledFor);
    }
    writeSoon();
    return done;
  }

  /** Ends the response after the queued bytes. */
  public void end() {
    end(List.of());
  }

  /**
   * Ends the response after the queued bytes. Further calls do nothing.
   *
   * @param trailers names and values in turn; only for HTTP/2
   */
  public void end(List<CharSequence> trailers) {
    assert connection.connections.loop.inEventLoop();
    if (stage == Stage.OPEN) {
      stage = Stage.COMPLETE;
      this.trailers = trailers;
      writeSoon();
    }
  }

  /** Sends a whole small response. */
  public void respond(int status, String contentType, byte[] content) {
    status(status).addHeader("Content-Type", contentType).send(content, null);
    end();
  }

  /** Drops the queued pieces, except one that has been written in part. */
  public void dropQueued() {
    queue.dropUnbegun();
  }

  /** The size of the small pieces that have not been written yet. */
  public long unsent() {
    return queue.unsent();
  }

  // Writing

  boolean isWriting() {
    return writing >= 0;
  }

  /** Whether the whole response has been written. */
  boolean isSent() {
    return stage == Stage.SENT;
  }

  boolean isClosed() {
    return stage == Stage.CLOSED;
  }

  private boolean hasEnded() {
    return stage.compareTo(Stage.ENDED) >= 0;
  }

  private boolean hasOutput() {
    return stage == Stage.COMPLETE || (stage == Stage.OPEN && !queue.isEmpty());
  }

  private void writeSoon() {
    if (!isScheduled && !isWriting() && hasOutput()) {
      isScheduled = true;
      connection.writeSoon(this);
    }
  }

  /** Writes part of a large piece, or several small pieces at once. */
  void writeNow() {
    if (connection.isClosed()) {
      exchange.closed(); // A refused request is not among those that its connection has closed.
      return;
    }
    if (!hasEnded()) {
      exchange.handler().beforeWrite();
    }
    isScheduled = false;
    if (!hasOutput()) {
      return;
    }
    boolean isComplete = stage == Stage.COMPLETE;
    if (!hasWrittenHead) {
      hasWrittenHead = true;
      exchange.writeHead(
          status, headers, isComplete && isCoalescing ? queue.length(Long.MAX_VALUE) : -1);
    }
    int size = isCoalescing ? (int) queue.length(exchange.partBytes()) : queue.firstLength();
    ByteBuf part = connection.channel.alloc().ioBuffer(size, size);
    List<ResponseQueue.Chunk> whole = queue.moveTo(part);
    boolean isLast = isComplete && queue.isEmpty();
    writing = size;
    progressAt = connection.connections.loop.now();
    if (isLast && !hasEnded()) {
      advanceTo(Stage.ENDED);
    }
    exchange
        .writeBody(part, isLast, trailers)
        .addListener(result -> written(whole, result.isSuccess()));
  }

  private void written(List<ResponseQueue.Chunk> whole, boolean hasSucceeded) {
    writing = -1;
    progressAt = connection.connections.loop.now();
    if (!hasSucceeded) {
      exchange.abort();
    } else if (stage == Stage.ENDED) {
      stage = Stage.SENT;
    }
    whole.forEach(ResponseQueue.Chunk::release);
    if (isSent()) {
      exchange.finishIfDone();
    } else if (!hasEnded()) {
      exchange.handler().written();
      writeSoon();
    }
  }

  /** Drops what has not been written. */
  void close() {
    advanceTo(Stage.CLOSED);
    queue.clear();
  }

  private void advanceTo(Stage later) {
    boolean hadEnded = hasEnded();
    stage = later;
    if (!hadEnded) {
      exchange.handler().ended();
      exchange.body().abort();
    }
  }

  // The client's pace

  long progressAt() {
    return progressAt;
  }

  /** Lets the client stop reading for the given time instead of {@link Exchange#STALLED_AFTER}. */
  public void allowPause(Duration time) {
    maxPause = time;
  }

  Duration maxPause() {
    return maxPause;
  }

  /**
   * Whether a write has been waiting for the client for the given time. Time in which the response
   * was waiting for the node does not count. The result is true only after the write has been tried
   * once more, which an earlier call arranges, so callers must ask repeatedly.
   */
  public boolean isStalledFor(Duration time) {
    return isWriting()
        && connection.connections.loop.hasPassed(time, progressAt)
        && connection.hasRetriedAfter(progressAt + time.toNanos());
  }

  /**
   * Whether the client has taken too long to read the response or to finish its request. The client
   * of an open-ended response may stop reading indefinitely; it is disconnected only when other
   * requests need the memory, or when it may have left.
   */
  boolean isOverdue() {
    if (isSent()) {
      return connection.connections.loop.hasPassed(maxPause, progressAt);
    }
    return stage == Stage.OPEN && exchange.handler().isOpenEnded()
        ? exchange.mayBeAbandoned()
        : isStalledFor(maxPause);
  }
}
