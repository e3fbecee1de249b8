package synod.node.peer.guard;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.io.TcpMessage;

/**
 * Revives the listener on Akka's port. Akka asks for the next connection only after it has admitted
 * one, so it stops accepting once it has refused a connection beyond {@code
 * akka.io.tcp.max-channels}. Anyone who can reach the port can cause that, even with TLS.
 */
public final class AkkaListener {
  /** Akka does not expose the listener's reference. Its siblings ignore the message. */
  private static final String TCP_ACTORS = "/system/IO-TCP/selectors/*/*";

  private AkkaListener() {}

  /** Makes a stalled listener accept again. Has no effect on a working listener. Thread-safe. */
  public static void resume(ActorSystem<?> system) {
    system
        .classicSystem()
        .actorSelection(TCP_ACTORS)
        .tell(TcpMessage.resumeAccepting(1), ActorRef.noSender());
  }
}
