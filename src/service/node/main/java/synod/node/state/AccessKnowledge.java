package synod.node.state;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.node.message.NodeCondition;

/**
 * The users and roles with which this node authorizes clients, and whether they can be trusted yet.
 * The learner writes the users and roles, and the membership actor writes what other members have
 * reported about them. Any thread may read.
 */
public final class AccessKnowledge {
  /**
   * How long a replica may take to apply a change of the users that another member has reported. A
   * healthy replica needs milliseconds, and its clients must not notice each change.
   */
  public static final Duration USERS_LAG_MAX = Duration.ofSeconds(2);

  private final FactWaiters waiters;

  /** The users and roles; null until a replica on this node has opened its state. */
  private volatile @Nullable AccessControl control;

  private volatile boolean hasBeenCurrent;

  /** The latest users that another member reported at least {@link #USERS_LAG_MAX} ago. */
  private volatile NodeCondition.Users required = new NodeCondition.Users(0, false);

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
   * this node started. {@linkplain #isOutdated Outdated} users are never trusted.
   */
  public boolean isKnown() {
    return (hasBeenCurrent || control().isEnabled()) && !isOutdated();
  }

  /**
   * Whether this node has missed a change of the users for longer than {@link #USERS_LAG_MAX}. The
   * change does not matter if users are disabled both before and after it, because they then decide
   * nothing. A witness, which stores no users, depends on that exception.
   */
  public boolean isOutdated() {
    NodeCondition.Users reported = required;
    AccessControl own = control();
    return own.revision() < reported.revision() && (own.isEnabled() || reported.areEnabled());
  }

  /** Records the users that this node must have reached by now. */
  public void require(NodeCondition.Users reported) {
    required = reported;
    waiters.wake();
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
    boolean wasTrusted = hasBeenCurrent && !isOutdated();
    control = present;
    if (!wasTrusted) {
      waiters.wake();
    }
  }
}
