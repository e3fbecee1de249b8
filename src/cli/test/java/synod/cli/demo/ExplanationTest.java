package synod.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.cli.workload.NodeStatuses;
import synod.paxos.Quorums;

class ExplanationTest {
  private final Explanation explanation =
      new Explanation(Quorums.majority(List.of("n1", "n2", "n3", "n4", "n5")));

  private static NodeStatuses statuses(String leader, List<String> down) {
    Map<String, JsonNode> nodes = new TreeMap<>();
    for (String name : List.of("n1", "n2", "n3", "n4", "n5")) {
      Map<String, Object> status =
          Map.of(
              "leading", name.equals(leader),
              "leader", Map.of("round", 3, "proposer", leader),
              "roles", Map.of("acceptor", Map.of("state", down.contains(name) ? "down" : "up")),
              "recentSlots", List.of(Map.of("slot", 20, "acceptedBy", List.of("n1", "n2", "n3"))));
      nodes.put(name, new ObjectMapper().valueToTree(status));
    }
    return new NodeStatuses(nodes);
  }

  @Test
  void aSlotThatLostVotersShowsWhyNoneIsMissed() {
    explanation.observe(statuses("n2", List.of()));
    explanation.observe(statuses("n2", List.of("n1", "n3")));
    explanation.observe(statuses("n2", List.of("n5")));

    assertThat(explanation.lines())
        .containsExactly(
            "The leader was n2 (ballot 3.n2) throughout.",
            "At worst the acceptors of n1 and n3 were down. That left 3 of 5, which is a quorum: the cluster stayed available.",
            "Slot 20, for example, was chosen by the votes of n1, n2 and n3, who had it on disk. Then n1 and n3 stopped.",
            "n2 still had it, and n1 and n3 read it back from disk before voting again.",
            "A new leader must first ask 3 of the 5 acceptors, and any 3 include one of n1, n2 and n3, so no leader can miss the slot.");
  }

  @Test
  void withoutAQuorumTheStoreWaited() {
    explanation.observe(statuses("n2", List.of()));
    explanation.observe(statuses("n4", List.of("n1", "n2", "n3")));

    assertThat(explanation.lines())
        .startsWith("The leaders were n2 (ballot 3.n2) and n4 (ballot 3.n4), one after the other.")
        .contains(
            "At worst the acceptors of n1, n2 and n3 were down. That left 2 of 5, which is not a quorum: the cluster waited instead of guessing.",
            "All of them read it back from their disks before they voted again.");
  }
}
