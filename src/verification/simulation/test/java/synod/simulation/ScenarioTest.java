package synod.simulation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.simulation.node.Mutant;

/** Runs each {@link Scenario} with several seeds. */
class ScenarioTest {
  private static final int SEEDS = 2;

  @ParameterizedTest
  @EnumSource
  void aScenarioPasses(Scenario scenario) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      scenario.run(seed, Mutant.NONE, false);
    }
  }
}
