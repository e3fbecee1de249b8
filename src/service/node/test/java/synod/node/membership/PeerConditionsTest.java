package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.membership.Member;
import synod.membership.Members;
import synod.model.internal.Command;
import synod.model.internal.FormatVersion;
import synod.node.TestFacts;
import synod.node.role.RoleActorTest;
import synod.node.runtime.NodeContext;
import synod.node.state.LogReserve;
import synod.node.state.NodeCondition;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.FakeStorage;

class PeerConditionsTest {
  private static final Quorums QUORUMS = Quorums.majority(List.of("n1", "n2", "n3"));

  private final Map<String, NodeCondition> conditions = new TreeMap<>();

  @BeforeEach
  void allHaveRoom() {
    QUORUMS.acceptors().forEach(name -> report(name, false, false));
  }

  @Test
  void oneExceededQuotaRefusesPutsWhileItsNodeAnswers() {
    report("n2", false, true);
    assertThat(refusing()).containsExactly("n2");

    conditions.remove("n2");
    assertThat(refusing()).isEmpty();
  }

  @Test
  void fullDisksRefusePutsOnlyWhileNoQuorumHasRoom() {
    report("n1", true, false);
    assertThat(refusing()).isEmpty();
    report("n3", true, false);
    assertThat(refusing()).containsExactly("n1", "n3");
    report("n1", false, false);
    assertThat(refusing()).isEmpty();

    conditions.remove("n2");
    assertThat(refusing()).containsExactly("n3");
  }

  @Test
  void theRefusalNamesEachLimitAndItsRemedy() {
    assertThat(PeerConditions.whyNoPuts(refusing(), conditions)).isEmpty();

    report("n1", true, false);
    report("n2", false, true);
    report("n3", true, false);

    assertThat(PeerConditions.whyNoPuts(refusing(), conditions).orElseThrow())
        .containsSubsequence(
            "the disk quota of n2 is used up",
            "raise synod.storage.quota",
            "the disk of n1, n3 has less than twice synod.limits.low-space-bytes free",
            "add disk space");
  }

  @Test
  void theSmallestQuotaOfAReplicaLimitsStoredResultsUntilFullDisksRefusePuts() {
    assertThat(resultLimit()).isEqualTo(Long.MAX_VALUE);

    report("n1", new NodeCondition.Space(true, false, 0, 0, 9 << 20, 0));
    report("n2", new NodeCondition.Space(false, false, 0, 0, 8 << 20, 0));
    report("n3", new NodeCondition.Space(false, false, 0, 0, 7 << 20, 0));
    assertThat(resultLimit()).isEqualTo(8 << 20);

    report("n3", true, false);
    assertThat(resultLimit()).isEqualTo(PeerConditions.RESULTS_ON_FULL_DISKS);
  }

  @Test
  void aLogThatCannotBeTrimmedKeepsRoomForAChangeOfMembers() {
    Command small = new Command.Delete(new byte[10], Command.Condition.NONE, false);
    Command large = new Command.Delete(new byte[5_000], Command.Condition.NONE, false);
    assertThat(reserve(Map.of("n1", free(500), "n2", free(500), "n3", free(110)))).isEmpty();
    assertThat(reserve(Map.of("n1", free(110), "n2", free(110)))).isEmpty();
    assertThat(reserve(Map.of("n1", free(500), "n3", free(500)))).isEmpty();

    LogReserve near = reserve(Map.of("n1", free(500), "n3", free(125))).orElseThrow();
    assertThat(near.refusal(small)).isEmpty();
    assertThat(near.refusal(large).orElseThrow()).contains("the disk of n3", "start or replace n2");

    LogReserve reached = reserve(Map.of("n1", free(500), "n3", free(124))).orElseThrow();
    assertThat(reached.refusal(small).orElseThrow()).startsWith("all writes are refused");
    assertThat(reached.refusal(new Command.Tick())).isEmpty();
  }

  @Test
  void theNodesOverQuotaStayCurrentWhileTheLogReserveApplies() {
    TestFacts facts = new TestFacts(RoleActorTest.config());
    NodeContext node =
        facts.wiring.context(
            new FakeStorage(), () -> 0, () -> 0, new Random(1), FormatVersion.LATEST);
    PeerConditions limits =
        new PeerConditions(node, facts.membership.limits(), facts.monitor::replicaSize);
    Map<String, NodeCondition.Space> voting = Map.of("n1", free(500), "n3", free(125));
    conditions.remove("n2");
    report("n3", free(125));
    limits.apply(withWitness(), conditions, voting);
    assertThat(facts.monitor.admission().overQuota()).containsExactly("n3");

    report("n1", false, true);
    limits.apply(withWitness(), conditions, voting);

    assertThat(facts.monitor.admission().logReserve()).isPresent();
    assertThat(facts.monitor.admission().overQuota()).containsExactly("n1", "n3");
  }

  /** A disk whose acceptor refuses values below 100 free bytes. */
  private static NodeCondition.Space free(long bytes) {
    return new NodeCondition.Space(bytes < 200, false, bytes, 0, 0, 100);
  }

  private static Optional<LogReserve> reserve(Map<String, NodeCondition.Space> voting) {
    return PeerConditions.logReserve(withWitness(), voting);
  }

  /** Returns the members of a cluster whose member n3 is a witness. */
  private static Members withWitness() {
    List<Member> nodes = new ArrayList<>();
    Map<String, String> votes = new TreeMap<>();
    for (String name : QUORUMS.acceptors()) {
      Set<Role> roles = name.equals("n3") ? Set.of(Role.ACCEPTOR) : Set.of(Role.values());
      nodes.add(new Member(name, name, 1, 2, new Member.EtcdPort(2, false), roles));
      votes.put(name, name);
    }
    return Members.founding("cluster", "", nodes, QUORUMS, votes);
  }

  /** The limit in a cluster whose member n3 is a witness. */
  private long resultLimit() {
    return PeerConditions.resultLimit(List.of("n1", "n2"), refusing(), conditions);
  }

  private SortedSet<String> refusing() {
    return PeerConditions.refusingPuts(QUORUMS, conditions);
  }

  private void report(String name, boolean nearlyFull, boolean overQuota) {
    report(name, new NodeCondition.Space(nearlyFull, overQuota, 0, 0, 0, 0));
  }

  private void report(String name, NodeCondition.Space space) {
    conditions.put(
        name,
        new NodeCondition(
            "",
            "",
            space,
            new NodeCondition.Memory(0, 0, 0),
            new NodeCondition.Software("", 1, 1),
            List.of(),
            null,
            null,
            null,
            null,
            List.of(),
            List.of()));
  }
}
