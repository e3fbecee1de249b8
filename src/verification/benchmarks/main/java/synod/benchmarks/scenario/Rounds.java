package synod.benchmarks.scenario;

import java.time.Duration;
import synod.benchmarks.cluster.TargetName;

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

  /**
   * Returns a target's warm-up time. etcd has no JIT compiler, and its memory grows with every
   * write.
   */
  Duration warmUpOf(String target) {
    return target.equals(TargetName.ETCD) ? warmUp.dividedBy(4) : warmUp;
  }
}
