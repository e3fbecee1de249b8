package synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.simulation.base.Reduction;
import synod.simulation.node.Mutant;
import synod.simulation.tool.Shrinker;
import synod.testseeds.Seeds;
import synod.testsupport.Programs;

/**
 * Simulates whole clusters under faults, with fixed {@link Seeds}. Use scripts/dev/simulate to run
 * more seeds or to trace a single seed.
 */
class SimulationTest {
  @Test
  @Tag("slow")
  void noRuleIsBrokenOnRandomSchedules() {
    simulate(Seeds.FIRST, 50);
  }

  @Test
  @Tag("nightly")
  void noRuleIsBrokenOnManyRandomSchedules() {
    simulate(Seeds.FIRST + 50, 700);
  }

  @Test
  void noRuleIsBrokenOnRandomSmallSchedules() {
    Schedules schedules = run(Seeds.FIRST, 150, Reduction.SMALL);
    // Every third schedule requests membership changes, and the core refuses many of them.
    assertThat(schedules.changed()).isGreaterThan(10);
    assertThat(schedules.learnedEarly()).isGreaterThan(30);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        773,
        1092,
        1134,
        1581,
        1920,
        1006146,
        2006856,
        20270107526L,
        165019216356L,
        218331700386L,
        253831819348L,
        457948642416L,
        524116732719L,
        525220425151L,
        610950374403L,
        610950393639L,
        610950398012L,
        727532777433L,
        835514604210L,
        915344170542L,
        915344174690L,
        915344184990L,
        915344188326L
      })
  void noRuleIsBrokenWithASeedThatOnceFoundAFault(long seed) {
    run(seed, 1, Reduction.NONE);
  }

  private static Schedules run(long seed, int count, Reduction size) {
    System.out.printf("Simulating %,d schedules from seed %d on%n", count, seed);

    Schedules schedules = Schedules.ofCores(size);
    try {
      schedules.run(seed, count);
    } catch (Schedules.Failed failed) {
      fail(Shrinker.explain(failed, size), failed);
    }

    System.out.println(schedules);
    return schedules;
  }

  private static void simulate(long seed, int count) {
    Schedules schedules = run(seed, count, Reduction.NONE);

    // Verify that the injected faults had an effect, and that the clients still made progress.
    assertThat(schedules.elections()).isGreaterThan(3);
    assertThat(schedules.installed()).isGreaterThan(schedules.run());
    assertThat(schedules.learnedEarly()).isGreaterThan(count / 10);
    assertThat(schedules.operations()).isGreaterThan(100);
    assertThat(schedules.unknown()).isBetween(0.01, 0.4);
    assertThat(schedules.undecided()).isLessThanOrEqualTo(count / 50);
  }

  @Test
  void theSeedAloneDeterminesTheRun() {
    assertThat(fingerprint(1)).isNotEqualTo(fingerprint(2));
  }

  @Test
  @Tag("slow")
  void theSameSeedGivesTheSameRunInAnotherProcess() throws Exception {
    repeatInAnotherProcess(11, 11);
  }

  @Test
  @Tag("nightly")
  void furtherSeedsGiveTheSameRunsInAnotherProcess() throws Exception {
    repeatInAnotherProcess(12, 15);
  }

  private static void repeatInAnotherProcess(long first, long last) throws Exception {
    List<Long> seeds = LongStream.rangeClosed(first, last).boxed().toList();

    Process other = Programs.start(SimulationTest.class, "" + first, "" + last);
    String printed = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(other.waitFor(60, TimeUnit.SECONDS)).isTrue();

    assertThat(printed.lines())
        .containsExactlyElementsOf(seeds.stream().map(SimulationTest::fingerprint).toList());
  }

  /** Prints the hashes of the schedules for a range of seeds. */
  public static void main(String[] seeds) {
    for (long seed = Long.parseLong(seeds[0]); seed <= Long.parseLong(seeds[1]); seed++) {
      System.out.println(fingerprint(seed));
    }
  }

  /** Returns the hashes of a run and of its trace, and checks that tracing changes nothing. */
  private static String fingerprint(long seed) {
    Simulation.RunStatistics run = Simulation.run(seed, Mutant.NONE, false);
    Simulation.RunStatistics traced = Simulation.run(seed, Mutant.NONE, true);
    assertThat(traced.hash()).isEqualTo(run.hash());
    assertThat(traced.events()).isEqualTo(run.events());
    return run.hash() + " " + traced.trace().hashCode();
  }
}
