package synod.paxos.acceptor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.paxos.acceptor.Formation.Report;
import synod.paxos.acceptor.Formation.Standing;

class FormationTest {
  private static final SortedSet<String> THREE = new TreeSet<>(List.of("a", "b", "c"));
  private static final Report NEW = new Report(Standing.UNFORMED, null);

  @Test
  void allNewAcceptorsFormOneCluster() {
    World world = new World(THREE, List.of("d"));

    world.runUntilIdle();

    assertThat(world.standing("a")).isEqualTo(Standing.MEMBER);
    assertThat(world.standing("b")).isEqualTo(Standing.MEMBER);
    assertThat(world.standing("c")).isEqualTo(Standing.MEMBER);
    assertThat(world.standing("d")).isEqualTo(Standing.LEARNER);
    assertThat(world.durable.values().stream().map(Report::clusterId).distinct()).hasSize(1);
  }

  @Test
  void aSingleAcceptorFormsItsClusterAlone() {
    World world = new World(new TreeSet<>(List.of("a")), List.of());

    world.runUntilIdle();

    assertThat(world.standing("a")).isEqualTo(Standing.MEMBER);
  }

  @Test
  void aClusterDoesNotFormUntilEveryAcceptorHasAnswered() {
    Formation founder = new Formation("a", THREE, NEW);
    founder.heard("b", NEW);
    founder.heard("d", NEW);

    assertThat(founder.next(() -> "id")).isEmpty();
    assertThat(founder.waitingFor()).startsWith("waiting for c. ").contains("Start c;");
  }

  @Test
  void aNodeNamesTheAcceptorsThatItWaitsForInEveryStep() {
    Formation founder = new Formation("a", THREE, new Report(Standing.FORMING, "id"));
    founder.heard("b", new Report(Standing.JOINED, "id"));
    founder.heard("c", NEW);
    assertThat(founder.waitingFor()).startsWith("waiting for c to join");

    Formation joined = new Formation("b", THREE, new Report(Standing.JOINED, "id"));
    joined.heard("a", NEW);
    joined.heard("c", NEW);
    assertThat(joined.waitingFor()).startsWith("waiting for a to form");

    Formation wiped = new Formation("a", THREE, NEW);
    wiped.heard("b", joined.self());
    wiped.heard("c", NEW);
    assertThat(wiped.waitingFor()).contains("had already begun on b;");

    assertThat(new Formation("d", THREE, NEW).waitingFor()).contains("one of a, b, c");
  }

  @ParameterizedTest
  @EnumSource(
      value = Standing.class,
      names = {"FORMING", "JOINED", "MEMBER", "DATA_LOST"})
  void aClusterDoesNotFormIfOneAcceptorHasRunBefore(Standing standing) {
    Formation founder = new Formation("a", THREE, NEW);
    founder.heard("b", NEW);
    founder.heard("c", new Report(standing, "old"));

    assertThat(founder.next(() -> "id"))
        .isNotEqualTo(Optional.of(new Report(Standing.FORMING, "id")));
  }

  @Test
  void aClusterFormsOnlyOfAcceptorsWithTheSameState() {
    Report restored = new Report(Standing.UNFORMED, null, "backup");
    Formation founder = new Formation("a", THREE, restored);
    founder.heard("b", restored);
    founder.heard("c", NEW);

    assertThat(founder.next(() -> "id")).isEmpty();
    assertThat(founder.waitingFor()).contains("was restored from backup", "c started empty");
    founder.heard("c", new Report(Standing.UNFORMED, null, "another"));
    assertThat(founder.next(() -> "id")).isEmpty();
    founder.heard("c", restored);
    assertThat(founder.next(() -> "id")).contains(new Report(Standing.FORMING, "id", "backup"));
  }

  @Test
  void aRestoredNodeDoesNotAdviseRestoringARunningCluster() {
    Formation restored = new Formation("c", THREE, new Report(Standing.UNFORMED, null, "backup"));
    restored.heard("a", NEW);
    assertThat(restored.waitingFor()).contains("restore all nodes");

    restored.heard("a", new Report(Standing.MEMBER, "id"));
    assertThat(restored.waitingFor())
        .contains("would discard its newer writes")
        .doesNotContain("restore all nodes");
  }

  @Test
  void nobodyJoinsAFounderWithAnotherState() {
    Formation other = new Formation("b", THREE, NEW);
    other.heard("a", new Report(Standing.FORMING, "drawn", "backup"));
    other.heard("c", NEW);

    assertThat(other.next(() -> "id")).isEmpty();
    assertThat(other.waitingFor()).contains("started empty", "a was restored from backup");
  }

