package synod.benchmarks;

import static synod.benchmarks.Checks.atLeast;
import static synod.benchmarks.Checks.require;

import java.time.Duration;
import picocli.CommandLine.Option;
import synod.benchmarks.scenario.Rounds;

/** Options for the number and length of rounds. */
class RoundOptions {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of rounds (${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Duration of each measurement, not counting the ramp-up (${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description =
          "Warm-up time of each target; in bench, bench kubernetes and bench network, the time of one pass, of which etcd gets a quarter (${DEFAULT-VALUE}).")
  private double warmUpSeconds;

  void check() {
    atLeast("--rounds", rounds, 1);
    require(seconds >= 0.1 && seconds <= 86_400, "--seconds: from 0.1 to 86400, not " + seconds);
    require(
        warmUpSeconds >= 0 && warmUpSeconds <= 86_400,
        "--warm-up: from 0 to 86400, not " + warmUpSeconds);
  }

  Rounds rounds() {
    return new Rounds(rounds, duration(seconds), duration(warmUpSeconds));
  }

  private static Duration duration(double seconds) {
    return Duration.ofNanos((long) (seconds * 1e9));
  }
}
