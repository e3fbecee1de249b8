package synod.server.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import synod.node.NodeServices;
import synod.node.config.NodeConfig;
import synod.node.state.NodeFacts;
import synod.paxos.Role;

/** Describes nodes in etcd's terms, which both the etcd API and the metrics use. Thread-safe. */
public final class EtcdMembers {
  private static final long LEAST = 1L << 60;

  private EtcdMembers() {}

  /** The numeric ID of the cluster with this ID. */
  public static long clusterId(String id) {
    return number("cluster " + id);
  }

  /** The member ID of the node with this name. */
  public static long id(String node) {
    return number("member " + node);
  }

  /**
   * Derives an ID that always has 16 hex digits. etcdctl pads shorter IDs, which breaks scripts
   * that parse its output.
   */
  private static long number(String text) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      long number = ByteBuffer.wrap(digest).getLong() & Long.MAX_VALUE;
      return number < LEAST ? number + LEAST : number;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /**
   * Whether this node is a learner in etcd's sense: it neither votes nor leads, either because of
   * its roles or because it has lost its data.
   */
  public static boolean isLearner(NodeServices services) {
    String self = services.config().self().name();
    return services.status().view().membership() == NodeFacts.Membership.DATA_LOST
        || services.members().get().node(self).filter(EtcdMembers::isLearner).isPresent();
  }

  /** Whether the roles of a node make it a learner. */
  public static boolean isLearner(NodeConfig.Node node) {
    return !node.roles().contains(Role.ACCEPTOR) && !node.roles().contains(Role.PROPOSER);
  }
}
