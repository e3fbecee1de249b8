package synod.api.etcd.kv;

import java.util.concurrent.atomic.AtomicLong;
import synod.access.members.EtcdMembers;
import synod.access.serving.ServingNode;
import synod.api.etcd.rpc.EtcdError;
import synod.etcd.messages.ResponseHeader;
import synod.paxos.Ballot;

/**
 * The numeric cluster and member IDs that the etcd API uses. They are derived from the cluster ID
 * and the node names, so that all nodes agree on them. Thread-safe.
 */
public final class MemberIds {
  /**
   * The factor of the epoch in a term. It is a power of ten, so that people can read both parts.
   */
  private static final long ROUNDS_PER_EPOCH = 1_000_000;

  private final ServingNode node;
  private final AtomicLong term = new AtomicLong();
  private volatile long member;
  private volatile long cluster;

  public MemberIds(ServingNode node) {
    this.node = node;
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
        .setRaftTerm(term())
        .build();
  }

  /** Builds a response header with this replica's current revision. */
  public ResponseHeader header() {
    return header(node.revision());
  }

  /**
   * Returns what etcd calls the term: the highest known ballot, as a number that never decreases.
   * The round alone would not do, because a later epoch may begin with a lower round.
   */
  public long term() {
    long known = term(node.highestBallot());
    return known > term.get() ? term.accumulateAndGet(known, Math::max) : term.get();
  }

  private static long term(Ballot ballot) {
    return ballot.epoch() * ROUNDS_PER_EPOCH + Math.min(ballot.round(), ROUNDS_PER_EPOCH - 1);
  }

  private long cluster() {
    if (cluster == 0) {
      String id = node.clusterId();
      if (id == null) {
        throw EtcdError.NO_LEADER;
      }
      member = EtcdMembers.id(node.members(), node.name());
      cluster = EtcdMembers.clusterId(id);
    }
    return cluster;
  }
}
