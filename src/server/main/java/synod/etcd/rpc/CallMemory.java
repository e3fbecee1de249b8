package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.Arrays;
import synod.server.Backpressure;
import synod.server.RequestMemory;

/** The request memory of one call. Confined to the event loop. */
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
   * Takes memory, or releases it if negative. Evicts stalled requests if necessary.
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

  /** Takes memory regardless of the limit. */
  void count(long bytes) {
    account.count(bytes);
  }

  /**
   * Makes the client of a large request wait until there is memory for all of it.
   *
   * @param length the announced length of the request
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

  /** Ends the wait for memory, if any, so that the connection is read again. */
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
        // Doubling would let a large request take twice its share of the memory for requests.
        growTo(Math.max(length() + more.length(), length() + length() / 4));
      }
      more.getBytes(bytes, end);
      end += more.length();
    }

    /** Makes room for this many bytes in total. */
    private void growTo(int capacity) {
      if (start + capacity > bytes.length) {
        hold(capacity - bytes.length);
        bytes = Arrays.copyOfRange(bytes, start, start + capacity);
        end -= start;
        start = 0;
      }
    }

    /** The content, without a copy; valid until the next change. */
    Buffer view() {
      return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes, start, length()));
    }

    /** Drops bytes from the beginning, and frees the memory if none are left. */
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
