package synod.client.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import synod.model.request.ClientCodec;

/**
 * Queue of calls to send. When the limit on messages in flight is reached, calls accumulate for the
 * next message. Writes wait in a separate queue until they have a sequence number in the session.
 * Confined to the client's thread.
 */
final class Outbox {
  /**
   * Target size of a message in bytes. A request that exceeds this size is sent in its own message.
   * A smaller target would let only a few multi-kilobyte values reach the leader at a time, causing
   * smaller batches and more disk flushes. Every request and each of its parts counts toward the
   * size, so that a message stays below the limits of {@link ClientCodec#decodeRequests}.
   */
  static final int BATCH_BYTES = 256 * 1024;

  /**
   * Maximum number of batches that are not fully answered. The limit is needed because each batch
   * occupies a connection, and a read may wait a long time for its revision.
   */
  private static final int UNFINISHED_MAX = 64;

  private final int batchesMax;
  private final Deque<Call> ready = new ArrayDeque<>();
  private final Deque<Call> writes = new ArrayDeque<>();
  private final Deque<Call> renewals = new ArrayDeque<>();
  private int inFlight;
  private int unfinished;

  Outbox(int batchesMax) {
    this.batchesMax = batchesMax;
  }

  void add(Call call) {
    if (call.isRenewal()) {
      renewals.add(call);
    } else {
      (call.needsSession() ? writes : ready).add(call);
    }
  }

  boolean isEmpty() {
    return ready.isEmpty() && writes.isEmpty() && renewals.isEmpty();
  }

  boolean hasWritesWaiting() {
    return !writes.isEmpty();
  }

  boolean maySend() {
    return inFlight < batchesMax && unfinished < UNFINISHED_MAX;
  }

  List<Call> writesWaiting() {
    return List.copyOf(writes);
  }

  /**
   * Assigns sequence numbers to waiting writes, as long as the session's deduplication window has
   * room.
   */
  void enter(ClientSession session) {
    while (!writes.isEmpty() && session.hasRoom()) {
      Call call = writes.remove();
      call.enter(session);
      ready.add(call);
    }
  }

  /**
   * The calls of the next message; empty if there is nothing to send.
   *
   * @param most the maximum number of calls
   */
  List<Call> take(int most) {
    return take(ready, Math.min(most, ClientCodec.MAX_REQUESTS));
  }

  /** The lease renewals of the next message, which is sent regardless of {@link #maySend}. */
  List<Call> takeRenewals() {
    return take(renewals, ClientCodec.MAX_REQUESTS);
  }

  private static List<Call> take(Deque<Call> queue, int most) {
    List<Call> batch = new ArrayList<>();
    int bytes = 0;
    for (Call next = peek(queue); next != null && batch.size() < most; next = peek(queue)) {
      if (!batch.isEmpty() && bytes + next.size() > BATCH_BYTES) {
        break;
      }
      bytes += next.size();
      batch.add(queue.remove());
    }
    return batch;
  }

  private static Call peek(Deque<Call> queue) {
    while (!queue.isEmpty() && queue.peek().isDone()) {
      queue.remove();
    }
    return queue.peek();
  }

  Batch begin() {
    inFlight++;
    unfinished++;
    return new Batch();
  }

  void end(Batch batch) {
    if (batch.end()) {
      inFlight--;
    }
  }

  /** Finishes a batch when no more replies will arrive. Called once per batch. */
  void finish(Batch batch) {
    end(batch);
    unfinished--;
  }

  /** Removes calls that ended while queued. */
  void purge() {
    ready.removeIf(Call::isDone);
    writes.removeIf(Call::isDone);
  }
}
