package synod.node.state;

import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;

/**
 * The users and roles with which this node authorizes clients, and whether they can be trusted yet.
 * The learner writes the users and roles. Any thread may read.
 */
public final class AccessKnowledge {
  private final FactWaiters waiters;

  /** The users and roles; null until a replica on this node has opened its state. */
  private volatile @Nullable AccessControl control;

  private volatile boolean hasBeenCurrent;

  AccessKnowledge(FactWaiters waiters) {
    this.waiters = waiters;
  }

  /**
   * Returns the users and roles in this node's replica. They are at least as recent as any response
   * that the replica has produced.
   */
  public AccessControl control() {
    AccessControl known = control;
    return known == null ? AccessControl.NONE : known;
  }

  /**
   * Whether {@link #control} can be used to authorize clients. A replica that has no users may
   * simply be lagging. Such a replica is trusted only after it has caught up at least once since
   * this node started.
   */
  public boolean isKnown() {
    return hasBeenCurrent || control().isEnabled();
  }

  /** Whether the replica has caught up with a leader since startup. Stale reads wait until then. */
  public boolean hasBeenCurrent() {
    return hasBeenCurrent;
  }

  /**
   * Records whether the replica is up to date. A quorum's answer to a request confirms this. On a
   * node that cannot send requests, the membership actor relies on another node's report.
   */
  public void confirmCurrent(boolean isCurrent) {
    hasBeenCurrent = isCurrent;
    waiters.wake();
  }

  public void control(AccessControl present) {
    control = present;
    if (!hasBeenCurrent) {
      waiters.wake();
    }
  }
}
