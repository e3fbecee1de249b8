package synod.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.Reduction;

/**
 * Checks that the simulation detects each injected bug within the number of schedules allowed for
 * that bug.
 */
@Tag("slow")
class MutantsTest {
  private static final int MAX_SMALL_BUDGET = 150;

  static Stream<Mistake> withSmallBudgets() {
    return Mistake.ALL.stream().filter(mistake -> mistake.budget() <= MAX_SMALL_BUDGET);
  }

  static Stream<Mistake> withLargeBudgets() {
    return Mistake.ALL.stream().filter(mistake -> mistake.budget() > MAX_SMALL_BUDGET);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("withSmallBudgets")
  void aMistakeIsCaughtWithinItsBudget(Mistake mistake) {
    assertIsCaught(mistake);
  }

  @Tag("nightly")
  @ParameterizedTest(name = "{0}")
  @MethodSource("withLargeBudgets")
  void aRareMistakeIsCaughtWithinItsBudget(Mistake mistake) {
    assertIsCaught(mistake);
  }

  private static void assertIsCaught(Mistake mistake) {
    assertThat(mistake.hunt(1, mistake.budget(), Reduction.NONE)).as(mistake.name()).isNotNull();
  }
}
