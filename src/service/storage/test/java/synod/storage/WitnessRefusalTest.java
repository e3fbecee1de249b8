package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;

/** Tests the data of clusters that had a witness in release 1. */
class WitnessRefusalTest {
  private static final Member VOTER = member("a", Role.values());
  private static final Member WITNESS = member("w", Role.ACCEPTOR);
  private static final Members BEFORE_REMOVAL = epoch(1, List.of(VOTER, WITNESS), List.of());
  private static final Members AFTER_REMOVAL = epoch(2, List.of(VOTER), List.of(WITNESS));

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(strings = {"a", "w"})
  void aClusterWithAWitnessIsRefusedUntouched(String node) {
    store(node, BEFORE_REMOVAL);

    assertRefused(node, "with Synod 1.2.0, add a voter and remove each witness");
  }

  @Test
  void aRemovedWitnessCannotServeAsAReplica() {
    store("w", AFTER_REMOVAL);

    assertRefused("w", "use an empty data directory");
  }

  @Test
  void aVoterOpensItsDirectoryOnceTheWitnessIsRemoved() {
    store("a", AFTER_REMOVAL);

    try (DataDirectory opened = DataDirectory.open(data, "synod", "a")) {
      assertThat(opened.identity().membership().members()).isEqualTo(AFTER_REMOVAL);
    }
  }

  @Test
  void anEarlierEpochWithAWitnessCanBeReplayed() {
    Members replayed = Members.of(BEFORE_REMOVAL.toEpoch());

    assertThat(replayed.configuration().quorums().acceptors()).containsExactly("a", "w");
    assertThat(replayed.configuration().learners()).containsExactly("a");
  }

  /** The refusal must not count as damage, because self-repair would move the data aside. */
  private void assertRefused(String node, String advice) {
    assertThatThrownBy(() -> DataDirectory.open(data, "synod", node))
        .hasMessageContaining(advice)
        .isInstanceOfSatisfying(
            StorageRefusedException.class, e -> assertThat(e.isDamage()).isFalse());
    assertThat(data.toFile().list()).containsExactly(Identity.FILE);
  }

  private void store(String node, Members members) {
    Members founding = epoch(0, List.of(VOTER, WITNESS), List.of());
    Identity.create(
        data.resolve(Identity.FILE),
        "synod",
        node,
        new NodeRecord(
            NodeRecord.Stage.FORMED, node, "", List.of(), members, founding, null, null));
  }

  private static Member member(String name, Role... roles) {
    return new Member(name, name, 1, 2, new Member.EtcdPort(2, false), Set.of(roles));
  }

  private static Members epoch(long number, List<Member> nodes, List<Member> former) {
    TreeMap<String, String> votes = new TreeMap<>();
    nodes.forEach(node -> votes.put(node.name(), node.name()));
    return new Members(
        "cluster",
        "",
        number,
        number + 1,
        number,
        nodes,
        former,
        Quorums.majority(votes.keySet()),
        votes,
        new TreeMap<>());
  }
}
