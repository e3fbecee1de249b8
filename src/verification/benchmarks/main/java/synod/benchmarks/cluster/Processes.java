package synod.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the resource usage of processes. A result is NaN if there are no processes, if they have
 * exited, or if the system doesn't report the value. Memory and I/O sizes require Linux's {@code
 * /proc}.
 */
public final class Processes {

  /** The unit of the CPU times in {@code /proc}, which Linux fixes at 100 ticks per second. */
  private static final double TICK_NANOS = 1e7;

  private Processes() {}

  /** Total CPU time of these processes, in nanoseconds; NaN if any of them has exited. */
  public static double cpuNanos(List<Long> pids) {
    return pids.stream()
        .map(pid -> ProcessHandle.of(pid).flatMap(process -> process.info().totalCpuDuration()))
        .mapToDouble(time -> time.map(Duration::toNanos).map(Long::doubleValue).orElse(Double.NaN))
        .reduce(Double::sum)
        .orElse(Double.NaN);
  }

  /**
   * CPU time that the JIT compilers of these processes have used, in nanoseconds; NaN unless all of
   * them are JVMs. A JVM starts and ends compiler threads as it needs them, so the result is the
   * time that no other live thread accounts for.
   */
  static double compilerCpuNanos(List<Long> pids) {
    return pids.stream()
        .mapToDouble(Processes::compilerCpuNanos)
        .reduce(Double::sum)
        .orElse(Double.NaN);
  }

  private static double compilerCpuNanos(long pid) {
    Path process = Path.of("/proc", Long.toString(pid));
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      Map<Boolean, List<String>> stats =
          threads
              .flatMap(thread -> stat(thread).stream())
              .collect(Collectors.partitioningBy(stat -> stat.contains("CompilerThre")));
      double others = stats.get(false).stream().mapToDouble(Processes::statCpuNanos).sum();
      return stats.get(true).isEmpty()
          ? Double.NaN
          : stat(process).map(Processes::statCpuNanos).orElse(Double.NaN) - others;
    } catch (IOException | UncheckedIOException e) {
      return Double.NaN;
    }
  }

  /** Reads the status line of a process or thread; empty if it has ended. */
  private static Optional<String> stat(Path directory) {
    try {
      return Optional.of(Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The user and system times are the 12th and 13th fields after the parenthesized name. */
  private static double statCpuNanos(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_NANOS;
  }

  /** Mean number of bytes that these processes have written to storage since they started. */
  public static double writtenBytes(List<Long> pids) {
    return pids.stream()
        .mapToDouble(
            pid -> field(pid + "/io", "write_bytes").map(Double::valueOf).orElse(Double.NaN))
        .average()
        .orElse(Double.NaN);
  }

  /** Current resident memory of the largest of these processes, in bytes. */
  public static double residentBytes(List<Long> pids) {
    return largest(pids, "VmRSS");
  }

  /** The largest resident memory of these processes that is not backed by files, in bytes. */
  public static double anonymousBytes(List<Long> pids) {
    return largest(pids, "RssAnon");
  }

  /** Peak resident memory of the largest of these processes, in bytes. */
  public static double peakResidentBytes(List<Long> pids) {
    return largest(pids, "VmHWM");
  }

  private static double largest(List<Long> pids, String name) {
    return pids.stream()
        .flatMap(pid -> bytes(pid + "/status", name).stream())
        .mapToDouble(Long::doubleValue)
        .max()
        .orElse(Double.NaN);
  }

  /** Reads a field that is given in kilobytes, and converts it to bytes. */
  static Optional<Long> bytes(String file, String name) {
    return field(file, name).map(value -> Long.parseLong(value.replaceAll("\\D", "")) << 10);
  }

  /** Reads the value of the first line {@code name: value} of a file in {@code /proc}. */
  static Optional<String> field(String file, String name) {
    try {
      return Files.readAllLines(Path.of("/proc", file)).stream()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
