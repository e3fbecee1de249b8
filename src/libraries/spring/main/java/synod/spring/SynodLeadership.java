package synod.spring;

import java.util.Optional;
import java.util.function.Consumer;
import synod.client.Ownership;

/**
 * This application instance's participation in the election {@code synod.election.name}. The
 * instance is a candidate while its application context is running, even during outages of the
 * store. For scheduled methods, use {@link LeaderOnly}.
 *
 * <p>Thread-safe. No method waits for the store.
 */
public interface SynodLeadership {
  /** Returns the election's name. */
  String name();

  /**
   * Returns whether this instance is currently the leader. Leadership can end right after this
   * check, so use {@link #runIfLeader} for work that only the leader may do.
   */
  default boolean isLeader() {
    return current().isPresent();
  }

  /**
   * Returns this instance's leadership with its fencing token, or empty if it is not the leader.
   */
  Optional<Ownership> current();

  /**
   * Runs a task on the calling thread if this instance is the leader. Neither a shutdown nor {@link
   * #resign} hands leadership over before the task has returned. The task's exceptions propagate to
   * the caller.
   *
   * <p>The thread is interrupted if leadership is lost, or if the task is still running after
   * Spring has stopped its schedulers and executors. A paused process cannot notice a loss in time,
   * so writes to other systems should carry the {@link Ownership#token fencing token}.
   *
   * @return false if the task did not run, because this instance is not the leader or has begun to
   *     hand over
   */
  boolean runIfLeader(Consumer<? super Ownership> task);

  /**
   * Gives up leadership, if this instance has it, and moves to the end of the candidate queue. No
   * further leader-only task starts, and the handover follows when the running tasks have returned.
   * This method does not wait, so such a task may call it.
   */
  void resign();
}
