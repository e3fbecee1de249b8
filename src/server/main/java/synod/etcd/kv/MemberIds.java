package synod.etcd.kv;

import synod.etcd.messages.ResponseHeader;
import synod.etcd.rpc.EtcdError;
import synod.node.health.NodeStatus;
import synod.server.members.EtcdMembers;

/**
 * The numeric cluster and member IDs that the etcd API uses. They are derived from the cluster ID
 * and the node names, so that all nodes agree on them. Thread-safe.
 */
public final class MemberIds {
  private final NodeStatus status;
  private volatile long member;
  private volatile long cluster;

  public MemberIds(NodeStatus status) {
    this.status = status;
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
      member = EtcdMembers.id(status.members(), status.view().node());
      cluster = EtcdMembers.clusterId(id);
    }
    return cluster;
  }
}
