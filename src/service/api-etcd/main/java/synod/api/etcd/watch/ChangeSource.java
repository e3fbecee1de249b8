package synod.api.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.access.LastSliceSink;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.model.internal.Query;
import synod.store.mvcc.MvccView;

/** Gives watches access to the local replica's changes. All stages complete on the event loop. */
interface ChangeSource {
  /**
   * Reads slices from one view of the replica, on reader threads.
   *
   * @param isShort whether the read takes about as long as reading a single key
   * @return a stage that completes when the receiver has accepted the last slice or has stopped
   *     waiting, and fails if the replica is currently unreadable
   */
  <T> CompletionStage<Void> send(
      boolean isShort, Function<MvccView, Slices<T>> open, SliceSink<T> sink);

  /** Like {@link #send}, but reads a single result without reserving memory for it. */
  default <T> CompletionStage<T> read(boolean isShort, Function<MvccView, T> read) {
    LastSliceSink<T> result = new LastSliceSink<>("", () -> false);
    return send(isShort, keys -> Slices.single(0, () -> read.apply(keys)), result)
        .thenApply(done -> result.last());
  }

  /** Reads the current and compacted revisions. Fails like {@link #send}. */
  CompletionStage<Query.RevisionsAnswer> revisions();

  /** Returns a stage that completes when the replica has reached the given revision. */
  CompletionStage<?> reached(long revision);

  /** See {@link synod.access.loop.ClientSurge}. */
  boolean isSurging();

  /** Runs a task after a delay, and never before the event loop has polled the network again. */
  void after(Duration delay, Runnable task);

  /** The clock that measures how long {@link WatchScheduler} have occupied the event loop. */
  long nanoTime();
}
