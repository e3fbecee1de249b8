package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import synod.cli.logs.LogRotation;
import synod.logging.Log;
import synod.platform.concurrent.Causes;

/**
 * Runs {@code scripts/archive} for a node that started without an AOT cache. The script ends with
 * this process, however that ends, because it watches its standard input.
 */
final class CdsArchiver {
  private static final Log LOG = Log.of(CdsArchiver.class);

  /** The memory for the script's JVM and for what the node uses outside its heap. */
  private static final long SPARE_BYTES = 768L << 20;

  private CdsArchiver() {}

  /** Creates the cache if the launch script has asked for it. Blocks, and logs any failure. */
  static void runIfNeeded() {
    String script = System.getenv("SYNOD_ARCHIVER");
    if (script != null) {
      // In a container, this is the container's limit.
      long memory =
          ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
              .getTotalMemorySize();
      run(script, memory - Runtime.getRuntime().maxMemory());
    }
  }

  /**
   * @param spareBytes the memory that is left if the heap grows to its limit
   */
  static void run(String script, long spareBytes) {
    if (spareBytes < SPARE_BYTES) {
      LOG.info(
          "There is too little memory to create the AOT cache beside the node. For faster starts, run {} while the node is stopped.",
          script);
      return;
    }
    ProcessBuilder builder = new ProcessBuilder(script, "--background").redirectErrorStream(true);
    // A build would replace the jars of this process.
    builder.environment().put("SYNOD_BUILD", "never");
    // Only this process may rotate its log.
    builder.environment().remove(LogRotation.VARIABLE);
    try {
      Process process = builder.start();
      String said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      if (process.onExit().join().exitValue() == 0) {
        LOG.info("The AOT cache is ready, so the next start will be faster.");
      } else if (!said.isEmpty()) {
        LOG.warn("{}", said.replaceFirst("^synod: ", ""));
      }
    } catch (IOException e) {
      LOG.warn("nodes start more slowly, since {} failed: {}", script, Causes.message(e));
    }
  }
}
