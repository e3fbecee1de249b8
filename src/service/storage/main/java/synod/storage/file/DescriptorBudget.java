package synod.storage.file;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides a node's file descriptors, so that neither its clients nor a large state can take the
 * descriptors that the log and the peer connections need.
 *
 * @param total the number of descriptors that the node may use
 */
public record DescriptorBudget(int total) {
  /** Each open table also takes memory. This is enough for 32 GiB of files. */
  private static final int MAX_STATE_FILES = 4096;

  /** The reserve is for the log, snapshots, peer connections and the JVM. */
  private static final int MAX_RESERVE = 512;

  /** Returns the budget for a percentage of this process's limit on open files. */
  public static DescriptorBudget ofProcess(int percent) {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                && unix.getMaxFileDescriptorCount() > 0
            ? Math.min(unix.getMaxFileDescriptorCount(), Integer.MAX_VALUE)
            : Integer.MAX_VALUE;
    return new DescriptorBudget((int) (limit * percent / 100));
  }

  /** The number of files that the state keeps open. It opens other files when it reads them. */
  public int stateFiles() {
    return Math.min(MAX_STATE_FILES, total / 8);
  }

  /** The maximum number of client connections. It is at least half of the total. */
  public int connections() {
    return total - stateFiles() - Math.min(MAX_RESERVE, total / 8 * 3);
  }
}
