package synod.node.peer;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.io.TcpMessage;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.node.peer.channel.PeerPort;

/**
 * Routes Akka's remoting through the {@link PeerPort}, and replaces dead Akka connections. Akka has
 * no public API for either task, so this class depends on the internals of Akka 2.8.
 */
public final class AkkaRemoting {
  private static final String MAX_FRAME = "akka.remote.artery.advanced.maximum-frame-size";

  private AkkaRemoting() {}

  /**
   * Binds a node's peer port.
   *
   * @param channels takes over the connections that are not Akka's
   * @throws StartException if the port can't be bound
   */
  public static void listen(PeerPort port, NodeConfig config, Consumer<Channel> channels) {
    Member at = config.listening();
    try {
      port.listen(new InetSocketAddress(at.host(), at.peerPort()), channels);
    } catch (IOException e) {
      String address = Hosts.withPort(at.host(), at.peerPort());
      throw new StartException(
          at.name() + " can't listen on " + address + ": " + e.getMessage(), e);
    }
  }

  /** Forwards incoming Akka connections to the loopback port that the actor system has bound. */
  public static void share(PeerPort port, ActorSystem<?> system) {
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) Adapter.toClassic(system)).provider();
    Address bound = ((ArteryTransport) provider.transport()).bindAddress().address();
    port.forwardAkkaTo(
        new InetSocketAddress(bound.getHost().orElseThrow(), bound.getPort().orElseThrow()),
        system.settings().config().getBytes(MAX_FRAME).intValue());
  }

  /**
   * Aborts all connections of the actor system, which then reopens them. Akka would otherwise keep
   * writing to a dead machine until TCP times out, after about 15 minutes. Akka's connection actors
   * do not expose their peer addresses, so connections to healthy nodes are briefly interrupted
   * too.
   */
  static void reconnect(ActorSystem<?> system) {
    Adapter.toClassic(system)
        .actorSelection("/system/IO-TCP/selectors/*/*")
        .tell(TcpMessage.abort(), ActorRef.noSender());
  }
}
