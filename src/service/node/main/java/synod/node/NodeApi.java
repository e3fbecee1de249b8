package synod.node;

import synod.node.admin.NodeAdmin;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.request.RequestService;
import synod.store.ReadViews;

/**
 * What a running node offers to a server or an application. None of it can publish a fact, and none
 * of it exposes an actor.
 *
 * @param requests the service for all reads and writes
 * @param views the read views of this node's replica
 * @param monitor reads the node's facts, and waits for them
 * @param admin changes the members, moves leadership and stops roles
 */
public record NodeApi(
    NodeConfig config,
    RequestService requests,
    ReadViews views,
    NodeMonitor monitor,
    NodeAdmin admin,
    NodeThreads threads) {}
