package synod.node.service;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.ChaosMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.LeaderMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.MembersMessage;
import synod.node.message.RelayMessage;
import synod.node.status.NodeEvents;
import synod.node.status.NodeStatus;
import synod.store.ReadViews;
import synod.wire.NodeLoop;

/**
 * The services that a running node provides to higher-level modules.
 *
 * @param loop the thread that runs the roles; its tasks must not block
 * @param members supplies the current members
 * @param gateway null on a node without that role
 * @param learner answers a {@link LearnerMessage.DigestQuery}; null on a node without that role
 * @param membership changes the members
 * @param leadership transfers leadership to another node
 * @param relay exchanges the live view of the cluster with the other nodes
 */
public record NodeServices(
    ActorSystem<?> system,
    NodeLoop loop,
    NodeConfig config,
    Supplier<Members> members,
    NodeStatus status,
    NodeEvents events,
    @Nullable ActorRef<GatewayMessage> gateway,
    ActorRef<ChaosMessage> chaos,
    @Nullable ActorRef<LearnerMessage> learner,
    ActorRef<MembersMessage> membership,
    ActorRef<LeaderMessage> leadership,
    ActorRef<RelayMessage> relay) {
  /** The read views of this node's replica. */
  public ReadViews views() {
    return status.views();
  }
}
