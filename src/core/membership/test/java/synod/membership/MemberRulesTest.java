package synod.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;

class MemberRulesTest {
  private static final Set<Role> ALL = Set.of(Role.values());

  static Member voter(String name) {
    return new Member(name, name + ".lab", 25520, 8080, ALL);
  }

  @Test
  void allProblemsAreReportedAtOnce() {
    assertThat(MemberRules.problems(List.of(voter("n1"), voter("n1"), voter("n 2"))))
        .containsExactly(
            "two nodes are named n1",
            "n1 and n1 both use n1.lab:25520: each node on one host needs its own peer-port and client-port",
            "\"n 2\" is not a valid node name: use 1 to 64 letters, digits, \"-\", \"_\" or \".\"",
            "\"n 2.lab\" is not a valid host");
    // Invalid addresses must be rejected, because all nodes would read them from the log.
    Member odd = new Member("n1", "a_b:1", 0, 65536, ALL);
    assertThat(MemberRules.problems(List.of(odd)))
        .containsExactly(
            "\"a_b:1\" is not a valid host. Java's URLs allow no underscore in a host name, so use an alias without one, or the IP address",
            "n1 has the invalid port 0",
            "n1 has the invalid port 65536");
  }

  /** Each node knows only its own client port. */
  @Test
  void nodesStartedByEtcdsFlagsNeedNoKnownPortsForClients() {
    assertThat(
            MemberRules.problems(
                List.of(
                    new Member("a", "host", 2380, 2379, ALL),
                    new Member("b", "host", 2381, 0, ALL),
                    new Member("c", "host", 2382, 0, ALL))))
        .isEmpty();
  }

  @Test
  void onlyTheRolesOfAVoterOrAReplicaAreAccepted() {
    List<String> accepted = new ArrayList<>();
    for (int bits = 0; bits < 1 << ALL.size(); bits++) {
      int chosen = bits;
      Member node =
          voter("n2")
              .withRoles(
                  ALL.stream()
                      .filter(role -> (chosen >> role.ordinal() & 1) == 1)
                      .collect(Collectors.toSet()));
      if (MemberRules.problems(List.of(voter("n1"), node)).isEmpty()) {
        accepted.add(
            node.kind().label() + " " + node.roles().stream().map(Role::label).sorted().toList());
      }
    }
    assertThat(accepted)
        .containsExactlyInAnyOrder(
            "voter [acceptor, gateway, learner, proposer]",
            "voter [acceptor, gateway, learner]",
            "replica [learner]",
            "replica [gateway, learner]",
            "replica [learner, proposer]",
            "replica [gateway, learner, proposer]");
  }

  @Test
  void aClusterNeedsAVoterAndAProposer() {
    assertThat(MemberRules.problems(List.of(voter("r").withRoles(Set.of(Role.LEARNER)))))
        .containsExactly(
            "no node is a voter, with the roles acceptor, learner and gateway",
            "no node has the role proposer");
  }

  @ParameterizedTest
  @CsvSource({
    "s-*@s-*.svc:2380, s-3, s-3.svc, 2380, true",
    "s-*@s-*.svc:2380, t-3, s-3.svc, 2380, false",
    "s-*@s-*.svc:2380, s-3, s-3.evil.svc, 2380, false",
    "s-*@s-*.svc:2380, s-3, s-3.svc.evil, 2380, false",
    "s-*@s-*.svc:2380, s-3, s-3xsvc, 2380, false",
    "s-*@s-*.svc:2380, s-3, s-3.svc, 23800, false",
    "*@10.0.0.*:*, n4, 10.0.0.17, 1, true",
    "*@10.0.0.*:*, n4, 10.0.0.17.evil, 1, false",
    "*@[fd00::*]:1, n4, fd00::17, 1, true",
    "*@[fd00::*]:1, n4, fd00::1:17, 1, false",
  })
  void anAsteriskInAnAllowedPatternStandsForOnePartOfANameOrAddress(
      String pattern, String name, String host, int port, boolean isAllowed) {
    Duration any = Duration.ofSeconds(1);
    PaxosSettings paxos =
        new PaxosSettings(any, any.multipliedBy(3), any.multipliedBy(6), any, 1, 1 << 10, 1 << 10);
    MembershipSettings settings =
        new MembershipSettings(
            voter("n1"), List.of(), null, true, List.of(pattern), true, false, paxos);

    assertThat(settings.allows(new Member(name, host, port, 0, ALL))).isEqualTo(isAllowed);
  }
}
