package synod.node.request;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import synod.membership.MembershipView;
import synod.node.config.NodeConfig;
import synod.node.state.AdmissionLimits;
import synod.node.state.AuthState;
import synod.node.state.Fact;
import synod.node.state.NodeSummary;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaStats;
import synod.node.state.RoleStatus;
import synod.paxos.Role;
import synod.store.ReadViews;

/**
 * What the request service reads, and the queue in which it hands them to the gateway.
 *
 * @param views the read views of this node's replica
 * @param summary explains a refusal. It is built at each read, so the checks that every request
 *     passes use the single facts
 * @param whyStalled see {@link synod.node.health.NodeMonitor#whyStalled}
 */
public record RequestInputs(
    NodeConfig config,
    RequestQueue queue,
    ReadViews views,
    Supplier<NodeSummary> summary,
    Supplier<Optional<String>> whyStalled,
    Fact<MembershipView> membership,
    Fact<Map<Role, RoleStatus>> roles,
    AuthState access,
    Fact<AdmissionLimits> limits,
    Fact<ReplicaStats> replica,
    Fact<ReplicaSize> size) {}
