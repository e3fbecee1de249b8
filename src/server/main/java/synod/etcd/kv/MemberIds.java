package synod.etcd.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.rpc.EtcdError;
import synod.node.status.NodeStatus;

/**
 * The numeric cluster and member IDs that the etcd API uses. They are derived from the cluster ID
 * and the node names, so that all nodes agree on them. Thread-safe.
 */
public final class MemberIds {
  private static final long LEAST = 1L << 60;

  private final NodeStatus status;
  private final long member;
  private volatile long cluster;

  public MemberIds(NodeStatus status) {
    this.status = status;
    this.member = member(status.view().node());
  }

  /**
   * Builds a response header.
   *
   * @param revision the store's revision at the time of the request, or later
   * @throws EtcdError if the cluster has not formed yet
   */
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(cluster())
        .setMemberId(member)
        .setRevision(revision)
        .setRaftTerm(status.view().leader().round())
        .build();
  }

  /** Builds a response header with this replica's current revision. */
  public ResponseHeader header() {
    return header(status.view().revision());
  }

  private long cluster() {
    if (cluster == 0) {
      String id = status.view().clusterId();
      if (id == null) {
        throw EtcdError.NO_LEADER;
      }
      cluster = number("cluster " + id);
    }
    return cluster;
  }

  /** The member ID of the node with this name. */
  public static long member(String node) {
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
}
