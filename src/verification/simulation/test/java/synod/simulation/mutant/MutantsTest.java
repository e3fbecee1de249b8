package synod.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.simulation.base.Reduction;

/**
 * Checks that the simulation detects each injected bug within the number of schedules allowed for
 * that bug.
 */
@Tag("slow")
class MutantsTest {
  static Stream<KnownBug> frequentBugs() {
    return KnownBug.ALL.stream().filter(MutantsTest::isFrequent);
  }

  static Stream<KnownBug> rareBugs() {
    return KnownBug.ALL.stream().filter(bug -> !isFrequent(bug));
  }

  private static boolean isFrequent(KnownBug bug) {
    return bug.budget() <= 50;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rareBugs")
  @Tag("nightly")
  void aRareBugIsCaughtWithinItsBudget(KnownBug bug) {
    aBugIsCaughtWithinItsBudget(bug);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("frequentBugs")
  void aBugIsCaughtWithinItsBudget(KnownBug bug) {
    assertThat(bug.findFailingSeed(1, bug.budget(), Reduction.NONE))
        .as("%s breaks \"%s\"", bug, bug.rule())
        .isNotNull();
  }
}
