package synod.node.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.node.message.RoleMessage;
import synod.node.status.NodeEvent;
import synod.node.status.NodeStatus;
import synod.paxos.Role;
import synod.storage.file.TransientStorageFailure;

/**
 * One role of this node across its incarnations: holds what the next one must know of the earlier
 * ones, and shows in the node's status and events whether the role is up. May be used by any
 * thread.
 */
public final class RoleLifecycle {
  private final NodeContext node;
  private final Role role;
  private final RoleRef<? super RoleMessage> address;
  private long incarnations;

  /** The end of the downtime that the next incarnation has to wait for; null if there is none. */
  private Long downUntil;

  /** The last work on another thread of which the role hasn't seen the end. */
  private volatile CompletionStage<?> lastBlocking = CompletableFuture.completedStage(null);

  /** Why the storage that this role writes to has failed; null if it hasn't. */
  private volatile RuntimeException storageFailure;

  /** Whether the role takes no part, even if it restarts. */
  private volatile boolean barred;

  RoleLifecycle(NodeContext node, Role role, RoleRef<? super RoleMessage> address) {
    this.address = address;
    this.node = node;
    this.role = role;
  }

  public Role role() {
    return role;
  }

  // Between incarnations

  /** The number of the next incarnation, from 1. */
  public synchronized long nextIncarnation() {
    return ++incarnations;
  }

  /** The rest of a restarted role's downtime in nanoseconds; 0 if there is none. */
  public synchronized long downtimeLeft() {
    Long until = downUntil;
    downUntil = null;
    return until == null ? 0 : Math.max(0, until - node.now());
  }

  /**
   * @return the wall time at which the role is due back
   */
  private synchronized long stayDown(Duration downtime) {
    downUntil = node.now() + downtime.toNanos();
    return node.wallMillis() + downtime.toMillis();
  }

  /**
   * Work of the role that may block on the disk is done on another thread: its next incarnation
   * must wait for that to end.
   */
  public void blocks(CompletionStage<?> work) {
    lastBlocking = work;
  }

  /** The role has seen the end of its last blocking work. */
  public void blockingEnded() {
    lastBlocking = CompletableFuture.completedStage(null);
  }

  /** The last blocking work of which the role hasn't seen the end; completed if there is none. */
  public CompletionStage<?> lastBlocking() {
    return lastBlocking;
  }

  /**
   * The storage that this role writes to has failed: it must stop for good, even if it is just
   * being restarted.
   */
  void storageLost(RuntimeException cause) {
    storageFailure = cause;
    address.tell(new RoleMessage.StorageLost(cause));
  }

  /** Why the storage that this role writes to has failed; null if it hasn't. */
  public RuntimeException storageFailure() {
    return storageFailure;
  }

  // As status and events show it

  public void stopped(Duration downtime) {
    long back = stayDown(downtime);
    node.status().update(view -> view.withRole(role, old -> old.stopped(back)));
    node.events().publish(new NodeEvent.RoleStopped(node.name(), role, downtime));
  }

  public void failed(RuntimeException cause) {
    failed(0, String.valueOf(cause));
  }

  /** The role lacks a resource that may be available after this time, and is restarted then. */
  public void failed(TransientStorageFailure cause, Duration downtime) {
    failed(stayDown(downtime), cause.getMessage());
  }

  private void failed(long back, String reason) {
    node.status().update(view -> view.withRole(role, old -> old.failed(back, reason)));
    node.events().publish(new NodeEvent.RoleFailed(node.name(), role, reason));
  }

  public void failedForGood(String reason) {
    node.status().update(view -> view.withRole(role, old -> old.failedForGood(reason)));
    node.events().publish(new NodeEvent.RoleFailedForGood(node.name(), role, reason));
  }

  /** The node has lost its disk: the role takes no part, even if it restarts. */
  void bar(String reason) {
    barred = true;
    failedForGood(reason);
  }

  /** The role's actor has ended. Reports that, unless the actor did. */
  public void ended(String reason) {
    if (node.status().view().roles().get(role).state() != NodeStatus.RoleState.FAILED) {
      failedForGood(reason);
    }
  }

  /**
   * The role's writes are delayed, as by a stalled disk.
   *
   * @param reason empty when the delay is over
   */
  void delayed(String reason) {
    node.status().update(view -> view.withRole(role, old -> old.with(reason)));
  }

  public void recovering() {
    node.status()
        .update(
            view ->
                view.withRole(role, old -> barred ? old : old.in(NodeStatus.RoleState.RECOVERING)));
  }

  public void resumed(long incarnation) {
    node.status()
        .update(view -> view.withRole(role, old -> barred ? old : old.in(NodeStatus.RoleState.UP)));
    node.events().publish(new NodeEvent.RoleResumed(node.name(), role, incarnation));
  }
}
