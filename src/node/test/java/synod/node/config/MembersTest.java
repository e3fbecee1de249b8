package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.membership.Member;
import synod.node.health.Reports;
import synod.node.membership.MembersCheck;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.role.RoleActorTest;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;

class MembersTest {
  private static final String CLUSTER = "cluster";
  private static final Set<Role> ALL = Set.of(Role.values());

  private final Members members =
      members(Map.of("n1", "d1", "n2", "d2", "n3", "d3"), node("n1"), node("n2"), node("n3"));

  private static Member node(String name) {
    return node(name, ALL);
  }

  private static Member node(String name, Set<Role> roles) {
    return new Member(name, name + ".lab", 25520, 8080, new Member.EtcdPort(2379, true), roles);
  }

  private static Members members(Map<String, String> disks, Member... nodes) {
    List<String> acceptors =
        List.of(nodes).stream()
            .filter(node -> node.roles().contains(Role.ACCEPTOR))
            .map(Member::name)
            .toList();
    return new Members(
        4,
        17,
        List.of(nodes),
        List.of(),
        List.of(),
        Quorums.majority(acceptors),
        new TreeMap<>(disks));
  }

  @Test
  void aNodeThatCatchesUpKnowsThatItsMembersAreOutdated() {
    for (long epoch : List.of(4L, 5L)) {
      MembersMessage.Report other = Reports.of("d2", epoch, 20, true, true, epoch);
      assertThat(
              new MembersMessage.Seen(members, new TreeMap<>(Map.of("n2", other)))
                  .isOutdated(RoleActorTest.config()))
          .isEqualTo(epoch == 5);
    }
    byte[] beforeItJoined = members(Map.of(), node("n2")).encode(CLUSTER);
    Members past =
        Members.of(
            new Epoch(4, 17, beforeItJoined), RoleActorTest.config(), members.quorums(), CLUSTER);
    assertThat(new MembersMessage.Seen(past, new TreeMap<>()).isOutdated(RoleActorTest.config()))
        .isTrue();
  }

  @Test
  void differencesOfAnOutdatedFileAreReportedPerNode() {
    Member beforeItMoved = new Member("n2", "attic", 25520, 8080, node("n2").etcdPort(), ALL);

    assertThat(members.differencesOf(members.nodes())).isEmpty();
    assertThat(members.differencesOf(List.of(node("n0"), node("n1"), beforeItMoved)))
        .containsExactly(
            "n2 is at n2.lab:25520", "n3 at n3.lab:25520 is missing", "n0 is not a member");
  }

  @Test
  void membersSurviveEncodingAndDecoding() {
    NodeConfig config = RoleActorTest.config();
    Member learner = node("n4", EnumSet.of(Role.LEARNER, Role.GATEWAY));
    Members some =
        new Members(
            4,
            17,
            List.of(node("n1"), node("n2"), learner),
            List.of(node("n9", Set.of())),
            List.of(),
            new Quorums(List.of("n1", "n2"), 2, 1),
            new TreeMap<>(Map.of("n1", "d1")));

    Members read =
        Members.of(new Epoch(4, 17, some.encode(CLUSTER)), config, config.quorums(), CLUSTER);

    assertThat(read.nodes()).isEqualTo(some.nodes());
    assertThat(read.former()).isEqualTo(some.former());
    assertThat(read.disks()).isEqualTo(some.disks());
    assertThat(read.configuration().quorums()).hasToString(some.quorums().toString());
    assertThat(read.configuration().epoch()).isEqualTo(4);
    assertThat(read.configuration().from()).isEqualTo(17);
  }

  @Test
  void theMembersOfARestoredBackupAreIgnored() {
    NodeConfig config = RoleActorTest.config();
    Members read =
        Members.of(new Epoch(4, 17, members.encode("another")), config, config.quorums(), CLUSTER);

    assertThat(read.nodes()).isEqualTo(config.nodes());
    assertThat(read.disks()).isEmpty();
    assertThat(read.epoch()).isEqualTo(4);
  }

  @Test
  void onlyTheDiskThatIsNamedHasAVote() {
    assertThat(members.admits("n1", "d1", false)).isTrue();
    assertThat(members.admits("n1", "new", true)).isFalse();
    assertThat(members.admits("n4", "d4", true)).isFalse();

    // No disks are recorded before the first membership change, so admission depends on whether the
    // node took part in forming the cluster.
    Members first = members(Map.of(), node("n1"));
    assertThat(first.admits("n1", "d1", true)).isTrue();
    assertThat(first.admits("n1", "d1", false)).isFalse();
  }

