package synod.admin.etcd;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.serving.SharedResources;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.model.internal.Query;
import synod.node.health.NodeMonitor;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.file.DiskUse;

/**
 * Delays a maintenance call until earlier compactions have freed their space. The store deletes
 * compacted history and clears its alarms in the background, but an operator expects a smaller size
 * and accepted puts as soon as the call returns. The wait has no time limit, because it grows with
 * the history. Confined to the event loop.
 */
final class SpaceReclaimWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /**
   * Maximum wait for the members to clear their alarms once the data is small enough. An alarm that
   * lasts longer has another cause, such as a full disk.
   */
  private static final Duration CLEARED_WITHIN = Duration.ofSeconds(1);

  /** The node measures its disk once a second, so a merge shows its effect within this time. */
  private static final Duration MEASURED_WITHIN = Duration.ofSeconds(3);

  /**
   * How long, beyond the maximum request timeout, a node with a leader may apply no slot. That
   * happens while its disk, or the disks of a quorum, are low on space.
   */
  private static final Duration STALL = Duration.ofSeconds(10);

  private final SharedResources resources;
  private final NodeMonitor monitor;
  private final RpcResponder<?> call;

  /** When this node last had a leader, without which no history is deleted. */
  private long ledAt = System.nanoTime();

  /** When this node last applied a slot. Each step of deleting history takes one. */
  private long progressAt = System.nanoTime();

  private long appliedSlot;

  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private SpaceReclaimWaiter(SharedResources resources, RpcResponder<?> call) {
    this.resources = resources;
    this.call = call;
    call.continueWithoutQuorum(); // This class has its own limit on the time without a leader.
    monitor = resources.nodeApi().monitor();
  }

  /**
   * Waits for all compactions that any member has acknowledged. The stage fails if there is no
   * leader for the maximum request timeout, or if the deletion stalls.
   */
  static CompletionStage<Void> await(SharedResources resources, RpcResponder<?> call) {
    SpaceReclaimWaiter space = new SpaceReclaimWaiter(resources, call);
    return space.catchUp().thenCompose(space::awaitSweep);
  }

  /**
   * Like {@link #await}, for a compaction that this node has just applied. The stage never fails
   * with an error that clients retry, because a repeated compaction would be refused.
   */
  static CompletionStage<Void> awaitOwn(SharedResources resources, RpcResponder<?> call) {
    return new SpaceReclaimWaiter(resources, call).awaitSweep(0);
  }

  /**
   * Frees all disk space that can be freed on this node. The stage fails if that is impossible, or
   * if the disk stays nearly full.
   */
  static CompletionStage<Void> awaitDisk(SharedResources resources, RpcResponder<?> call) {
    SpaceReclaimWaiter space = new SpaceReclaimWaiter(resources, call);
    space.awaitMerge(resources.nodeApi().admin().reclaimSpace());
    return space.done;
  }

  private void awaitMerge(CompletableFuture<Void> merged) {
    if (merged.isDone()) {
      merged
          .handle((none, e) -> Optional.ofNullable(e).map(Causes::message))
          .join()
          .ifPresentOrElse(
              this::notReclaimed, () -> awaitRoom(System.nanoTime() + MEASURED_WITHIN.toNanos()));
    } else if (call.isClosed()) {
      notReclaimed("the merge continues");
    } else if (!monitor.summary().isUp(Role.LEARNER)) {
      notReclaimed("its learner is not running");
    } else {
      resources.loop().after(POLL_INTERVAL, () -> awaitMerge(merged));
    }
  }

  private void notReclaimed(String reason) {
    fail(monitor.summary().node() + " has not freed the space of deleted data: " + reason);
  }

  private void awaitRoom(long until) {
    DiskUse disk = monitor.disk().use();
    if (!disk.nearlyFull()) {
      done.complete(null);
    } else if (call.isClosed() || System.nanoTime() - until >= 0) {
      fail(
          String.format(
              Locale.ROOT,
              "the disk of %s is still nearly full, with %d MiB free (no compacted data is left): free or add disk space or, while more than synod.limits.low-space-bytes is free, delete more keys and compact the history",
              monitor.summary().node(),
              disk.freeBytes() >> 20));
    } else {
      resources.loop().after(POLL_INTERVAL, () -> awaitRoom(until));
    }
  }

  private void fail(String message) {
    done.completeExceptionally(EtcdError.of(EtcdError.Code.FAILED_PRECONDITION, message));
  }

  /**
   * Applies compactions that other members have acknowledged. Without a leader, none can arrive.
   *
   * @return the compacted revision, or 0 without a leader
   */
  private CompletionStage<Long> catchUp() {
    if (!monitor.summary().ready()) {
      return CompletableFuture.completedFuture(0L);
    }
    return resources
        .store()
        .catchUp(call.timeout())
        .thenApply(reached -> ((Query.RevisionsAnswer) reached.answer()).compacted());
  }

  /**
   * @param compacted a revision that the status must show as compacted, because the status may be
   *     older than the view that was read
   */
  private CompletionStage<Void> awaitSweep(long compacted) {
    long now = System.nanoTime();
    ledAt = monitor.summary().leadership().isHeard() ? now : ledAt;
    long applied = monitor.summary().appliedSlot();
    progressAt = applied == appliedSlot ? progressAt : now;
    appliedSlot = applied;
    ReplicaStats replica = monitor.replica();
    Duration leaderTimeout = resources.nodeApi().config().timing().requestTimeoutMax();
    if (replica.compacted() >= compacted && !replica.sweeping()) {
      awaitAlarms(now + Math.min(CLEARED_WITHIN.toNanos(), call.timeout().toNanos() / 4));
    } else if (now - ledAt >= leaderTimeout.toNanos()
        || now - progressAt >= leaderTimeout.plus(STALL).toNanos()
        || call.isClosed()) {
      // Clients would repeat the call indefinitely after UNAVAILABLE.
      done.completeExceptionally(
          EtcdError.of(
              EtcdError.Code.DEADLINE_EXCEEDED,
              "the compacted history is not deleted yet; the deletion continues while there is a leader, and a quorum has disk space"));
    } else {
      resources.loop().after(POLL_INTERVAL, () -> awaitSweep(compacted));
    }
    return done;
  }

  private void awaitAlarms(long until) {
    ReplicaStats replica = monitor.replica();
    if (monitor.admission().overQuota().isEmpty()
        || resources.nodeApi().config().limits().isOverQuota(replica.dataBytes(), true)
        || System.nanoTime() - until >= 0) {
      done.complete(null);
    } else {
      resources.loop().after(POLL_INTERVAL, () -> awaitAlarms(until));
    }
  }
}
