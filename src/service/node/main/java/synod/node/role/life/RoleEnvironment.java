package synod.node.role.life;

import synod.node.peer.Peers;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;

/**
 * The parts of a node that every role actor needs. All of them outlive an actor's restart.
 *
 * @param node the configuration, storage, clocks, members and events
 * @param roles the addresses and lifecycles of this node's roles
 * @param peers sends Paxos messages to the roles of any node
 */
public record RoleEnvironment(NodeContext node, LocalRoles roles, Peers peers) {}
