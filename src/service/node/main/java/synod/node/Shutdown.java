package synod.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.node.config.NodeConfig;
import synod.node.message.GatewayMessage;
import synod.node.message.ProposerMessage;
import synod.node.runtime.LocalRoles;
import synod.platform.concurrent.Timers;

/** The steps in which a node's actors stop. */
final class Shutdown {

  /** Time allowed for the actor system to terminate after the node's roles have stopped. */
  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(3);

  private static final Log LOG = Log.of(Node.class);

  private final ActorSystem<?> system;

  Shutdown(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Completes when the roles, their blocking work and the actor system have stopped. Once the roles
   * have stopped, the actor system has {@link #TERMINATION_TIMEOUT} to terminate. Akka has no
   * timeout for the end of its remoting, and must never prevent a stop.
   */
  CompletionStage<Done> ended(CompletionStage<Done> rolesEnded) {
    CompletableFuture<Done> ended = new CompletableFuture<>();
    AkkaStages.afterTermination(system, () -> ended.complete(Done.done()));
    rolesEnded.thenRunAsync(
        () -> {
          if (ended.complete(Done.done())) {
            LOG.warn(
                "the connections to other nodes did not close in time, and are abandoned; no data is lost");
          }
        },
        Timers.delayed(TERMINATION_TIMEOUT, task -> new Thread(task, "synod-stop").start()));
    return ended.thenCompose(done -> rolesEnded);
  }

  /**
   * Registers the steps of a graceful shutdown. The node first announces that it is stopping and
   * transfers leadership, but keeps serving requests long enough for clients to switch to other
   * nodes. It then closes its HTTP port and finishes the requests in flight. Requests from Java
   * clients are finished last.
   *
   * @param announce publishes that the node is stopping
   */
  void addSteps(LocalRoles roles, Runnable announce, Duration drainTime) {
    String goingAway = CoordinatedShutdown.PhaseBeforeServiceUnbind();
    CoordinatedShutdown.get(system)
        .addTask(
            goingAway,
            "announce shutdown",
            () -> {
              announce.run();
              return Timers.completeOnTimeout(new CompletableFuture<>(), Done.done(), drainTime);
            });
    addTask(
        goingAway,
        "hand over leadership",
        roles.proposer().actor(),
        ProposerMessage.TransferLeadership::new);
    addTask(
        CoordinatedShutdown.PhaseServiceStop(),
        "finish requests",
        roles.gateway().actor(),
        GatewayMessage.Drain::new);
  }

  /**
   * Adds a shutdown step for a role, if the node runs that role. The shutdown continues even if the
   * step fails.
   */
  private <M> void addTask(
      String phase, String name, @Nullable ActorRef<M> role, Function<ActorRef<Done>, M> message) {
    if (role != null) {
      CoordinatedShutdown.get(system)
          .addTask(
              phase,
              name,
              () ->
                  AkkaStages.ask(
                          role, message, NodeConfig.SHUTDOWN_STEP_TIMEOUT, system.scheduler())
                      .handle((done, error) -> Done.done()));
    }
  }
}
