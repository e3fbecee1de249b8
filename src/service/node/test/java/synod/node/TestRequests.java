package synod.node;

import java.util.concurrent.CompletableFuture;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.node.request.Requests;
import synod.node.runtime.NodeContext;

/** Creates the entrance of a node that has no reader threads and no other members. */
public final class TestRequests {
  private TestRequests() {}

  public static Requests of(NodeContext node) {
    return new Requests(
        node.config(),
        node.state(),
        node.events(),
        System::nanoTime,
        Runnable::run,
        (query, timeout) ->
            CompletableFuture.completedFuture(
                new Outcome.Refused(Reason.UNAVAILABLE, "there is no cluster")));
  }
}
