package synod.node.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.CborSerializable;

/**
 * Sends messages to the actors with a given name on other nodes. Actors that are needed to serve
 * requests or to change the members use {@link Peers#connect}, because Akka's remoting can
 * quarantine a live peer until it restarts. Thread-safe.
 */
public final class PeerActors {
  private final String self;
  private final Supplier<Members> members;
  private final BiConsumer<NodeConfig.Node, CborSerializable> sender;

  PeerActors(
      String self,
      Supplier<Members> members,
      BiConsumer<NodeConfig.Node, CborSerializable> sender) {
    this.self = self;
    this.members = members;
    this.sender = sender;
  }

  /**
   * Creates an instance that sends through Akka's remoting. Actors are addressed by node address
   * and path, so that a node is reachable as soon as it has restarted.
   *
   * @param path the actor's path on each node, such as {@code /system/relay}
   */
  public PeerActors(
      ActorSystem<?> system, NodeConfig config, Supplier<Members> members, String path) {
    this(config.self().name(), members, remoting(system, config.clusterName(), path));
  }

  private static BiConsumer<NodeConfig.Node, CborSerializable> remoting(
      ActorSystem<?> system, String cluster, String path) {
    ActorRefResolver resolver = ActorRefResolver.get(system);
    Map<String, ActorRef<CborSerializable>> resolved = new ConcurrentHashMap<>();
    return (node, message) ->
        resolved
            .computeIfAbsent(node.akkaAddress(cluster) + path, resolver::resolveActorRef)
            .tell(message);
  }

  /** Sends a message, which may be lost. A message to an unknown node is dropped. */
  public void send(String to, CborSerializable message) {
    members.get().known(to).ifPresent(node -> sender.accept(node, message));
  }

  /** Sends a message to all current members except this node. */
  public void sendToOthers(CborSerializable message) {
    members.get().nodes().stream()
        .filter(node -> !node.name().equals(self))
        .forEach(node -> sender.accept(node, message));
  }
}
