package synod.node.runtime;

/**
 * The parts of a node that every role actor needs. All of them outlive an actor's restart.
 *
 * @param node the configuration, storage, clocks, status and events
 * @param roles the addresses and lifecycles of this node's roles
 * @param participation the cluster's members, and whether this node may vote
 * @param peers sends Paxos messages to the roles of any node
 */
public record RoleEnvironment(
    NodeContext node, LocalRoles roles, Participation participation, Peers peers) {}
