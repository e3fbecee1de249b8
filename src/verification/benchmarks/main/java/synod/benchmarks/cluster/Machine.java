package synod.benchmarks.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Describes the machine that a measurement ran on. Results are comparable only on the same machine.
 *
 * @param memoryBytes the size of the memory; null if unknown
 * @param syncMicros the median time to append 4 KiB to a file in the servers' data location and
 *     sync it to disk
 */
public record Machine(
    String processor,
    int cores,
    Long memoryBytes,
    String kernel,
    String java,
    String fileSystem,
    double syncMicros) {
  private static final int SYNCS = 200;
  private static final int SYNCED_BYTES = 4 << 10;

  /** Examines this machine, which takes a fraction of a second with a fast disk. */
  public static Machine examine(Path directory) {
    try {
      return new Machine(
          Processes.field("cpuinfo", "model name").orElse(System.getProperty("os.arch")),
          Runtime.getRuntime().availableProcessors(),
          Processes.bytes("meminfo", "MemTotal").orElse(null),
          System.getProperty("os.name") + " " + System.getProperty("os.version"),
          System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
          Files.getFileStore(directory).type(),
          medianSyncNanos(directory) / 1e3);
    } catch (IOException e) {
      throw new CommandFailedException(directory + " cannot be used: " + Causes.message(e), e);
    }
  }

  private static long medianSyncNanos(Path directory) throws IOException {
    Path file = Files.createTempFile(directory, "sync", ".probe");
    long[] nanos = new long[SYNCS];
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (int i = 0; i < SYNCS; i++) {
        long start = System.nanoTime();
        channel.write(ByteBuffer.allocate(SYNCED_BYTES));
        channel.force(false);
        nanos[i] = System.nanoTime() - start;
      }
    } finally {
      Files.delete(file);
    }
    Arrays.sort(nanos);
    return nanos[SYNCS / 2];
  }

  /** Whether the data directory is on a real disk, so that synced data survives a machine crash. */
  private boolean isOnDisk() {
    return !fileSystem.equals("tmpfs") && !fileSystem.equals("ramfs");
  }

  @Override
  public String toString() {
    String memory =
        memoryBytes != null
            ? String.format(Locale.ROOT, "%.1f GiB", memoryBytes / (double) (1 << 30))
            : "unknown memory";
    return String.format(
        Locale.ROOT,
        "%d cores (%s), %s, %s, %s; 4 KiB appended and synced in %.0f µs (median of %d) on %s%s",
        cores,
        processor,
        memory,
        kernel,
        java,
        syncMicros,
        SYNCS,
        fileSystem,
        isOnDisk() ? "" : ", WHICH IS NOT A DISK");
  }
}
