package synod.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.model.Query;

/** Gives watches access to the local replica's changes. All stages complete on the event loop. */
interface ChangeSource {
  /**
   * @return fails if the replica is currently unreadable
   */
  CompletionStage<Query.ChangesAnswer> read(Query.ListChanges query);

  /** Reads the current and compacted revisions. Fails like {@link #read}. */
  CompletionStage<Query.RevisionsAnswer> revisions();

  /** Completes when the replica has reached this revision. */
  CompletionStage<?> reached(long revision);

  void after(Duration delay, Runnable task);
}
