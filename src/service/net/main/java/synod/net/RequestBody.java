package synod.net;

import static synod.access.memory.MemoryBudget.heapOf;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.access.memory.RequestMemory;

/**
 * The bytes of a request's body that have arrived and have not been parsed. They count against the
 * exchange's memory. While nobody reads the body, it is discarded, so that a client whose request
 * was rejected can finish sending and then read the error. Confined to the event loop.
 */
public final class RequestBody {
  /**
   * The pace of an upload is measured in parts of the memory that it holds: its whole length if
   * that was granted, and otherwise the bytes that have arrived.
   */
  private static final int STEPS_PER_UPLOAD = 32;

  /** Maximum number of bytes that are discarded before the exchange is aborted. */
  public static final int MAX_DISCARDED_BYTES = 8 << 20;

  private static final byte[] EMPTY = {};

  /** Why a body could not be read. */
  public enum Failure {
    TOO_LARGE,
    NO_MEMORY,
    /** The client has sent nothing for {@link Exchange#STALLED_AFTER}. */
    STALLED,
    /** The rest of the body is missing or malformed. */
    BROKEN
  }

  /** Is notified as a body arrives. */
  public interface Reader {
    /** Called when more bytes have arrived, or when the body is complete. */
    void arrived();

    /** Called at most once. The body is discarded from then on. */
    void failed(Failure failure);

    /** Whether the reader waits for the client, and not for the node. */
    default boolean needsMore() {
      return true;
    }
  }

  private final Exchange exchange;
  private @Nullable Reader reader;
  private int limit;

  /** Runs if more bytes arrive after {@link #expectEnd}. */
  private @Nullable Runnable onExcess;

  private byte[] bytes = EMPTY;
  private int start;
  private int end;

  private long discarded;
  private boolean isComplete;

  private boolean hasReserved;

  /** Null unless the client is paused until there is memory for its request. */
  private RequestScope.@Nullable Wait wait;

  /** The length for which memory has been granted; 0 before that. */
  private int granted;

  private boolean isPaused;

  /** The event loop's time at which the client last sent bytes, or was allowed to. */
  private long progressAt;

  /** Like {@link #progressAt}, for the last whole step of an upload. */
  private long steppedAt;

  private int bytesOfStep;

  RequestBody(Exchange exchange) {
    this.exchange = exchange;
  }

  /**
   * Starts reading. Must be called before the handler of the request returns.
   *
   * @param limit the maximum number of unparsed bytes
   */
  public void read(int limit, Reader reader) {
    this.limit = limit;
    this.reader = reader;
    markProgress();
    exchange.requestBody();
  }

  /** Whether the client has sent the whole body. */
  public boolean isComplete() {
    return isComplete;
  }

  /** The number of unparsed bytes. */
  public int length() {
    return end - start;
  }

  /** Returns the unparsed bytes without copying them. They are never overwritten. */
  public ByteBuffer view() {
    return ByteBuffer.wrap(bytes, start, length()).slice();
  }

  /** Discards parsed bytes, and frees the buffer if it becomes empty. */
  public void skip(int count) {
    start += count;
    if (start == end) {
      account().count(-heapOf(bytes.length));
      clear();
    }
  }

  /** Removes the unparsed bytes and stops reading. The scope continues to hold their memory. */
  public byte[] take() {
    byte[] all = length() == bytes.length ? bytes : Arrays.copyOfRange(bytes, start, end);
    clear();
    discard();
    return all;
  }

  private void clear() {
    bytes = EMPTY;
    start = 0;
    end = 0;
  }

  /** Stops reading, releases the unparsed bytes, and discards the rest of the body. */
  public void discard() {
    reader = null;
    onExcess = null;
    boolean wasWaiting = endWait();
    if (bytes.length > 0 || wasWaiting) {
      skip(length());
      account().endUpload();
    }
    setPaused(false);
    if (wasWaiting) {
      exchange.allow(RequestMemory.LARGE_BYTES);
    }
  }

  /** Like {@link #discard}, but runs a task if the body turns out to have more bytes. */
  public void expectEnd(Runnable onExcess) {
    discard();
    this.onExcess = onExcess;
  }

