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
    return ask(query).thenApply(Query.ChangesAnswer.class::cast);
  }

  @Override
  public CompletionStage<Query.RevisionsAnswer> revisions() {
    return ask(new Query.Revisions()).thenApply(Query.RevisionsAnswer.class::cast);
  }

  private CompletionStage<Query.Answer> ask(Query query) {
    return resources
        .gateway()
        .submit(
            // The read is shared by all watches. Permissions are checked when events are sent.
            Principal.NODE,
            new Operation.StaleRead(query, 0),
            null,
            resources.services().config().timing().requestTimeout())
        .thenApply(Outcomes::answer);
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
