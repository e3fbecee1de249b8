package synod.bench.scenario;

import java.time.Duration;

/**
 * The schedule of a run: an optional warm-up, and then the measured rounds.
 *
 * @param window the duration of each measurement
 * @param warmUp the warm-up time of each target
 */
public record Rounds(int count, Duration window, Duration warmUp) {

  String name(int round) {
    return "round " + round + " of " + count;
  }
}
