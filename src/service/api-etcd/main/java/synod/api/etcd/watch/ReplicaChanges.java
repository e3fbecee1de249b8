package synod.api.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.serving.SharedResources;
import synod.model.internal.Query;
import synod.store.mvcc.MvccView;

/** Reads changes from the views of the node's replica. */
public record ReplicaChanges(SharedResources resources) implements ChangeSource {
  @Override
  public <T> CompletionStage<Void> send(
      boolean isShort, Function<MvccView, Slices<T>> open, SliceSink<T> sink) {
    return resources.store().changes(isShort, open, sink);
  }

  @Override
  public CompletionStage<Query.RevisionsAnswer> revisions() {
    return resources.store().revisions();
  }

  @Override
  public CompletionStage<?> reached(long revision) {
    return resources.store().reached(revision);
  }

  @Override
  public boolean isSurging() {
    return resources.surge().isActive();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    resources.loop().after(delay, task);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
