package synod.node.role.life;

import java.time.Duration;
import synod.node.message.RoleProtocol;

/**
 * Schedules the two messages that a role sends to itself on behalf of its core, so that at most one
 * of each is pending. Used only by the role's actor.
 */
public final class RoleTimers {
  /** The messages that were queued before this one are handled, so their batch is complete. */
  public record Flush() implements RoleProtocol.Internal {}

  /** A timeout of the core may have expired. */
  public record WakeUp() implements RoleProtocol.Internal {}

  private final RoleLife life;
  private boolean flushQueued;
  private long timerDue = Long.MAX_VALUE;

  public RoleTimers(RoleLife life) {
    this.life = life;
  }

  /** Queues a {@link Flush} after all messages received so far, so that it covers them all. */
  public void flushIf(boolean isWanted) {
    if (isWanted && !flushQueued) {
      flushQueued = true;
      life.context().getSelf().tell(new Flush());
    }
  }

  public void flushArrived() {
    flushQueued = false;
  }

  /**
   * Schedules a {@link WakeUp} for a time of the node's clock, unless an earlier one is pending.
   */
  public void wakeUpAt(long due) {
    if (due < timerDue) {
      timerDue = due;
      long delay = Math.max(1_000_000, due - life.env().node().now());
      life.timers().startSingleTimer(new WakeUp(), Duration.ofNanos(delay));
    }
  }

  public void wakeUpArrived() {
    timerDue = Long.MAX_VALUE;
  }
}
