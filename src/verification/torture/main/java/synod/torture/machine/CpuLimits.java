package synod.torture.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;

/**
 * Limits the CPU time of running processes as a container runtime does, with one control group
 * (version 1 or 2) for each process. Requires root. Thread-safe.
 */
public final class CpuLimits implements AutoCloseable {
  private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/cpu");
  private static final String PROCESSES = "cgroup.procs";
  private static final String THROTTLED = "nr_throttled ";

  /** One percent of the kernel's default CPU quota period of 100 ms. */
  private static final int PERCENT_MICROS = 1_000;

  /** How long a limit may throttle nothing before it is halved. */
  private static final Duration TRIAL = Duration.ofSeconds(1);

  private final boolean isVersion1 = Files.exists(VERSION_1.resolve("cpu.cfs_quota_us"));
  private final Path root = isVersion1 ? VERSION_1 : Path.of("/sys/fs/cgroup");
  private final Path home = ownGroup();
  private final String name;
  private final Set<Long> limited = new HashSet<>();

  /**
   * Verifies that limits can be set, by limiting this process briefly.
   *
   * @param name a name unique to this run, used as the prefix of the groups' names
   * @throws CommandFailedException if this machine does not support CPU limits
   */
  CpuLimits(String name) {
    this.name = name;
    long self = ProcessHandle.current().pid();
    try (CpuLimits probe = this) {
      probe.limit(self, 100);
    }
  }

  /**
   * Limits each process to a percentage of one core. On a fast machine, they may all need less than
   * that, so the limit is halved until it throttles one of them, or has reached one percent.
   *
   * @return the percentage that is in effect
   */
  public int throttle(List<Long> pids, int percent) {
    pids.forEach(pid -> limit(pid, percent));
    return percent == 1 || Poll.until(TRIAL, () -> throttled(pids) > 0)
        ? percent
        : throttle(pids, percent / 2);
  }

  /** Returns the number of 100 ms periods in which each process was throttled, summed up. */
  public long throttled(List<Long> pids) {
    return pids.stream().mapToLong(this::throttledPeriods).sum();
  }

  private synchronized void limit(long pid, int percent) {
    try {
      Path group = Files.createDirectories(group(pid));
      limited.add(pid);
      Files.writeString(
          group.resolve(isVersion1 ? "cpu.cfs_quota_us" : "cpu.max"),
          Integer.toString(percent * PERCENT_MICROS));
      Files.writeString(group.resolve(PROCESSES), Long.toString(pid));
    } catch (IOException e) {
      throw new CommandFailedException("CPU time cannot be limited: " + Causes.message(e), e);
    }
  }

  private synchronized long throttledPeriods(long pid) {
    try {
      return Files.readAllLines(group(pid).resolve("cpu.stat")).stream()
          .filter(line -> line.startsWith(THROTTLED))
          .mapToLong(line -> Long.parseLong(line.substring(THROTTLED.length())))
          .sum();
    } catch (IOException e) {
      throw new CommandFailedException("CPU statistics cannot be read: " + Causes.message(e), e);
    }
  }

  /** Removes all limits. New limits may be set afterwards. */
  @Override
  public synchronized void close() {
    try {
      for (long pid : List.copyOf(limited)) {
        Path processes = group(pid).resolve(PROCESSES);
        if (Files.exists(processes)) {
          for (String member : Files.readAllLines(processes)) {
            Files.writeString(home.resolve(PROCESSES), member);
          }
        }
        Files.delete(group(pid));
        limited.remove(pid);
      }
    } catch (IOException e) {
      throw new CommandFailedException("a CPU limit cannot be removed: " + Causes.message(e), e);
    }
  }

  private Path group(long pid) {
    return root.resolve(name + "-" + pid);
  }

  /**
   * Returns this program's control group, in which the nodes also start. In a container, this may
   * be the root control group.
   */
  private Path ownGroup() {
    String controller = isVersion1 ? "\\d+:(.*,)?cpu(,.*)?:/.*" : "0::/.*";
    return Shell.run("cat", "/proc/self/cgroup")
        .lines()
        .filter(line -> line.matches(controller))
        .map(line -> root.resolve(line.substring(line.indexOf(":/") + 2)))
        .filter(Files::isDirectory)
        .findFirst()
        .orElse(root);
  }
}
