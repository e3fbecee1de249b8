package synod.client.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;

/**
 * Passes events to an application's listener in order, one at a time, on callback threads. An
 * exception from the listener is logged. Thread-safe.
 */
public final class SerialListener<T> implements Consumer<T> {
  private static final Log LOG = Log.of(SerialListener.class);

  private final Consumer<T> listener;
  private final Executor callbacks;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private volatile @Nullable Thread caller;

  public SerialListener(Consumer<T> listener, Executor callbacks) {
    this.listener = listener;
    this.callbacks = callbacks;
  }

  @Override
  public synchronized void accept(T event) {
    last =
        last.thenRunAsync(() -> call(event), callbacks)
            .exceptionally(
                failure -> {
                  LOG.error("A listener failed to handle {}", event, failure);
                  return null;
                });
  }

  private void call(T event) {
    caller = Thread.currentThread();
    try {
      listener.accept(event);
    } finally {
      caller = null;
    }
  }

  /** Completes when the listener has handled all events so far. Never fails. */
  public synchronized CompletionStage<?> handled() {
    return last;
  }

  /** Returns whether the current thread is running the listener. */
  public boolean isCurrentThread() {
    return Thread.currentThread().equals(caller);
  }
}
