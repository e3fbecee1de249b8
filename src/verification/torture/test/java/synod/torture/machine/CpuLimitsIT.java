package synod.torture.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.cli.io.CommandFailedException;

/** Tests limits of CPU time, if this machine allows control groups. */
@Tag("nightly")
class CpuLimitsIT {
  /** Computes for 10 ms, and then rests for 90 ms. */
  private static final String A_TENTH_OF_A_CORE =
      """
      import time
      while True:
          end = time.process_time() + 0.01
          while time.process_time() < end: pass
          time.sleep(0.09)
      """;

  @Test
  void aLimitIsLoweredUntilItThrottles() throws Exception {
    Process process = new ProcessBuilder("python3", "-c", A_TENTH_OF_A_CORE).start();
    List<Long> pids = List.of(process.pid());
    try (CpuLimits limits = limits()) {
      assertThat(limits.throttle(pids, 100)).isBetween(2, 50);
      assertThat(limits.throttled(pids)).isPositive();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static CpuLimits limits() {
    try {
      return new CpuLimits("synod-test");
    } catch (CommandFailedException e) {
      return abort("no control groups here: " + e.getMessage());
    }
  }
}
