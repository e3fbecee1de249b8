package synod.simulation.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;
import synod.simulation.Simulation;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.mutant.KnownBug;

/** Checks that a failing schedule is minimized and still breaks the same rule. */
class ShrinkerTest {
  @Test
  void theShrunkScheduleBreaksTheSameRule() {
    KnownBug bug =
        KnownBug.ALL.stream()
            .filter(any -> any.toString().equals("IgnoresFailedWrites"))
            .findFirst()
            .orElseThrow();
    long seed = 1;
    SimulationFailure failure = null;
    while (failure == null) {
      failure = failure(++seed, bug, Reduction.NONE);
    }

    Reduction smallest = new Shrinker(seed, bug, Reduction.NONE, failure).shrink();

    assertThat(failure(seed, bug, smallest).rule()).isEqualTo(failure.rule());
    Swarm whole = Simulation.swarm(seed);
    assertThat(Reduction.on(smallest.of(whole))).contains(Swarm.Fault.FAILED_WRITE.name());
    assertThat(Reduction.on(smallest.of(whole)).size() + smallest.of(whole).operations())
        .isLessThan(Reduction.on(whole).size() + whole.operations());
  }

  private static SimulationFailure failure(long seed, KnownBug bug, Reduction reduction) {
    return catchThrowableOfType(
        SimulationFailure.class, () -> Simulation.run(seed, bug.mutant().get(), reduction, false));
  }
}
