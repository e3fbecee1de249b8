package synod.storage;

import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.Quorums;
import synod.paxos.Role;

/** Creates the records that the membership core would store. */
public final class TestRecords {
  /** The disk of every acceptor. */
  public static final String DISK = "disk";

  private TestRecords() {}

  /** Returns a record after its node has formed a cluster of one. */
  public static NodeRecord formed(NodeRecord before, String cluster) {
    Member n1 = new Member("n1", "127.0.0.1", 25521, 8081, Set.of(Role.values()));
    Quorums quorums = Quorums.majority(List.of("n1"));
    return formed(
        before, Members.initialMembers(cluster, "", List.of(n1), quorums, Map.of("n1", DISK)));
  }

  /** Returns a record after its node has formed the given cluster. */
  public static NodeRecord formed(NodeRecord before, Members members) {
    return new NodeRecord(
        NodeRecord.Stage.FORMED,
        before.disk(),
        before.restoredFrom(),
        List.of(),
        members,
        members,
        null,
        null);
  }
}
