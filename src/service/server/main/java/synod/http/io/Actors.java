package synod.http.io;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.node.NodeServices;

/**
 * Sends infrequent requests to the node's actors. Key-value requests do not use this class, because
 * Akka's ask pattern creates a temporary actor for each request.
 */
public final class Actors {
  private Actors() {}

  /**
   * @param who the actor's name in error messages
   * @return a stage that fails with a {@link Problem} if the actor does not exist or does not reply
   *     in time
   */
  public static <M, T> CompletionStage<T> ask(
      NodeServices services,
      String who,
      @Nullable ActorRef<M> actor,
      Duration timeout,
      Function<ActorRef<T>, M> question) {
    if (actor == null) {
      throw new Problem(Problem.Type.UNAVAILABLE, "this node runs no " + who);
    }
    return AskPattern.ask(actor, question::apply, timeout, services.system().scheduler())
        .exceptionally(
            failure -> {
              throw new Problem(
                  Problem.Type.UNAVAILABLE, "the " + who + " of this node did not answer in time");
            });
  }

  /** The actor system's executor for work that blocks, such as reading files. */
  public static Executor blocking(NodeServices services) {
    return services.system().dispatchers().lookup(DispatcherSelector.blocking());
  }
}
