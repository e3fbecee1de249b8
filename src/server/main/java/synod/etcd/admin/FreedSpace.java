package synod.etcd.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.etcd.kv.Outcomes;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.node.health.NodeStatus;
import synod.node.state.ReplicaView;
import synod.server.SharedResources;

/**
 * Delays a maintenance call until earlier compactions have freed their space. The store deletes
 * compacted history and clears its alarms in the background, but an operator expects a smaller size
 * and accepted puts as soon as the call returns. Confined to the event loop.
 */
final class FreedSpace {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /**
   * Maximum wait for the members to clear their alarms once the data is small enough. An alarm that
   * lasts longer has another cause, such as a full disk.
   */
  private static final Duration CLEARED_WITHIN = Duration.ofSeconds(1);

  private final SharedResources resources;
  private final NodeStatus status;
  private final Answers<?> call;
  private final long deadline;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private FreedSpace(SharedResources resources, Answers<?> call) {
    this.resources = resources;
    this.call = call;
    status = resources.services().status();
    // A long history takes longer than the default timeout. A client with a deadline ends its call.
    Duration timeout = resources.services().config().timing().requestTimeoutMax();
    deadline = System.nanoTime() + timeout.toNanos();
  }

  /** The stage fails if compacted history remains after the maximum request timeout. */
  static CompletionStage<Void> await(SharedResources resources, Answers<?> call) {
    FreedSpace space = new FreedSpace(resources, call);
    return space
        .catchUp()
        .thenCompose(
            current -> {
              space.awaitSweep();
              return space.done;
            });
  }

  /**
   * Applies compactions that other members have acknowledged. Without a leader, none can arrive.
   */
  private CompletionStage<?> catchUp() {
    if (!status.view().ready()) {
      return CompletableFuture.completedFuture(null);
    }
    Operation read = new Operation.LinearizableRead(new Query.Revisions());
    return resources
        .requests()
        .submit(Principal.NODE, read, null, call.timeout())
        .thenApply(Outcomes::answer);
  }

  private void awaitSweep() {
    long now = System.nanoTime();
    if (!status.replica().sweeping()) {
      awaitAlarms(now + Math.min(CLEARED_WITHIN.toNanos(), call.timeout().toNanos() / 4));
    } else if (now - deadline >= 0 || call.isOver()) {
      // Clients would repeat the call indefinitely after UNAVAILABLE.
      done.completeExceptionally(
          EtcdError.of(
              EtcdError.Code.DEADLINE_EXCEEDED,
              "the compacted history is not deleted yet; the deletion continues while there is a leader"));
    } else {
      resources.loop().after(POLL_INTERVAL, this::awaitSweep);
    }
  }

  private void awaitAlarms(long until) {
    ReplicaView replica = status.replica();
    if (status.overQuota().isEmpty()
        || resources.services().config().limits().isOverQuota(replica.dataBytes(), true)
        || System.nanoTime() - until >= 0) {
      done.complete(null);
    } else {
      resources.loop().after(POLL_INTERVAL, () -> awaitAlarms(until));
    }
  }
}
