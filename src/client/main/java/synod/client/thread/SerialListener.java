package synod.client.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes events to an application's listener in order, one at a time, on callback threads. An
 * exception from the listener is logged. Thread-safe.
 */
public final class SerialListener<T> implements Consumer<T> {
  private static final Logger LOG = LoggerFactory.getLogger(SerialListener.class);

  private final Consumer<T> listener;
  private final Executor callbacks;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  public SerialListener(Consumer<T> listener, Executor callbacks) {
    this.listener = listener;
    this.callbacks = callbacks;
  }

  @Override
  public synchronized void accept(T event) {
    last =
        last.thenRunAsync(() -> listener.accept(event), callbacks)
            .exceptionally(
                failure -> {
                  LOG.error("A listener failed to handle {}", event, failure);
                  return null;
                });
  }
}
