package synod.node.runtime;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;

/**
 * Supervision strategies for a node's auxiliary actors. Without supervision, an exception would
 * stop an actor until the process restarts. The four role actors declare their own strategies.
 */
public final class Supervision {
  private static final Duration RESTART_MIN = Duration.ofMillis(100);
  private static final Duration RESTART_MAX = Duration.ofSeconds(5);

  private Supervision() {}

  /** Restarts the actor with backoff, since its startup may keep failing for a while. */
  public static <T> Behavior<T> restarting(Behavior<T> actor) {
    return Behaviors.supervise(actor)
        .onFailure(
            Exception.class, SupervisorStrategy.restartWithBackoff(RESTART_MIN, RESTART_MAX, 0.0));
  }

  /**
   * Resumes the actor after a failure, so that only the failed message is lost. Use this for actors
   * whose state cannot be rebuilt by a restart, and stays valid if a message is handled only in
   * part.
   */
  public static <T> Behavior<T> resuming(Behavior<T> actor) {
    return Behaviors.supervise(actor).onFailure(Exception.class, SupervisorStrategy.resume());
  }
}