  /**
   * If the request is large, pauses the client until there is memory for the whole request. Bytes
   * that are already in flight still arrive, and other streams of the connection are not affected.
   * Fails at once if the earlier requests of the same address show that this one would wait for too
   * long. Only the first call with a large length has an effect.
   *
   * @param length the declared length of the request
   */
  public void expect(int length) {
    if (hasReserved || reader == null || isComplete || length <= RequestMemory.LARGE_BYTES) {
      return;
    }
    hasReserved = true;
    if (exchange.scope().refusesWait(account().uploadDelayNanos(heapOf(length)))) {
      fail(Failure.NO_MEMORY);
      return;
    }
    exchange.allow(0);
    account().reserveUpload(heapOf(length), () -> grant(length));
    if (granted == 0) {
      wait = exchange.scope().beginWait(() -> fail(Failure.NO_MEMORY));
    }
  }

  private void grant(int length) {
    endWait();
    granted = length;
    markProgress();
    exchange.allow(length);
  }

  /** Called about once per second. */
  void tick() {
    if (awaitsClientFor(Exchange.STALLED_AFTER, progressAt)) {
      fail(Failure.STALLED);
    }
  }

  /** Pauses or resumes the client of a stream. Bytes that are already in flight still arrive. */
  public void setPaused(boolean isPaused) {
    if (this.isPaused != isPaused) {
      this.isPaused = isPaused;
      exchange.allow(isPaused ? 0 : RequestMemory.LARGE_BYTES);
      markProgress();
    }
  }

  /** Returns whether the client was waiting for memory. */
  private boolean endWait() {
    if (wait == null) {
      return false;
    }
    wait.end();
    wait = null;
    return true;
  }

  /**
   * Whether the client has sent nothing, or less than one step of its upload, in the given time.
   */
  boolean isTricklingFor(Duration time) {
    return awaitsClientFor(time, steppedAt);
  }

  private boolean awaitsClientFor(Duration time, long since) {
    return reader != null
        && reader.needsMore()
        && !isComplete
        && wait == null
        && !exchange.connection.isQueued()
        && exchange.connection.connections.loop.hasPassed(time, since);
  }

  private void markProgress() {
    progressAt = exchange.connection.connections.loop.now();
    steppedAt = progressAt;
    bytesOfStep = 0;
  }

  private RequestMemory.Account account() {
    return exchange.scope().account();
  }

  void receive(ByteBuf more) {
    int count = more.readableBytes();
    if (reader != null && count > limit - length()) {
      fail(Failure.TOO_LARGE);
    }
    if (reader != null && end + count > bytes.length && !growTo(capacityFor(count))) {
      fail(Failure.NO_MEMORY);
    }
    if (reader == null) {
      discarded += count;
      if (discarded > MAX_DISCARDED_BYTES) {
        exchange.abort();
      } else if (count > 0 && onExcess != null) {
        onExcess.run();
      }
    } else if (count > 0) {
      more.readBytes(bytes, end, count);
      end += count;
      bytesOfStep += count;
      if (bytesOfStep >= Math.max(granted, length()) / STEPS_PER_UPLOAD) {
        markProgress();
      } else {
        progressAt = exchange.connection.connections.loop.now();
      }
      reader.arrived();
    }
  }

  /** Without a grant, grows by 25%: doubling would let a request use twice its share of memory. */
  private int capacityFor(int more) {
    return length() + more <= granted ? granted : length() + Math.max(more, length() / 4);
  }

  /** Grows the buffer to the given capacity in bytes. Returns false if there is no memory. */
  private boolean growTo(int capacity) {
    if (start + capacity > bytes.length) {
      if (capacity <= bytes.length) {
        account().count(heapOf(capacity) - heapOf(bytes.length));
      } else if (!account().hold(heapOf(capacity) - heapOf(bytes.length))) {
        return false;
      }
      bytes = Arrays.copyOfRange(bytes, start, start + capacity);
      end -= start;
      start = 0;
    }
    return true;
  }

  void end() {
    isComplete = true;
    if (reader != null) {
      reader.arrived();
    }
  }

  void abort() {
    fail(Failure.BROKEN);
  }

  private void fail(Failure failure) {
    Reader failing = reader;
    discard();
    if (failing != null) {
      failing.failed(failure);
    }
  }
}
