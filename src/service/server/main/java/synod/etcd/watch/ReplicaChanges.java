package synod.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.etcd.kv.EtcdErrorMapper;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.server.SharedResources;
import synod.server.SliceSink;
import synod.server.read.Slices;
import synod.store.mvcc.MvccView;

/** Reads changes from the views of the node's replica. */
public record ReplicaChanges(SharedResources resources) implements ChangeSource {
  private static final Query SHORT = new Query.Revisions();
  private static final Query LONG = new Query.ListChanges(new byte[0], 1, 1);

  @Override
  public <T> CompletionStage<Void> send(
      boolean isShort, Function<MvccView, Slices<T>> open, SliceSink<T> sink) {
    // Reads are shared between watches, so permissions are checked later, when events are sent.
    return resources
        .streamer()
        .send(0, Principal.NODE, isShort ? SHORT : LONG, view -> open.apply(view.keys()), sink);
  }

  @Override
  public CompletionStage<Query.RevisionsAnswer> revisions() {
    return resources
        .requests()
        .submit(
            Principal.NODE,
            new Operation.StaleRead(new Query.Revisions(), 0),
            null,
            resources.nodeApi().config().timing().requestTimeout())
        .thenApply(outcome -> (Query.RevisionsAnswer) EtcdErrorMapper.answer(outcome));
  }

  @Override
  public CompletionStage<?> reached(long revision) {
    return resources
        .nodeApi()
        .monitor()
        .waiters()
        .reached(revision)
        .thenApplyAsync(isThere -> isThere, resources.loop());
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
