package synod.model;

/**
 * A node that belongs to the cluster, whether or not it is running.
 *
 * @param host the host name or IP address at which the other members reach this member
 * @param peerPort the port for the other members
 * @param isVoter whether the member counts toward a quorum. That is true for a witness, and false
 *     for a learner and for a new member that has not caught up yet
 */
public record ClusterMember(String name, String host, int peerPort, boolean isVoter) {}
