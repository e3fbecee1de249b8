package synod.node.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.CborSerializable;

/**
 * The actors that have the same path on all nodes. They are addressed by their nodes' configured
 * addresses, so that a node is reachable as soon as it has restarted. Thread-safe.
 */
public final class PeerActors {
  private final ActorRefResolver resolver;
  private final NodeConfig config;
  private final Supplier<Members> members;
  private final String path;
  private final Map<NodeConfig.Node, ActorRef<CborSerializable>> resolved =
      new ConcurrentHashMap<>();

  /**
   * @param path the actor's path on each node, such as {@code /user/acceptor}
   */
  public PeerActors(
      ActorSystem<?> system, NodeConfig config, Supplier<Members> members, String path) {
    this.resolver = ActorRefResolver.get(system);
    this.config = config;
    this.members = members;
    this.path = path;
  }

  /** Sends a message, which may be lost. A message to an unknown node is dropped. */
  public void send(String to, CborSerializable message) {
    members
        .get()
        .known(to)
        .ifPresent(node -> resolved.computeIfAbsent(node, this::resolve).tell(message));
  }

  /** Sends a message to all current members except this node. */
  public void sendToOthers(CborSerializable message) {
    members.get().nodes().stream()
        .map(NodeConfig.Node::name)
        .filter(name -> !name.equals(config.self().name()))
        .forEach(name -> send(name, message));
  }

  private ActorRef<CborSerializable> resolve(NodeConfig.Node node) {
    return resolver.resolveActorRef(node.akkaAddress(config.clusterName()) + path);
  }
}
