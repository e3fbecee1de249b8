package synod.cli.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import synod.cli.io.CancellableWaits;

/**
 * Makes G1's heap grow with the live data instead of the garbage.
 *
 * <p>G1 starts a marking cycle when the old generation fills most of the heap. It then grows the
 * heap until {@code MinHeapFreeRatio} is free, before it has collected the garbage that the cycle
 * found. With a fixed ratio, every cycle therefore grows the heap, up to its limit. This class
 * measures the live data after each cycle, and keeps the ratio at the value that leads to a heap of
 * the {@link #target} size. It never limits the heap: G1 still takes the memory that an allocation
 * needs.
 */
final class HeapGrowth {
  private static final String MARKING_OCCUPANCY = "InitiatingHeapOccupancyPercent";
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** Enough collections for an object to reach the old generation, and for G1's mixed ones. */
  private static final int AGING_COLLECTIONS = 16;

  /** The young generation of node.jvmopts. */
  private static final long YOUNG_BYTES = 64 << 20;

  /** The spare room is doubled after a cycle of fewer collections than this. */
  private static final int SHORT_CYCLE = 2 * AGING_COLLECTIONS;

  /** The spare room is halved after a cycle of more collections than this. */
  private static final int LONG_CYCLE = 4 * SHORT_CYCLE;

  private static final long MIN_SPARE_BYTES = 8 << 20;
  private static final long MAX_SPARE_BYTES = 128 << 20;

  private final HotSpotDiagnosticMXBean jvm;
  private final MemoryPoolMXBean old;
  private long liveBytes;

  /** Room for a load that fills the old generation quickly, as large values do. */
  private long spareBytes = MIN_SPARE_BYTES;

  private HeapGrowth(HotSpotDiagnosticMXBean jvm, MemoryPoolMXBean old) {
    this.jvm = jvm;
    this.old = old;
    liveBytes = oldBytes();
  }

  /** Runs forever, unless the user has chosen another collector or has set the ratio. */
  static void control() {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getName().equals("G1 Old Gen")
          && jvm.getVMOption(StartupHeap.MIN_FREE).getOrigin() == VMOption.Origin.DEFAULT) {
        new HeapGrowth(jvm, pool).run();
      }
    }
  }

  /**
   * Java 17 does not report marking cycles. They are detected through a weak reference to an object
   * in the old generation, which only a marking cycle or a full collection clears.
   */
  private void run() {
    while (true) {
      long began = StartupHeap.collections();
      Reference<Object> unmarked = measureUntil(began + AGING_COLLECTIONS);
      adjustUntil(() -> unmarked.refersTo(null) || isOversized());
      long cycle = StartupHeap.collections() - began;
      if (!unmarked.refersTo(null)) {
        spareBytes = Math.max(MIN_SPARE_BYTES, spareBytes / 2);
        StartupHeap.shrink(Math.max(100 - option(MARKING_OCCUPANCY), freePercent(oldBytes())));
      } else if (cycle < SHORT_CYCLE) {
        spareBytes = Math.min(MAX_SPARE_BYTES, 2 * spareBytes);
      } else if (cycle > LONG_CYCLE) {
        spareBytes = Math.max(MIN_SPARE_BYTES, spareBytes / 2);
      }
    }
  }

  /** Measures the live data, and returns a reference to an object that has aged meanwhile. */
  private Reference<Object> measureUntil(long collections) {
    Object sentinel = new Object();
    Reference<Object> unmarked = new WeakReference<>(sentinel);
    try {
      liveBytes = adjustUntil(() -> StartupHeap.collections() >= collections);
    } finally {
      Reference.reachabilityFence(sentinel);
    }
    return unmarked;
  }

  /**
   * G1 also adds a region whenever its pauses exceed a share of the time. That share is smaller on
   * a machine with more memory, and no flag turns this growth off.
   */
  private boolean isOversized() {
    long least = Long.parseLong(jvm.getVMOption("MinHeapSize").getValue());
    return Runtime.getRuntime().totalMemory() > Math.max(least, target()) / 8 * 9;
  }

  /** Returns the smallest size that the old generation had meanwhile. */
  private long adjustUntil(BooleanSupplier isDone) {
    long least = Long.MAX_VALUE;
    do {
      long bytes = oldBytes();
      least = Math.min(least, bytes);
      adjust(bytes);
      CancellableWaits.pause(INTERVAL);
    } while (!isDone.getAsBoolean());
    return least;
  }

  private void adjust(long oldBytes) {
    // StartupHeap changes both ratios for a moment.
    synchronized (StartupHeap.class) {
      long threshold = Runtime.getRuntime().totalMemory() / 100 * option(MARKING_OCCUPANCY);
      int percent =
          Math.min(option(StartupHeap.MAX_FREE), freePercent(Math.max(oldBytes, threshold)));
      jvm.setVMOption(StartupHeap.MIN_FREE, Integer.toString(percent));
    }
  }

  private int option(String name) {
    return Integer.parseInt(jvm.getVMOption(name).getValue());
  }

  private long oldBytes() {
    return old.getUsage().getUsed();
  }

  /**
   * The heap size in bytes. The live data must stay well below the occupancy at which node.jvmopts
   * starts a marking cycle, and the young generation must fit above it.
   */
  private long target() {
    return liveBytes * 3 / 2 + Math.max(YOUNG_BYTES, liveBytes / 2) + spareBytes;
  }

  /**
   * The percentage of the target size that is free if a marking cycle ends with this old
   * generation.
   */
  private int freePercent(long oldBytes) {
    // A cycle ends soon after a collection, so most of the young generation is empty.
    long used = oldBytes + YOUNG_BYTES / 4;
    return (int) Math.max(0, 100 - 100 * used / target());
  }
}
