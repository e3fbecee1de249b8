package synod.testsupport;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures the memory that code allocates, including memory that becomes garbage. */
public final class Allocation {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Allocation() {}

  /** The number of bytes that the calling thread has allocated since it started. */
  public static long soFar() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }

  /** The number of bytes that the calling thread allocates while it runs a task. */
  public static long of(Runnable task) {
    long before = soFar();
    task.run();
    return soFar() - before;
  }
}
