package synod.simulation.actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.simulation.Schedule;
import synod.simulation.Schedules;
import synod.simulation.base.SimulationFailure;
import synod.testseeds.Seeds;
import synod.testsupport.Repository;

/**
 * Runs nodes built from real actors under injected faults, with new {@link Seeds} for each version
 * of the code, to detect bugs in the actors that wrap the protocol cores. {@code
 * -Dsynod.sim.actors.seed=N} reruns schedule N and writes its trace to target/simulation. {@code
 * -Dsynod.sim.actors.schedules=N} sets the number of schedules; the default number takes a few
 * seconds.
 */
@Tag("slow")
class ActorSimulationTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private static final Level LEVEL = LOG.getLevel();

  /** Suppresses the nodes' log messages about injected faults. */
  @BeforeAll
  static void hush() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void speak() {
    LOG.setLevel(LEVEL);
  }

  @Test
  void noRuleIsBrokenOnRandomSchedules() {
    simulate(Seeds.FIRST, 30);
  }

  @Test
  void aClusterGrowsFromOneVoterWhoseListIsOutdated() {
    assertThatNoException().isThrownBy(() -> ActorSimulation.run(1_799_473_887, false));
  }

  @Test
  @Tag("nightly")
  void noRuleIsBrokenOnManyRandomSchedules() {
    simulate(Seeds.FIRST + 30, 200);
  }

  private static void simulate(long seed, int usualCount) {
    Long given = Long.getLong("synod.sim.actors.seed");
    int count = Integer.getInteger("synod.sim.actors.schedules", given == null ? usualCount : 1);
    long first = given == null ? seed : given;

    System.out.printf("Simulating real actors from seed %d on%n", first);

    Schedules schedules = new Schedules(each -> ActorSimulation.run(each, false));
    try {
      schedules.run(first, count);
    } catch (Schedules.Failed failed) {
      fail(explain(failed), failed);
    }

    System.out.println("Real actors: " + schedules);
    if (given != null) {
      System.out.println("Trace of seed " + first + ": " + write(first, ""));
    } else if (schedules.run() >= 30) {
      // Verify that the injected faults had an effect, and that the clients still made progress.
      assertThat(schedules.elections()).isGreaterThan(2);
      if (schedules.run() >= 200) {
        // In about one schedule in ten, a learner lags far enough to need a snapshot.
        assertThat(schedules.installed()).isPositive();
      }
      assertThat(schedules.operations()).isGreaterThan(30);
      assertThat(schedules.undecided()).isLessThanOrEqualTo(1 + schedules.run() / 50);
    }
  }

  private static String explain(Schedules.Failed failed) {
    return "%s%n%nThis is seed %d. To see it again: scripts/test -Dtest=ActorSimulationTest#noRuleIsBrokenOnRandomSchedules -Dsynod.sim.actors.seed=%d%nTrace: %s"
        .formatted(
            failed.getMessage(),
            failed.seed(),
            failed.seed(),
            write(failed.seed(), "\n" + failed.getMessage() + "\n"));
  }

  /** Reruns a schedule and writes its trace to a file. */
  private static Path write(long seed, String end) {
    String trace;
    try {
      trace = ActorSimulation.run(seed, true).trace();
    } catch (SimulationFailure again) {
      trace = again.trace();
    }
    Path file = Repository.path("target", "simulation", "actors-seed-" + seed + ".txt");
    Schedules.write(file, trace + end);
    return file;
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    repeat(1, 3);
  }

  @Test
  @Tag("nightly")
  void theSameSeedGivesTheSameRunWhicheverItIs() {
    repeat(4, 8);
  }

  private static void repeat(long firstSeed, long lastSeed) {
    for (long seed = firstSeed; seed <= lastSeed; seed++) {
      Schedule.RunStatistics first = ActorSimulation.run(seed, false);
      Schedule.RunStatistics readable = ActorSimulation.run(seed, true);
      Schedule.RunStatistics again = ActorSimulation.run(seed, true);

      assertThat(readable.hash()).isEqualTo(first.hash());
      assertThat(readable.events()).isEqualTo(first.events());
      assertThat(again.trace()).isEqualTo(readable.trace());
    }
  }

  @Test
  void differentSeedsGiveDifferentRuns() {
    assertThat(hash(1)).isNotEqualTo(hash(2));
  }

  @Test
  void theSameSeedGivesTheSameRunInAnotherProcess() throws Exception {
    repeatInAnotherProcess(11, 11);
  }

  @Test
  @Tag("nightly")
  void furtherSeedsGiveTheSameRunsInAnotherProcess() throws Exception {
    repeatInAnotherProcess(12, 14);
  }

  private static void repeatInAnotherProcess(long first, long last) throws Exception {
    List<Long> seeds = LongStream.rangeClosed(first, last).boxed().toList();

    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dsynod.log.level=OFF",
                "-cp",
                System.getProperty("java.class.path"),
                ActorSimulationTest.class.getName(),
                "" + first,
                "" + last)
            .redirectErrorStream(true)
            .start();
    String printed = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(other.waitFor(60, TimeUnit.SECONDS)).isTrue();

    assertThat(printed.lines())
        .containsExactlyElementsOf(seeds.stream().map(seed -> "" + hash(seed)).toList());
  }

  /** Prints the hashes of the schedules for a range of seeds. */
  public static void main(String[] seeds) {
    for (long seed = Long.parseLong(seeds[0]); seed <= Long.parseLong(seeds[1]); seed++) {
      System.out.println(hash(seed));
    }
  }

  private static long hash(long seed) {
    return ActorSimulation.run(seed, false).hash();
  }
}
