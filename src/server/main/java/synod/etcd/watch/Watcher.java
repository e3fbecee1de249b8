package synod.etcd.watch;

import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.KeyRange;

/** One watch of a client, with its filter and its position. Confined to the event loop. */
final class Watcher {
  /** Heap size of a watch without its keys. */
  private static final int OVERHEAD_BYTES = 880;

  private final WatchResponse id;
  private final WatchCall call;
  private final long start;
  private final boolean wantsProgress;
  private final boolean allowsFragments;
  private final WatchFilter filter;

  /** Invariant: every matching change below this revision has been sent. */
  private long next;

  /** Where the matching changes of a large revision are; null if unknown. */
  private Span span;

  /** Whether events were sent since the last periodic progress check. */
  private boolean isActive;

  private boolean isClosed;

  /**
   * @param next the first revision to watch
   */
  Watcher(long id, WatchCall call, WatchCreateRequest request, long next) {
    this.id = WatchResponse.newBuilder().setWatchId(id).build();
    this.call = call;
    start = request.getStartRevision();
    wantsProgress = request.getProgressNotify();
    allowsFragments = request.getFragment();
    this.next = next;
    filter = WatchFilter.of(request);
  }

  /** The retained heap size. The key counts twice, because the index may hold a prefix of it. */
  long bytes() {
    return OVERHEAD_BYTES + 2L * range().key().length + range().end().length;
  }

  long id() {
    return id.getWatchId();
  }

  /**
   * A response with only the watch ID, the one field that differs between the watches of a group.
   */
  WatchResponse idAlone() {
    return id;
  }

  WatchCall call() {
    return call;
  }

  WatchFilter filter() {
    return filter;
  }

  KeyRange range() {
    return filter.range();
  }

  long next() {
    return next;
  }

  /** Records that all changes below this revision have been sent. */
  void advance(long to) {
    next = Math.max(next, to);
  }

  void setSpan(Span span) {
    this.span = span;
  }

  /** Where the matching changes of revision {@link #next} are; null if unknown. */
  Span span() {
    return span != null && span.revision() == next ? span : null;
  }

  boolean wantsProgress() {
    return wantsProgress;
  }

  /**
   * Whether progress at this revision may be reported. A client resumes after the reported
   * revision, so it must not be below the watch's start or an event that was already sent.
   */
  boolean allowsProgress(long revision) {
    return revision >= Math.max(start, next - 1);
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

  void close() {
    isClosed = true;
  }

  boolean isClosed() {
    return isClosed;
  }
}
