package synod.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.simulation.explore.Explorer.Exploration;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.World;
import synod.simulation.explore.world.Worlds;

/**
 * Model-checks several small configurations ("worlds"). Every reachable state must satisfy every
 * rule, and every known bug must be detected in at least one world. scripts/dev/explore runs the
 * same checks on larger worlds.
 */
@Tag("slow")
class ExplorationTest {
  private static final int LIMIT = 5_000_000;

  static List<World> smallWorlds() {
    return Worlds.SMALL;
  }

  static List<Mutants> mutants() {
    return Mutants.SMALL;
  }

  static List<Mutants> largeMutants() {
    return Mutants.LARGE;
  }

  static Stream<Mutants> harmfulMutants() {
    return Mutants.SMALL.stream().filter(bug -> bug.stepsToHarm() > 0);
  }

  @ParameterizedTest
  @MethodSource("smallWorlds")
  void everyStateOfASmallWorldKeepsEveryRule(World world) {
    Exploration found = explore(world, Mutant.NONE, true);

    assertThat(found.counterexample()).isEmpty();
    assertThat(found.closed()).isTrue();
    assertThat(found.states()).isGreaterThan(400);
  }

  @ParameterizedTest
  @MethodSource("smallWorlds")
  void statesThatCountAsOneAreJustThoseWithOtherNames(World world) {
    Exploration alike = explore(world, Mutant.NONE, true);
    Exploration named = explore(world, Mutant.NONE, false);

    assertThat(named.states()).isEqualTo(alike.named());
    assertThat(named.depth()).isEqualTo(alike.depth());
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void aMistakeIsFoundByAShortestWay(Mutants bug) {
    Exploration found = explore(bug.world(), bug.mutant(), false);

    assertThat(found.counterexample())
        .last()
        .asString()
        .startsWith(Counterexample.BROKEN + bug.rule());
    assertThat(found.steps()).isEqualTo(bug.steps());
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("largeMutants")
  @Timeout(900)
  void aMistakeInALargeWorldIsFoundByAShortestWay(Mutants bug) {
    aMistakeIsFoundByAShortestWay(bug);
  }

  @ParameterizedTest
  @MethodSource("harmfulMutants")
  void aMistakeLeadsToTwoValuesAtOneSlot(Mutants bug) {
    World world = bug.world().with(World.Option.HARM_ONLY);

    Exploration found = explore(world, bug.mutant(), false);

    assertThat(found.counterexample())
        .last()
        .asString()
        .startsWith("=> This breaks the rule: one value per slot");
    assertThat(found.steps()).isEqualTo(bug.stepsToHarm());
  }

  private static Exploration explore(World world, Mutant mutant, boolean alike) {
    return Explorer.explore(world, mutant, alike, LIMIT, System.out::println);
  }
}
