package synod.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.base.Reduction;

/**
 * Checks that the simulation detects each injected bug within the number of schedules allowed for
 * that bug.
 */
@Tag("slow")
class MutantsTest {
  static List<KnownBug> bugs() {
    return KnownBug.ALL;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void aBugIsCaughtWithinItsBudget(KnownBug bug) {
    assertThat(bug.findFailingSeed(1, bug.budget(), Reduction.NONE))
        .as("%s breaks \"%s\"", bug, bug.rule())
        .isNotNull();
  }
}