  @Test
  void aNodeWithAnotherStateNeverJoins() {
    Report member = new Report(Standing.MEMBER, "id", "backup");
    for (String node : List.of("c", "d")) {
      Formation other = new Formation(node, THREE, new Report(Standing.UNFORMED, null, "another"));
      other.heard("a", member);
      other.heard("b", member);
      assertThat(other.next(() -> "x")).isEmpty();

      Formation empty = new Formation(node, THREE, NEW);
      empty.heard("a", member);
      assertThat(empty.next(() -> "x")).isPresent();

      Formation same = new Formation(node, THREE, new Report(Standing.UNFORMED, null, "backup"));
      same.heard("a", member);
      assertThat(same.next(() -> "x")).map(Report::restoredFrom).contains("backup");
    }
  }

  @Test
  void aClusterFormsOnlyOfNodesWithTheSameAcceptorsAndQuorums() {
    Report same = new Report(Standing.UNFORMED, null, "", "a,b,c/2/2");
    Formation founder = new Formation("a", THREE, same);
    founder.heard("b", same);
    founder.heard("c", new Report(Standing.UNFORMED, null, "", "a,b,c/3/1"));
    assertThat(founder.next(() -> "id")).isEmpty();
    assertThat(founder.waitingFor()).contains("in the configuration of c differ");

    Formation other = new Formation("b", THREE, same);
    other.heard("a", new Report(Standing.FORMING, "id", "", "a,b/2/2"));
    assertThat(other.next(() -> "id")).isEmpty();
  }

  @Test
  void aNodeThatFindsARunningClusterAdoptsItsFounders() {
    Report member = new Report(Standing.MEMBER, "id", "", "a,b/2/2");
    Formation added =
        new Formation("c", THREE, new Report(Standing.UNFORMED, null, "", "a,b,c/2/2"));
    added.heard("a", member);

    assertThat(added.next(() -> "x")).contains(member.as(Standing.LEARNER));
  }

  @Test
  void onlyTheFounderDrawsTheId() {
    Formation other = new Formation("b", THREE, NEW);
    other.heard("a", NEW);
    other.heard("c", NEW);

    assertThat(other.next(() -> "id")).isEmpty();
    other.heard("a", new Report(Standing.FORMING, "drawn"));
    assertThat(other.next(() -> "id")).contains(new Report(Standing.JOINED, "drawn"));
  }

  @Test
  void theFounderBecomesAMemberOnlyWhenAllOthersHaveJoinedIt() {
    Formation founder = new Formation("a", THREE, new Report(Standing.FORMING, "id"));
    founder.heard("b", new Report(Standing.JOINED, "id"));
    assertThat(founder.next(() -> "x")).isEmpty();
    founder.heard("c", new Report(Standing.JOINED, "other"));
    assertThat(founder.next(() -> "x")).isEmpty();
    founder.heard("c", new Report(Standing.JOINED, "id"));

    assertThat(founder.next(() -> "x")).contains(new Report(Standing.MEMBER, "id"));
  }

  @Test
  void anAcceptorThatHasJoinedVotesOnlyOnceItHearsOfAMember() {
    Formation joined = new Formation("b", THREE, new Report(Standing.JOINED, "id"));
    joined.heard("a", new Report(Standing.FORMING, "id"));
    joined.heard("c", new Report(Standing.JOINED, "id"));
    assertThat(joined.next(() -> "x")).isEmpty();
    joined.heard("c", new Report(Standing.MEMBER, "other"));
    assertThat(joined.next(() -> "x")).isEmpty();
    joined.heard("c", new Report(Standing.MEMBER, "id"));

    assertThat(joined.next(() -> "x")).contains(new Report(Standing.MEMBER, "id"));
  }

  @ParameterizedTest
  @EnumSource(
      value = Standing.class,
      names = {"FORMING", "JOINED", "UNFORMED"})
  void anAcceptorWithoutDataThatHearsOfAMemberHasLostIt(Standing founder) {
    Formation empty = new Formation("b", THREE, NEW);
    empty.heard("a", new Report(founder, founder == Standing.UNFORMED ? null : "id"));
    empty.heard("c", new Report(Standing.MEMBER, "id"));

    assertThat(empty.next(() -> "x")).contains(new Report(Standing.DATA_LOST, "id"));
  }

  @ParameterizedTest
  @EnumSource(
      value = Standing.class,
      names = {"MEMBER", "DATA_LOST", "LEARNER"})
  void formationNeverChangesAFormedStanding(Standing formed) {
    Report self = new Report(formed, "id");
    for (Standing b : Standing.values()) {
      for (Standing c : Standing.values()) {
        Formation formation = new Formation("a", THREE, self);
        formation.heard("b", new Report(b, "id"));
        formation.heard("c", new Report(c, "id"));
        assertThat(formation.next(() -> "x")).isEmpty();
        assertThat(formation.waitingFor()).isEmpty();
      }
    }
  }

