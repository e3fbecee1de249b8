package synod.benchmarks.capacity;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import synod.benchmarks.cluster.Processes;
import synod.cli.io.Text;

/**
 * Samples the memory and the CPU time of processes that come and go, five times a second. The
 * kernel keeps no peak of anonymous memory, so shorter peaks are missed. Thread-safe.
 */
final class ResourceSampler implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 200;
  private static final List<Long> SELF = List.of(ProcessHandle.current().pid());

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Supplier<List<Long>> pids;

  /** The last known CPU time of every process that has been seen, in nanoseconds. */
  private final Map<Long, Double> cpuNanos = new HashMap<>();

  private double serverNanosBefore;
  private double ownNanosBefore;
  private long anonymousBytes;
  private long residentBytes;

  ResourceSampler(Supplier<List<Long>> pids) {
    this.pids = pids;
    timer.scheduleWithFixedDelay(this::sample, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private synchronized void sample() {
    List<Long> running = pids.get();
    for (long pid : running) {
      double nanos = Processes.cpuNanos(List.of(pid));
      if (!Double.isNaN(nanos)) {
        cpuNanos.merge(pid, nanos, Math::max);
      }
    }
    // The cast turns the NaN of an unknown size into 0.
    anonymousBytes = Math.max(anonymousBytes, (long) Processes.anonymousBytes(running));
    residentBytes = Math.max(residentBytes, (long) Processes.residentBytes(running));
  }

  /** Describes the use since the previous call. The memory is that of the largest process. */
  synchronized String take() {
    sample();
    double serverNanos = cpuNanos.values().stream().mapToDouble(Double::doubleValue).sum();
    double ownNanos = Processes.cpuNanos(SELF);
    String use =
        String.format(
            Locale.ROOT,
            "CPU %.1f s (client %.1f s); peak memory %s anonymous, %s resident",
            (serverNanos - serverNanosBefore) / 1e9,
            (ownNanos - ownNanosBefore) / 1e9,
            Text.bytes(anonymousBytes),
            Text.bytes(residentBytes));
    serverNanosBefore = serverNanos;
    ownNanosBefore = ownNanos;
    anonymousBytes = 0;
    residentBytes = 0;
    return use;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
