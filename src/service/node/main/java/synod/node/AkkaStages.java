package synod.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps Akka's stages out of the node's code. They run even a plain {@code thenApply} in the common
 * pool, all of whose threads an embedding application may occupy.
 */
final class AkkaStages {
  private AkkaStages() {}

  /** Asks an actor. The stage completes on the thread that replies, which must not be blocked. */
  static <M, T> CompletionStage<T> ask(
      ActorRef<M> actor, Function<ActorRef<T>, M> question, Duration timeout, Scheduler scheduler) {
    return AskPattern.<M, T>ask(actor, question::apply, timeout, scheduler)
        .thenApplyAsync(answer -> answer, Runnable::run);
  }

  /** Runs a task on its own thread once the actor system has terminated. The task may block. */
  static void afterTermination(ActorSystem<?> system, Runnable task) {
    system
        .getWhenTerminated()
        .whenCompleteAsync(
            (done, failure) -> new Thread(task, "synod-stop").start(), Runnable::run);
  }
}
