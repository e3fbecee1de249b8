package synod.bench.target;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the resource usage of processes. A result is NaN if there are no processes, if they have
 * exited, or if the system doesn't report the value. Memory and I/O sizes require Linux's {@code
 * /proc}.
 */
public final class Processes {

  private Processes() {}

  /** Total CPU time of these processes, in nanoseconds; NaN if any of them has exited. */
  public static double cpuNanos(List<Long> pids) {
    return pids.stream()
        .map(pid -> ProcessHandle.of(pid).flatMap(process -> process.info().totalCpuDuration()))
        .mapToDouble(time -> time.map(Duration::toNanos).map(Long::doubleValue).orElse(Double.NaN))
        .reduce(Double::sum)
        .orElse(Double.NaN);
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
