package synod.bench.load;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates timers. */
public final class Timers {
  private Timers() {}

  /** A timer with one daemon thread. Tasks submitted after its shutdown are dropped. */
  public static ScheduledExecutorService create(String name) {
    return new ScheduledThreadPoolExecutor(
        1,
        task -> {
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          return thread;
        },
        new ThreadPoolExecutor.DiscardPolicy());
  }
}
