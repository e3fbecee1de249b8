package synod.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.membership.Members;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvents;
import synod.node.health.NodeStatus;
import synod.node.message.ChaosMessage;
import synod.node.message.LeaderMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.MembersMessage;
import synod.node.message.RelayMessage;
import synod.node.peer.channel.NodeLoops;
import synod.node.request.Requests;
import synod.node.state.NodeState;
import synod.store.ReadViews;

/**
 * The services that a running node provides to higher-level modules.
 *
 * @param loops the threads of the roles and of the clients; their tasks must not block
 * @param members supplies the current members
 * @param requests the entrance for all reads and writes
 * @param learner answers a {@link LearnerMessage.DigestQuery}; null on a node without that role
 * @param membership changes the members
 * @param leadership transfers leadership to another node
 * @param relay exchanges the live view of the cluster with the other nodes
 */
public record NodeServices(
    ActorSystem<?> system,
    NodeLoops loops,
    NodeConfig config,
    Supplier<Members> members,
    NodeState state,
    NodeStatus status,
    NodeEvents events,
    Requests requests,
    ActorRef<ChaosMessage> chaos,
    @Nullable ActorRef<LearnerMessage> learner,
    ActorRef<MembersMessage> membership,
    ActorRef<LeaderMessage> leadership,
    ActorRef<RelayMessage> relay) {
  /** The read views of this node's replica. */
  public ReadViews views() {
    return state.views();
  }
}
