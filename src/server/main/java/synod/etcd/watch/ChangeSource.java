package synod.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.model.Query;

/** The changes of this node's replica, as watches need them. Completes all on the event loop. */
interface ChangeSource {
  /**
   * @return fails if the replica can't be read now
   */
  CompletionStage<Query.ChangesAnswer> read(Query.ListChanges query);

  /** Completes when the replica has this revision. */
  CompletionStage<?> reached(long revision);

  void after(Duration delay, Runnable task);
}
