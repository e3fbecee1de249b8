package synod.node;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.node.config.NodeConfig;
import synod.storage.TestRecords;

/** Creates what the membership core would report and publish. */
public final class TestMembers {
  /** The disk of every acceptor. */
  public static final String DISK = TestRecords.DISK;

  private TestMembers() {}

  /** Returns epoch 0 of a cluster of the configured nodes. */
  public static Members founding(NodeConfig config, String cluster) {
    Map<String, String> votes = new TreeMap<>();
    config.quorums().acceptors().forEach(name -> votes.put(name, DISK));
    return Members.initialMembers(cluster, "", config.nodes(), config.quorums(), votes);
  }

  /** Makes a node a voting member of its configured cluster. */
  public static void vote(TestFacts node) {
    publish(node, MemberState.VOTING, DISK);
  }

  /**
   * Publishes the view of a node whose configured cluster has formed. Every vote belongs to {@link
   * #DISK}.
   */
  public static void publish(TestFacts node, MemberState state, String disk) {
    publish(
        node, state, TestRecords.formed(NodeRecord.empty(disk), founding(node.config, "cluster")));
  }

  /** Publishes the view of the node n1, which has heard of no peer. */
  public static void publish(TestFacts node, MemberState state, NodeRecord stored) {
    node.wiring.publishMembers(
        new MembershipView(
            "n1",
            state,
            stored,
            stored.members(),
            stored.members(),
            new TreeMap<>(),
            new TreeMap<>(),
            List.of()));
  }
}
