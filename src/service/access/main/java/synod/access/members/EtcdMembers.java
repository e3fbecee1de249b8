package synod.access.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.node.NodeApi;

/** Describes nodes in etcd's terms, which both the etcd API and the metrics use. Thread-safe. */
public final class EtcdMembers {
  private static final long LEAST = 1L << 60;

  private EtcdMembers() {}

  /** The numeric ID of the cluster with this ID. */
  public static long clusterId(String id) {
    return number("cluster " + id);
  }

  /** The member ID of the named node. It stays the same when an added member gets its name. */
  public static long id(Members members, String node) {
    return number("member " + members.originalName(node));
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
   * Whether this node is a learner in etcd's sense: it has no vote, or its vote belongs to a lost
   * disk.
   */
  public static boolean isLearner(NodeApi nodeApi) {
    MemberState state = nodeApi.monitor().summary().membership();
    return state.kind() == MemberState.Kind.REPLICATING
        || hasLostDisk(nodeApi)
        || nodeApi.monitor().members().isAbsent(nodeApi.config().self().name());
  }

  /** Whether this node is an acceptor whose vote belongs to another disk. */
  public static boolean hasLostDisk(NodeApi nodeApi) {
    MembershipView view = nodeApi.monitor().membership();
    Members members = view.members();
    return members != null && members.hasLostDisk(view.name(), view.durable().disk());
  }
}