  @Test
  void aFounderThatLostItsDataDoesNotFormASecondCluster() {
    World world = new World(THREE, List.of());
    world.runUntilIdle();
    world.wipe("a");

    world.runUntilIdle();

    assertThat(world.standing("a")).isEqualTo(Standing.DATA_LOST);
  }

  /**
   * Interleaves queries, replies, crashes and disk losses at random. As on a real node, a reply
   * reaches only the incarnation that sent the query. As long as one member has its data, a member
   * that lost its disk never becomes a member again, and only one cluster is formed.
   */
  @Property(tries = 2_000)
  void anAcceptorThatLostItsDataNeverVotesAgainInAnyInterleaving(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 4) int acceptors) {
    SortedSet<String> names = new TreeSet<>(List.of("a", "b", "c", "d").subList(0, acceptors));
    Random random = new Random(seed);
    World world = new World(names, List.of("z"));
    List<String> members = new ArrayList<>();
    List<String> wiped = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      String node = world.any(random);
      if (random.nextInt(20) == 0) {
        world.restart(node);
      }
      boolean remembered =
          names.stream()
              .anyMatch(
                  other ->
                      !other.equals(node) && members.contains(other) && !wiped.contains(other));
      if (random.nextInt(30) == 0 && names.contains(node) && (members.isEmpty() || remembered)) {
        world.wipe(node);
        if (members.contains(node)) {
          wiped.add(node);
        }
      }
      world.step(random);
      for (String name : names) {
        if (world.standing(name) == Standing.MEMBER) {
          assertThat(wiped).doesNotContain(name);
          if (!members.contains(name)) {
            members.add(name);
          }
        }
      }
      assertThat(
              names.stream()
                  .filter(name -> world.standing(name) == Standing.MEMBER)
                  .map(name -> world.durable.get(name).clusterId())
                  .distinct())
          .hasSizeLessThanOrEqualTo(1);
    }
  }

  /** A simulated cluster of nodes that query each other. Replies may be delayed arbitrarily. */
  private static final class World {
    private final SortedSet<String> acceptors;
    private final List<String> nodes;
    private final Map<String, Report> durable = new TreeMap<>();
    private final Map<String, Formation> running = new HashMap<>();
    private final Map<String, Integer> incarnations = new HashMap<>();
    private final List<Answer> inFlight = new ArrayList<>();
    private int ids;

    private record Answer(String from, String to, int incarnationThatAsked, Report report) {}

    World(SortedSet<String> acceptors, List<String> others) {
      this.acceptors = acceptors;
      this.nodes = new ArrayList<>(acceptors);
      this.nodes.addAll(others);
      nodes.forEach(this::wipe);
    }

    Standing standing(String node) {
      return durable.get(node).standing();
    }

    String any(Random random) {
      return nodes.get(random.nextInt(nodes.size()));
    }

    void wipe(String node) {
      durable.put(node, NEW);
      restart(node);
    }

    void restart(String node) {
      running.put(node, new Formation(node, acceptors, durable.get(node)));
      incarnations.merge(node, 1, Integer::sum);
    }

    /**
     * Performs one random action: sends a query, delivers a reply, or advances a node's formation.
     */
    void step(Random random) {
      String node = any(random);
      switch (random.nextInt(3)) {
        case 0 -> ask(node, any(random));
        case 1 -> {
          if (!inFlight.isEmpty()) {
            deliver(inFlight.remove(random.nextInt(inFlight.size())));
          }
        }
        default -> advance(node);
      }
    }

    void runUntilIdle() {
      for (int round = 0; round < 8; round++) {
        for (String node : nodes) {
          nodes.forEach(other -> ask(node, other));
          inFlight.forEach(this::deliver);
          inFlight.clear();
          advance(node);
        }
      }
    }

    private void ask(String node, String other) {
      if (!node.equals(other)) {
        inFlight.add(new Answer(other, node, incarnations.get(node), durable.get(other)));
      }
    }

    private void deliver(Answer answer) {
      if (answer.incarnationThatAsked() == incarnations.get(answer.to())) {
        running.get(answer.to()).heard(answer.from(), answer.report());
      }
    }

    private void advance(String node) {
      Formation formation = running.get(node);
      formation
          .next(() -> "cluster-" + ++ids)
          .ifPresent(
              step -> {
                durable.put(node, step);
                formation.advanced(step);
              });
    }
  }
}
