package synod.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.simulation.node.Mutant;

/** Runs each {@link Scenario} with several seeds. */
class ScenarioTest {
  @ParameterizedTest
  @EnumSource
  void aScenarioPasses(Scenario scenario) {
    scenario.run(1, Mutant.NONE, false);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void withAnotherSeed(Scenario scenario) {
    scenario.run(2, Mutant.NONE, false);
  }
}
