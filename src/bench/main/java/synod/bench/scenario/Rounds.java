package synod.bench.scenario;

import java.time.Duration;

/**
 * The schedule of a run: an optional warm-up, which is round 0, and then the measured rounds.
 *
 * @param window the duration of each measurement
 * @param warmUp the warm-up time of each target
 */
public record Rounds(int count, Duration window, Duration warmUp) {
  int first() {
    return warmUp.isZero() ? 1 : 0;
  }

  String name(int round) {
    return round == 0 ? "warm-up" : "round " + round + " of " + count;
  }
}
