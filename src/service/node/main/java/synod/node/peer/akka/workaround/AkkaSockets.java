package synod.node.peer.akka.workaround;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.time.Duration;

/** Works around two states that the sockets of Akka's remoting never leave. Thread-safe. */
public final class AkkaSockets {
  /**
   * The listener and the connections, whose references Akka does not expose. Each kind ignores the
   * commands for the other.
   */
  private static final String TCP_ACTORS = "/system/IO-TCP/selectors/*/*";

  /** Longer than Akka's {@code shutdown-flush-timeout}, so that the last messages are delivered. */
  private static final Duration ABORT_INTERVAL = Duration.ofMillis(750);

  private AkkaSockets() {}

  /**
   * Makes a stalled listener accept again, and has no effect on a working one. Akka asks for the
   * next connection only after it has admitted one, so it stops accepting once it has refused a
   * connection beyond {@code akka.io.tcp.max-channels}. Anyone who can reach the port can cause
   * that, even with TLS.
   */
  public static void resumeAccepting(ActorSystem<?> system) {
    tellAll(system, TcpMessage.resumeAccepting(1));
  }

  /**
   * Aborts the remaining connections of a terminating actor system, until it has terminated.
   *
   * <p>Akka fails all streams of its remoting, and keeps its port and threads until they have
   * ended. If the inbound control stream ends first, it completes the outbound ones before they
   * fail. Their TLS stage ignores completion, so they would wait until the peer disconnects.
   */
  public static void abortRemaining(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(
            ABORT_INTERVAL,
            ABORT_INTERVAL,
            () -> tellAll(system, TcpMessage.abort()),
            system.executionContext());
  }

  private static void tellAll(ActorSystem<?> system, Tcp.Command command) {
    system.classicSystem().actorSelection(TCP_ACTORS).tell(command, ActorRef.noSender());
  }
}
