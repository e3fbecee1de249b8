package synod.node.request;

import java.util.function.Supplier;
import synod.node.config.NodeConfig;
import synod.node.state.AccessKnowledge;
import synod.node.state.AdmissionLimits;
import synod.node.state.Fact;
import synod.node.state.NodeSummary;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaView;
import synod.node.state.RequestQueue;
import synod.store.ReadViews;

/**
 * What the entrance for requests reads, and the queue in which it hands them to the gateway.
 *
 * @param views the read views of this node's replica
 */
public record RequestInputs(
    NodeConfig config,
    RequestQueue queue,
    ReadViews views,
    Supplier<NodeSummary> summary,
    AccessKnowledge access,
    Fact<AdmissionLimits> limits,
    Fact<ReplicaView> replica,
    Fact<ReplicaSize> size) {}
