package synod.node.state;

import org.jspecify.annotations.Nullable;

/**
 * This node's membership state, as determined by the formation actor and the learner.
 *
 * @param id the cluster's id; null while the cluster has not formed
 * @param waitingFor what the node needs to form or find its cluster, or to get the vote that it
 *     should have; empty if it needs nothing
 */
public record InCluster(NodeFacts.Membership membership, @Nullable String id, String waitingFor) {
  static final InCluster STARTING =
      new InCluster(NodeFacts.Membership.FORMING, null, "this node is starting");

  public boolean isForming() {
    return membership == NodeFacts.Membership.FORMING;
  }

  /**
   * Returns the explanation, for operators and clients, of why a node that {@link #isForming} does
   * not serve requests.
   */
  public String whyForming() {
    return "the cluster has not formed yet, or has not been found: " + waitingFor;
  }
}
