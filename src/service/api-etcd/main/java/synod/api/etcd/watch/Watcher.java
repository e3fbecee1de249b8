package synod.api.etcd.watch;

import static synod.access.memory.MemoryBudget.heapOf;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.api.etcd.rpc.CallHandler;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.KeyRange;

/** One watch of a client, with its filter and its position. Confined to the event loop. */
final class Watcher {
  /** Heap size of a watch without its keys. */
  private static final int OVERHEAD_BYTES = 880;

  private final WatchResponse id;
  private final ServerWatchStream stream;
  private final long start;
  private final boolean wantsProgress;
  private final boolean allowsFragments;
  private WatchFilter filter;

  /** Completes when no read or unsent response refers to this watch any longer. */
  private CompletionStage<?> use = CallHandler.DONE;

  /** The next revision to send. Invariant: all earlier matching changes have been sent. */
  private long next;

  /** The positions of the matching changes within a large revision; null if unknown. */
  private @Nullable ChangeIndexRange span;

  /** Whether events were sent since the last periodic progress check. */
  private boolean isActive;

  private boolean hasStarted;
  private boolean isClosed;

  /** The group while the watch is up to date; otherwise null. */
  private @Nullable WatchGroup group;

  /**
   * @param next the first revision to watch
   */
  Watcher(long id, ServerWatchStream stream, WatchCreateRequest request, long next) {
    this.id = WatchResponse.newBuilder().setWatchId(id).build();
    this.stream = stream;
    start = request.getStartRevision();
    wantsProgress = request.getProgressNotify();
    allowsFragments = request.getFragment();
    this.next = next;
    filter = WatchFilter.of(request);
  }

  /** The retained heap size. The key counts twice, because the index may hold a copy of it. */
  long bytes() {
    return OVERHEAD_BYTES + 2 * heapOf(range().key().length) + heapOf(range().end().length);
  }

  long id() {
    return id.getWatchId();
  }

  /**
   * Returns a response that contains only the watch ID. The ID is the only field that differs
   * between the watches of a group.
   */
  WatchResponse idAlone() {
    return id;
  }

  ServerWatchStream stream() {
    return stream;
  }

  WatchFilter filter() {
    return filter;
  }

  /**
   * Replaces the filter with an equal one. A collection of watches that keeps a filter must share
   * it with all of them, because no budget would count the keys of a watch that has left.
   */
  void share(WatchFilter equal) {
    filter = equal;
  }

  /**
   * Keeps the watch's memory counted until a read or response has completed, even if the watch is
   * cancelled. The previous use must have completed.
   *
   * @return the given stage
   */
  <T> CompletionStage<T> usedBy(CompletionStage<T> work) {
    use = work;
    return work;
  }

  CompletionStage<?> whenUnused() {
    return use;
  }

  KeyRange range() {
    return filter.range();
  }

  long next() {
    return next;
  }

  /**
   * Records that all changes before the given revision have been sent. The watch must not be in a
   * group, because {@link #earliestProgress} must not change meanwhile.
   */
  void advance(long to) {
    next = Math.max(next, to);
  }

  void setIndexRange(ChangeIndexRange span) {
    this.span = span;
  }

  /** The positions of the matching changes within revision {@link #next}; null if unknown. */
  @Nullable ChangeIndexRange span() {
    return span != null && span.revision() == next ? span : null;
  }

  boolean wantsProgress() {
    return wantsProgress;
  }

  /**
   * The earliest revision that a progress notification may report. A client resumes after the
   * reported revision, so the revision must not precede the start of the watch or any event already
   * sent.
   */
  long earliestProgress() {
    return Math.max(start, next - 1);
  }

  @Nullable WatchGroup group() {
    return group;
  }

  void setGroup(@Nullable WatchGroup group) {
    this.group = group;
  }

  boolean allowsFragments() {
    return allowsFragments;
  }

  void setActive(boolean active) {
    isActive = active;
  }

  boolean isActive() {
    return isActive;
  }

  /** Returns true for the first call only. */
  boolean markStarted() {
    boolean isFirst = !hasStarted;
    hasStarted = true;
    return isFirst;
  }

  void close() {
    isClosed = true;
  }

  boolean isClosed() {
    return isClosed || stream.isClosed();
  }
}
