package synod.node.peer;

import java.util.function.BiConsumer;
import synod.node.message.ActorMessage;

/**
 * Sends messages to the actors with a given name on other nodes. {@link Peers#connect} creates an
 * instance that uses the peer channel. Akka's remoting is not used, because it can quarantine a
 * live peer until it restarts. Thread-safe.
 */
public final class PeerActors {

  private final BiConsumer<String, ActorMessage> sender;

  /**
   * @param sender transmits a message to the actor on the given node
   */
  public PeerActors(BiConsumer<String, ActorMessage> sender) {

    this.sender = sender;
  }

  /** Sends a message, which may be lost. A message to an unknown node is dropped. */
  public void send(String to, ActorMessage message) {
    sender.accept(to, message);
  }
}
