package synod.node.status;

/**
 * This node's place in its cluster, as the formation actor and the learner have determined it.
 *
 * @param id the cluster's id; null while the cluster has not formed
 */
public record InCluster(NodeStatus.Membership membership, String id) {}
