package synod.etcd.rpc;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.Arrays;
import java.util.function.LongConsumer;

/** The received bytes of a call that have not been parsed yet. Confined to the event loop. */
final class RequestBuffer {
  private static final byte[] EMPTY = {};

  private final LongConsumer account;
  private byte[] bytes = EMPTY;
  private int start;
  private int end;

  /**
   * @param account called with each change in capacity, in bytes, before it is made; may throw to
   *     prevent growth
   */
  RequestBuffer(LongConsumer account) {
    this.account = account;
  }

  int length() {
    return end - start;
  }

  void append(Buffer more) {
    if (end + more.length() > bytes.length) {
      // Doubling would let a large request take twice its share of the memory for requests.
      int capacity = Math.max(length() + more.length(), length() + length() / 4);
      account.accept(capacity - bytes.length);
      bytes = Arrays.copyOfRange(bytes, start, start + capacity);
      end -= start;
      start = 0;
    }
    more.getBytes(bytes, end);
    end += more.length();
  }

  /** The content, without a copy; valid until the next change. */
  Buffer view() {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes, start, length()));
  }

  /** Drops bytes from the beginning, and frees the memory if none are left. */
  void skip(int count) {
    start += count;
    if (start == end) {
      account.accept(-bytes.length);
      bytes = EMPTY;
      start = 0;
      end = 0;
    }
  }
}