  @Test
  void allProblemsAreReportedAtOnce() {
    assertThat(
            MembersCheck.problems(
                List.of(node("n1"), node("n1"), node("n 2"), node("n3", Set.of(Role.ACCEPTOR)))))
        .containsExactly(
            "two nodes are named n1",
            "n1.lab:25520 is n1's Akka port, so n1's Akka port must be another",
            "n1.lab:8080 is n1's HTTP port, so n1's HTTP port must be another",
            "n1.lab:2379 is n1's etcd port, so n1's etcd port must be another",
            "\"n 2\" is not a valid node name",
            "\"n 2.lab\" is not a valid host",
            "n3 has no learner, which every member needs");
    assertThat(MembersCheck.problems(List.of(node("n1")))).isEmpty();

    // Invalid addresses must be rejected, because all nodes would read them from the log.
    Member odd = new Member("n1", "a_b:1", 25520, 8080, new Member.EtcdPort(-1, true), ALL);
    assertThat(MembersCheck.problems(List.of(odd)))
        .containsExactly("\"a_b:1\" is not a valid host", "n1 has the invalid port -1");
  }

  /**
   * Each node knows only its own client ports. The default etcd port may be another node's peer
   * port.
   */
  @Test
  void nodesStartedByEtcdsFlagsNeedNoKnownPortsForClients() {
    Member.EtcdPort byDefault = new Member.EtcdPort(2380, true);
    List<Member> nodes =
        List.of(
            new Member("a", "host", 2380, 2379, new Member.EtcdPort(2379, true), ALL),
            new Member("b", "host", 2381, 0, byDefault, ALL),
            new Member("c", "host", 2382, 0, byDefault, ALL));
    assertThat(MembersCheck.problems(nodes)).isEmpty();

    Member.EtcdPort same = new Member.EtcdPort(65536, true);
    assertThat(
            MembersCheck.problems(
                List.of(
                    new Member("a", "host", 2380, -1, byDefault, ALL),
                    new Member("b", "host", 2381, 65536, same, ALL))))
        .containsExactly(
            "a has the invalid port -1",
            "host:2380 is a's Akka port, so a's etcd port must be another",
            "b has the invalid port 65536");
  }

  @Test
  void aNodeThatCannotVoteIsNotPromoted() {
    Members next =
        members(Map.of("n1", "d1", "n2", "d2", "n4", "d4"), node("n1"), node("n2"), node("n4"));
    Report n1 = Reports.of("d1", 4, 5_000, true, true, 4);
    Report n4 = Reports.of("d4", 4, 5_000, true, false, 4);
    assertThat(objection(next, Map.of("n1", n1, "n4", n4))).isEmpty();

    String why = ": it gets a vote only once it runs and has caught up";
    assertThat(objection(next, Map.of("n1", n1))).isEqualTo("n4 doesn't answer" + why);
    assertThat(objection(next, Map.of("n1", n1, "n4", Reports.of("d4", 4, 100, true, false, 4))))
        .isEqualTo("n4 is 4900 slots behind" + why);
    assertThat(objection(next, Map.of("n1", n1, "n4", Reports.of("x", 4, 5_000, true, false, 4))))
        .isEqualTo("n4 has the disk x" + why);
  }

  /** An acceptor that votes in the current epoch may be unable to reach the next epoch. */
  @Test
  void theNewMembersMustHaveAHealthyQuorum() {
    Members next = members(Map.of("n1", "d1", "n2", "d2"), node("n1"), node("n2"));
    Report n1 = Reports.of("d1", 4, 5_000, true, true, 4);
    assertThat(objection(next, Map.of("n1", n1, "n2", Reports.of("d2", 4, 5_000, false, true, 4))))
        .isEqualTo(
            "2 acceptors must be healthy to continue, but only n1 is (n2 has a role that doesn't run, its log"
                + " says why)");
    assertThat(objection(next, Map.of()))
        .contains("none is (n1 doesn't answer; n2 doesn't answer)");
  }

  /** Without this check, a mistyped address would leave no quorum to undo the change. */
  @Test
  void movingAnAcceptorRequiresAHealthyQuorumWithoutIt() {
    Member moved = new Member("n1", "new.lab", 25520, 8080, new Member.EtcdPort(2379, true), ALL);
    Members next = members(members.disks(), moved, node("n2"), node("n3"));
    Report n1 = Reports.of("d1", 4, 5_000, true, true, 4);
    Report n2 = Reports.of("d2", 4, 5_000, true, true, 4);
    Report n3 = Reports.of("d3", 4, 5_000, true, true, 4);

    assertThat(objection(next, Map.of("n1", n1, "n2", n2, "n3", n3))).isEmpty();
    assertThat(objection(next, Map.of("n1", n1, "n2", n2)))
        .endsWith("only n2 is (n1 isn't known to be at its new address; n3 doesn't answer)");
    assertThat(objection(members(Map.of("n1", "d1"), moved), Map.of("n1", n1))).isEmpty();
  }

  private String objection(Members next, Map<String, Report> reports) {
    return MembersCheck.objection(next, new Seen(members, new TreeMap<>(reports)), 5_000);
  }
}
