package synod.client.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import synod.client.thread.SystemScheduler;
import synod.logging.Log;

/**
 * The latest value of the application's token supplier. The supplier may block, so the I/O thread
 * reads this copy instead of calling it. Thread-safe.
 */
final class BearerToken {
  private static final Log LOG = Log.of(BearerToken.class);

  private final Supplier<String> supplier;
  private final AtomicBoolean isRefreshing = new AtomicBoolean();
  private volatile String value;

  /** Calls the supplier on the current thread. */
  BearerToken(Supplier<String> supplier) {
    this.supplier = supplier;
    this.value = supplier.get();
  }

  String value() {
    return value;
  }

  /** Calls the supplier on a callback thread, unless the previous call is still running. */
  void refresh() {
    if (isRefreshing.compareAndSet(false, true)) {
      SystemScheduler.CALLBACKS.execute(this::fetch);
    }
  }

  private void fetch() {
    try {
      value = supplier.get();
    } catch (RuntimeException e) {
      LOG.warn("The token supplier failed, so the previous token is used: {}", e.toString());
    } finally {
      isRefreshing.set(false);
    }
  }
}
