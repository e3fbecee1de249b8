package synod.net;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;

/**
 * The unwritten part of one exchange's response. Confined to the event loop.
 *
 * <p>Invariant: until a piece is released, it either has reserved memory or counts as {@link
 * #unsent}.
 */
final class ResponseQueue {
  /** Heap size of a piece, excluding its bytes. */
  private static final int OVERHEAD_BYTES = 200;

  private final StallDetector stallDetector;
  private final Deque<Chunk> chunks = new ArrayDeque<>(2);
  private long unsent;

  /** A response, or a part of one, that has not been written completely. */
  final class Chunk {
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final MemoryBudget.@Nullable Reservation memory;
    private final byte[] bytes;
    private int passed;

    /** The number of bytes that count as {@link #unsent}. */
    private final long counted;

    private Chunk(byte[] bytes, MemoryBudget.@Nullable Reservation memory) {
      this.bytes = bytes;
      this.memory = memory;
      counted = memory == null ? OVERHEAD_BYTES + bytes.length : 0;
    }

    void release() {
      if (memory != null) {
        memory.release();
      }
      countUnsent(-Math.min(counted, unsent));
      done.complete(null);
    }
  }

  ResponseQueue(StallDetector stallDetector) {
    this.stallDetector = stallDetector;
  }

  /** Appends a piece. The stage completes when the piece is released. */
  CompletionStage<Void> add(byte[] bytes, MemoryBudget.@Nullable Reservation memory) {
    Chunk chunk = new Chunk(bytes, memory);
    chunks.add(chunk);
    if (memory == null) {
      countUnsent(chunk.counted);
    }
    return chunk.done;
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }

  /** The size of the unreleased pieces that have no reserved memory. */
  long unsent() {
    return unsent;
  }

  private void countUnsent(long bytes) {
    unsent += bytes;
    stallDetector.countUnsent(bytes);
  }

  /** The number of queued bytes, up to the given limit. */
  long length(long limit) {
    long bytes = 0;
    for (Chunk each : chunks) {
      bytes += each.bytes.length - each.passed;
      if (bytes >= limit) {
        return limit;
      }
    }
    return bytes;
  }

  /** The length of the first piece; 0 if there is none. */
  int firstLength() {
    return chunks.isEmpty() ? 0 : chunks.element().bytes.length;
  }

  /** Fills a buffer. Returns the pieces that it completes, which the caller must release. */
  List<Chunk> moveTo(ByteBuf part) {
    List<Chunk> whole = new ArrayList<>(1);
    for (Chunk next = chunks.peek(); next != null; next = chunks.peek()) {
      int length = Math.min(part.writableBytes(), next.bytes.length - next.passed);
      part.writeBytes(next.bytes, next.passed, length);
      next.passed += length;
      if (next.passed < next.bytes.length) {
        break;
      }
      whole.add(chunks.remove());
    }
    return whole;
  }

  /** Drops all pieces, except one that has been written in part. */
  void dropUnbegun() {
    while (!chunks.isEmpty() && chunks.getLast().passed == 0) {
      chunks.removeLast().release();
    }
  }

  /** Drops all pieces. A write in progress stops counting, because it may take long to fail. */
  void clear() {
    while (!chunks.isEmpty()) {
      chunks.remove().release();
    }
    countUnsent(-unsent);
  }
}
