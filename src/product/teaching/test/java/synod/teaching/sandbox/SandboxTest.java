package synod.teaching.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SandboxTest {
  private static final int SEEDS = 300;

  private static LongStream losing(Rule broken) {
    return LongStream.rangeClosed(1, SEEDS)
        .filter(seed -> !Sandbox.play(Step.draw(seed), broken).lost().isEmpty());
  }

  @Test
  void nothingIsLostIfEveryRuleIsObeyed() {
    assertThat(losing(null)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void withoutOneOfTheRulesSomeScheduleLosesAWrite(Rule rule) {
    assertThat(losing(rule).findFirst()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "MEMORY, 'p leads A B, p writes A B, B restarts, q leads B C, q writes B C'",
    "MEMORY, 'p leads A B, p writes A B, B wiped, q leads B C, q writes B C'",
    "PROMISE, 'p leads A B, q leads B C, p writes A B, q writes B C'",
    "VALUE, 'p leads A B, p writes A B, q leads B C, q writes B C'",
    "MAJORITY, 'p leads A B, p writes A, q leads C, q writes C, q writes A'"
  })
  void theShortestWaysToLoseTheFirstWrite(Rule rule, String schedule) {
    List<Step> steps = Step.parse(schedule);

    assertThat(Step.text(steps)).isEqualTo(schedule);
    assertThat(Sandbox.play(steps, rule).lost()).containsExactly("w1");
    assertThat(Sandbox.play(steps, null).lost()).isEmpty();
  }

  /** An exercise in docs/learn/course.md relies on the behavior that this test checks. */
  @Test
  void oneSeedOfTheFirstHundredLosesAWriteWithoutAnyOfThreeRules() {
    assertThat(
            LongStream.rangeClosed(1, 100)
                .filter(
                    seed ->
                        Stream.of(Rule.PROMISE, Rule.VALUE, Rule.MAJORITY)
                            .noneMatch(
                                rule -> Sandbox.play(Step.draw(seed), rule).lost().isEmpty())))
        .containsExactly(86L);
  }

  @Test
  void aForgetfulAcceptorReportsNothingToTheNextLeader() {
    List<Step> steps =
        Step.parse("p leads A B, p writes A B, B restarts, q leads B C, q writes B C");

    assertThat(Sandbox.play(steps, Rule.MEMORY).story())
        .contains(
            "  B has forgotten: promised 1.p; accepted w1 in slot 1 at 1.p",
            "  B, C: promised; accepted so far: nothing",
            "  q asks B, C: accept w2 in slot 1 at 1.q");
    assertThat(Sandbox.play(steps, null).story())
        .contains(
            "  B: promised; accepted so far: w1 in slot 1 at 1.p",
            "  q asks B, C: accept w1 in slot 1 at 2.q",
            "  q asks B, C: accept w2 in slot 2 at 2.q");
  }

  @Test
  void aWipedAcceptorDoesNotHelpToElectALeader() {
    List<Step> steps =
        Step.parse("p leads A B, p writes A B, B wiped, q leads B C, q leads A C, q writes A C");

    Sandbox.Outcome outcome = Sandbox.play(steps, null);

    assertThat(outcome.story()).containsOnlyOnce("  q doesn't lead: no quorum has promised");
    assertThat(outcome.log()).containsExactly("w1", "w2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"p leads", "A leads B C", "p restarts", "B restarts A", "p leads D", ""})
  void anInvalidStepIsReported(String wrong) {
    assertThatThrownBy(() -> Step.parse("p leads A B, " + wrong))
        .hasMessageStartingWith("\"" + wrong + "\" is not a step");
  }
}
