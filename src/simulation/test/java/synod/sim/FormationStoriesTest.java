package synod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Report;
import synod.paxos.acceptor.Formation.Standing;

/**
 * Shows why a new cluster waits for all of its initial members. In each scenario, nodes a and b try
 * to get a value chosen, and b loses its disk. Nodes b and c then try to get a different value
 * chosen without node a.
 */
class FormationStoriesTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final Report EMPTY = new Report(Standing.UNFORMED, null);

  private final Stage stage = new Stage("a", "b", "c");
  private final Map<String, Report> disks = new HashMap<>();

  @Test
  void ifAMajorityCouldFormTheClusterOneLostDiskWouldLoseAWrite() {
    play(true);

    assertThat(stage.chosen(1)).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void nothingIsChosenUntilAllInitialMembersHaveMet() {
    play(false);

    assertThat(stage.chosen(1)).isEmpty();
  }

  @Test
  void onceAllHaveMetAnyMemberRevealsALostDisk() {
    meet(ALL, ALL);
    play(false);

    assertThat(stage.chosen(1)).containsExactly("first");
    assertThat(disks.get("b").standing()).isEqualTo(Standing.DATA_LOST);
  }

  private void play(boolean isMajorityEnough) {
    write("first", List.of("a", "b"), isMajorityEnough);
    disks.remove("b");
    stage.loseDisk("b");
    write("second", List.of("c", "b"), isMajorityEnough);
  }

  private void write(String value, List<String> running, boolean isMajorityEnough) {
    meet(running, isMajorityEnough ? running : ALL);
    String leader = running.get(0);
    String[] voters = running.toArray(String[]::new);
    stage.campaigns(leader, 0, 1, voters);
    if (stage.leads(leader)) {
      stage.proposes(leader, value);
      stage.accept(leader, 1, voters);
    }
  }

  /** Lets the running nodes exchange reports, and allows the members' acceptors to vote. */
  private void meet(List<String> running, List<String> awaited) {
    for (int round = 0; round < 4; round++) {
      for (String node : running) {
        Formation formation = new Formation(node, new TreeSet<>(awaited), disk(node));
        running.stream()
            .filter(other -> !other.equals(node))
            .forEach(other -> formation.heard(other, disk(other)));
        formation.next(() -> "formed by " + node).ifPresent(step -> disks.put(node, step));
      }
    }
    running.stream()
        .filter(node -> disk(node).standing() == Standing.MEMBER)
        .forEach(node -> stage.enters(node, 0));
  }

  private Report disk(String node) {
    return disks.getOrDefault(node, EMPTY);
  }
}
