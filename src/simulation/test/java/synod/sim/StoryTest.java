package synod.sim;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.sim.node.Mutant;

/** Runs each {@link Story} with several seeds. */
class StoryTest {
  private static final int SEEDS = 2;

  @ParameterizedTest
  @EnumSource
  void aStoryTakesItsCourse(Story story) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      story.run(seed, Mutant.NONE, false);
    }
  }
}
