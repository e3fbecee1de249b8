package synod.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.model.internal.Principal;

/**
 * Watches on key prefixes, independent of any wire format. A node has one watch engine, and this
 * interface lets an API use it without depending on the etcd API. Confined to the event loop.
 */
public interface PrefixWatches {
  /**
   * Starts a watch that delivers every matching change exactly once and in order.
   *
   * @param from the first revision to deliver
   */
  Watch open(byte[] prefix, long from, Subscriber subscriber);

  /** An open watch. */
  interface Watch {
    /** Asks for a call of {@link Subscriber#progress}. A lagging watch may ignore the request. */
    void requestProgress();

    void close();
  }

  /**
   * One change.
   *
   * @param content copies the key and the value; may be called on any thread
   */
  record Change(long revision, Supplier<KeyChange> content) {}

  /**
   * Consecutive changes: either whole revisions or a part of one large revision.
   *
   * @param endsRevision whether the last change is the last matching change of its revision
   * @param bytes the approximate size of the changes
   */
  record Batch(List<Change> changes, boolean endsRevision, long bytes) {}

  /** Receives the changes of one watch. */
  interface Subscriber {
    /**
     * @param memory the memory reserved for the batch, which the subscriber must release; null for
     *     a small batch
     * @return completes when the batch has been written to the connection or dropped
     */
    CompletionStage<Void> changes(Batch batch, MemoryBudget.@Nullable Reservation memory);

    /** The memory to reserve for a batch of about this many bytes. May be called on any thread. */
    long memoryFor(long bytes);

    /** Reports that all matching changes up to the revision have been delivered. */
    void progress(long revision);

    /**
     * Reports that the watch has ended because its next changes have been compacted.
     *
     * @param compacted the last revision whose changes have been compacted
     * @param revision the store's revision
     */
    void compacted(long compacted, long revision);

    /** Reports that the watch has ended for another reason, such as a revoked permission. */
    void end();

    /** Reports that the watch has failed. */
    void fail(Throwable failure);

    /** Whether the subscriber takes no more changes. */
    boolean isClosed();

    /** The caller's identity, which determines the caller's permissions. */
    Principal principal();

    /** The client's IP address. */
    String client();

    /** See {@link SliceSink#isStalledFor}. */
    boolean isStalledFor(Duration time);
  }
}
