package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.Arrays;
import synod.server.Backpressure;
import synod.server.RequestMemory;

/** Accounts for the memory used by the requests of one call. Confined to the event loop. */
final class CallMemory {
  private static final byte[] EMPTY = {};

  private final OpenCalls calls;
  private final RpcCall<?, ?> call;
  private final HttpServerRequest wire;
  private final RequestMemory pool;
  private final RequestMemory.Account account;
  private final Input input = new Input();
  private boolean hasReserved;

  CallMemory(OpenCalls calls, RpcCall<?, ?> call, HttpServerRequest wire, RequestMemory pool) {
    this.calls = calls;
    this.call = call;
    this.wire = wire;
    this.pool = pool;
    account = pool.account(wire.remoteAddress().hostAddress());
  }

  Input input() {
    return input;
  }

  RequestMemory pool() {
    return pool;
  }

  /**
   * Acquires the given number of bytes, or releases them if the number is negative. Evicts stalled
   * requests if necessary.
   *
   * @throws EtcdError if no memory is available
   */
  void hold(long bytes) {
    if (bytes <= 0) {
      account.count(bytes);
      return;
    }
    while (!account.hold(bytes)) {
      if (!calls.evictStalled(call)) {
        throw EtcdError.TOO_MANY_REQUESTS;
      }
    }
  }

  /** Counts the given bytes as in use, even if they exceed the limit. */
  void count(long bytes) {
    account.count(bytes);
  }

  /**
   * If the request is large, pauses the client until there is memory for the whole request.
   *
   * @param length the declared length of the request
   * @param example a message of the request's type
   */
  void reserveIfLarge(int length, Message example, Runnable whenGranted) {
    if (hasReserved || length <= RequestMemory.LARGE_BYTES) {
      return;
    }
    hasReserved = true;
    Backpressure backpressure = new Backpressure(wire);
    backpressure.pause();
    account.reserve(
        ParseBudget.expected(example, length),
        isGranted -> {
          backpressure.resume(isGranted ? length : 0);
          if (isGranted) {
            input.growTo(length);
            whenGranted.run();
          } else {
            call.fail(EtcdError.TOO_MANY_REQUESTS);
          }
        });
  }

  boolean isWaiting() {
    return account.isWaiting();
  }

  /** Stops any wait for memory, so that reading from the connection resumes. */
  void stopWaiting() {
    if (account.isWaiting()) {
      account.endReservation();
      new Backpressure(wire).resume(0);
    }
  }

  void endReservation() {
    account.endReservation();
  }

  /** The received bytes of a call that have not been parsed yet. */
  final class Input {

    private byte[] bytes = EMPTY;
    private int start;
    private int end;

    int length() {
      return end - start;
    }

    void append(Buffer more) {
      if (end + more.length() > bytes.length) {
        // Grow by 25%: doubling would let a large request use twice its share of memory.
        growTo(Math.max(length() + more.length(), length() + length() / 4));
      }
      more.getBytes(bytes, end);
      end += more.length();
    }

    /** Grows the buffer to the given capacity in bytes. */
    private void growTo(int capacity) {
      if (start + capacity > bytes.length) {
        hold(capacity - bytes.length);
        bytes = Arrays.copyOfRange(bytes, start, start + capacity);
        end -= start;
        start = 0;
      }
    }

    /** Returns the content without copying it. The result is valid until this input is modified. */
    Buffer view() {
      return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes, start, length()));
    }

    /** Discards bytes from the start of the buffer, and frees the buffer if it becomes empty. */
    void skip(int count) {
      start += count;
      if (start == end) {
        hold(-bytes.length);
        bytes = EMPTY;
        start = 0;
        end = 0;
      }
    }
  }
}
