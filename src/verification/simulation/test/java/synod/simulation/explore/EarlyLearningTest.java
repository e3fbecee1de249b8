package synod.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.simulation.explore.Explorer.Exploration;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.World;
import synod.simulation.explore.world.Worlds;

/** Model-checks the worlds in which learners count votes and gateways read from a quorum. */
class EarlyLearningTest {
  private static final int LIMIT = 5_000_000;

  static List<World> largerWorlds() {
    return Worlds.LEARNING.stream().filter(world -> !world.equals(Worlds.FALLBACK)).toList();
  }

  static List<Mutants> mutants() {
    return Mutants.LEARNING;
  }

  @Test
  @Tag("slow")
  void everyStateOfTheSmallestWorldKeepsEveryRule() {
    everyStateKeepsEveryRule(Worlds.FALLBACK);
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("largerWorlds")
  void everyStateKeepsEveryRule(World world) {
    Exploration found = Explorer.explore(world, Mutant.NONE, false, LIMIT, System.out::println);

    assertThat(found.counterexample()).isEmpty();
    assertThat(found.closed()).isTrue();
    assertThat(found.states()).isGreaterThan(10_000);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void aMistakeIsFoundByAShortestWay(Mutants bug) {
    Exploration found =
        Explorer.explore(bug.world(), bug.mutant(), false, LIMIT, System.out::println);

    assertThat(found.counterexample())
        .last()
        .asString()
        .startsWith(Counterexample.BROKEN + bug.rule());
    assertThat(found.steps()).isEqualTo(bug.steps());
  }
}
