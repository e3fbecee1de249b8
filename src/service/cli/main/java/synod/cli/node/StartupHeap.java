package synod.cli.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import synod.cli.io.CancellableWaits;

/**
 * Returns the heap that only the start needed. The collector would keep it as free space, and JVM
 * flags that allow less free space would also apply to a busy node.
 */
final class StartupHeap {
  /** A node counts as idle if it needs no collection for this long. */
  private static final Duration IDLE = Duration.ofSeconds(20);

  /** A larger heap has grown under load, and {@link HeapGrowth} adjusts it. */
  private static final long MAX_BYTES = 128 << 20;

  static final String MIN_FREE = "MinHeapFreeRatio";
  static final String MAX_FREE = "MaxHeapFreeRatio";

  private StartupHeap() {}

  /** Blocks until the node is idle, and shrinks the heap. Gives up if the heap has grown. */
  static void releaseWhenIdle() {
    while (Runtime.getRuntime().totalMemory() <= MAX_BYTES) {
      long before = collections();
      CancellableWaits.pause(IDLE);
      if (collections() == before) {
        shrink(0);
        return;
      }
    }
  }

  static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  /**
   * Runs one collection of the whole heap, which node.jvmopts makes concurrent, and waits for it.
   * The heap grows again under load.
   *
   * @param freePercent the part of the heap that may remain free
   */
  static synchronized void shrink(int freePercent) {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    // The order keeps the minimum below the maximum at every step.
    var configured = List.of(jvm.getVMOption(MAX_FREE), jvm.getVMOption(MIN_FREE));
    jvm.setVMOption(MIN_FREE, "0");
    jvm.setVMOption(MAX_FREE, Integer.toString(freePercent));
    System.gc();
    configured.forEach(option -> jvm.setVMOption(option.getName(), option.getValue()));
  }
}
