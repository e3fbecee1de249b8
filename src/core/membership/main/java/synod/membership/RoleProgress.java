package synod.membership;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.paxos.Ballot;
import synod.store.LeaderHistory;

/**
 * The state of a node's Paxos roles at one moment.
 *
 * @param epoch the latest epoch before which the node has durably applied every slot
 * @param applied the last slot that the node has applied
 * @param chosen the highest slot that the node knows to be chosen
 * @param accepted the highest slot for which the node's acceptor has voted
 * @param leader the highest ballot of any known leader
 * @param leads whether this node is the leader
 * @param hearsLeader whether a leader with a quorum has recently been heard
 * @param accepts whether the acceptor is running and has room for new values
 * @param learns whether the learner is running, or is replaying the log for the first time
 * @param leaderHistory the leader history of the applied log; null until the learner has replayed
 *     the log once, or has failed permanently
 */
public record RoleProgress(
    long epoch,
    long applied,
    long chosen,
    long accepted,
    Ballot leader,
    boolean leads,
    boolean hearsLeader,
    boolean accepts,
    boolean learns,
    @Nullable LeaderHistory leaderHistory) {

  /** The progress of a node whose roles have not started. */
  public static final RoleProgress NONE =
      new RoleProgress(0, 0, 0, 0, Ballot.NONE, false, false, false, false, null);

  /** The slot of the last write of a client; 0 if there is none, or if it is not known yet. */
  public long lastWrite() {
    return leaderHistory == null ? 0 : leaderHistory.lastWrite();
  }

  boolean replays() {
    return learns && leaderHistory == null;
  }

  RoleProgress withRecentLeaderHistory() {
    return new RoleProgress(
        epoch,
        applied,
        chosen,
        accepted,
        leader,
        leads,
        hearsLeader,
        accepts,
        learns,
        leaderHistory == null ? null : leaderHistory.recent());
  }

  /** The parts that change rarely, and that peers therefore learn at once. */
  List<Object> urgentFields() {
    return List.of(epoch, leader, leads, hearsLeader, accepts, learns, leaderHistory == null);
  }

  void write(ByteWriter to) {
    to.varint(epoch).varint(applied).varint(chosen).varint(accepted);
    to.varint(leader.epoch()).varint(leader.round()).string(leader.proposer());
    to.varint(leader.incarnation()).bool(leads).bool(hearsLeader).bool(accepts).bool(learns);
    to.optional(leaderHistory, (out, each) -> each.write(out));
  }

  static RoleProgress read(ByteReader from) {
    return new RoleProgress(
        from.varint(),
        from.varint(),
        from.varint(),
        from.varint(),
        new Ballot(from.varint(), from.varint(), from.string(), from.varint()),
        from.bool(),
        from.bool(),
        from.bool(),
        from.bool(),
        from.optional(LeaderHistory::read));
  }
}
