package synod.http.io;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends infrequent requests to the node's actors. Each ask creates a temporary actor, so requests
 * for keys don't use this class.
 */
public final class Actors {
  private Actors() {}

  /**
   * @param who the actor's name in error messages
   * @return fails with a {@link Problem} if there is no such actor or it doesn't answer in time
   */
  public static <M, T> CompletionStage<T> ask(
      ActorSystem<?> system,
      String who,
      ActorRef<M> actor,
      Duration timeout,
      Function<ActorRef<T>, M> question) {
    if (actor == null) {
      throw new Problem(Problem.Type.UNAVAILABLE, "this node runs no " + who);
    }
    return AskPattern.ask(actor, question::apply, timeout, system.scheduler())
        .exceptionally(
            failure -> {
              throw new CompletionException(
                  new Problem(
                      Problem.Type.UNAVAILABLE,
                      "the " + who + " of this node gave no answer in time"));
            });
  }
}
