package synod.etcd.watch;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.etcd.kv.Outcomes;
import synod.model.Principal;
import synod.model.Query;
import synod.model.request.Operation;
import synod.server.SharedResources;

/** Reads changes through the node's gateway. */
public record ReplicaChanges(SharedResources resources) implements ChangeSource {
  @Override
  public CompletionStage<Query.ChangesAnswer> read(Query.ListChanges query) {
    return resources
        .gateway()
        .submit(
            // The read is shared by all watches. Permissions are checked when events are sent.
            Principal.NODE,
            new Operation.StaleRead(query, 0),
            null,
            resources.services().config().timing().requestTimeout())
        .thenApply(outcome -> (Query.ChangesAnswer) Outcomes.answer(outcome));
  }

  @Override
  public CompletionStage<?> reached(long revision) {
    return resources
        .services()
        .status()
        .reached(revision)
        .thenApplyAsync(isThere -> isThere, resources.loop());
  }

  @Override
  public void after(Duration delay, Runnable task) {
    resources.loop().after(delay, task);
  }
}
