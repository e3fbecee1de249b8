package synod.http.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.log.LogQueue;

/**
 * The standard process metrics of Prometheus clients, which Micrometer lacks or names differently.
 * A metric that the operating system does not report is left out. The log queue also belongs to the
 * process.
 */
final class ProcessMetrics {
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

  private ProcessMetrics() {}

  static void addTo(Scrape scrape) {
    scrape.counter(
        "synod_dropped_log_lines",
        "Log lines that were dropped because the log did not accept them in time",
        (double) LogQueue.SHARED.dropped());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      scrape.counter(
          "process_cpu_seconds", "User and system CPU time", unix.getProcessCpuTime() / 1e9);
      scrape.gauge("process_max_fds", "Limit on open files", unix.getMaxFileDescriptorCount());
      long open = openFiles(unix);
      if (open >= 0) {
        scrape.gauge("process_open_fds", "Open files and sockets", open);
      }
    }
    Matcher resident = RESIDENT.matcher(linuxStatus());
    if (resident.find()) {
      scrape.gauge(
          "process_resident_memory_bytes",
          "Resident memory, including memory outside the heap; only on Linux",
          Long.parseLong(resident.group(1)) * 1024.0);
    }
  }

  /**
   * Returns the number of open file descriptors, or -1 if counting fails because no descriptor is
   * available.
   */
  private static long openFiles(UnixOperatingSystemMXBean unix) {
    try {
      return unix.getOpenFileDescriptorCount();
    } catch (InternalError e) {
      return -1;
    }
  }

  private static String linuxStatus() {
    try {
      return Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
