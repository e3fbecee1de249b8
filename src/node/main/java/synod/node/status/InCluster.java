package synod.node.status;

/**
 * This node's membership state, as determined by the formation actor and the learner.
 *
 * @param id the cluster's id; null while the cluster has not formed
 */
public record InCluster(NodeStatus.Membership membership, String id) {}
