package synod.platform.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Executes a client's operations, over the network or through a replica in the same JVM. */
public interface Worker {
  /**
   * @param timeout the timeout, or null for the client's default
   * @param whenDone called once, unless the worker has stopped
   */
  void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone);

  /**
   * Long-polls one node for the read's revision, without failover. Watches poll continuously, so a
   * worker that treats a slow response as a node failure must override this method.
   *
   * @param timeout the time after which the read is refused
   * @param whenDone called once, unless the worker has stopped
   */
  default void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    submit(read, timeout, whenDone);
  }

  /**
   * Adds a listener that runs when another cluster has answered than before, ahead of that
   * cluster's first outcome. The listener must not block. A replica in the same JVM never changes
   * its cluster.
   */
  default void onStoreReplaced(Runnable listener) {}

  /**
   * Adds a listener that receives the name of the remote node that has answered an operation, ahead
   * of the outcome. The listener must not block.
   */
  default void onAnswer(Consumer<String> listener) {}

  /** The name and the client address of a remote node. */
  record Target(String name, String host, int port) {}

  /**
   * Sends all later requests to one node, without failover and within the same session.
   *
   * @param node null to use any node again
   * @throws UnsupportedOperationException if this worker does not reach nodes over the network
   */
  default void useOnly(@Nullable Target node) {
    throw new UnsupportedOperationException("this client cannot choose its node");
  }

  /** Aborts all unfinished operations, closes the session and stops the worker. */
  void close();

  /** Completes when the worker has stopped. */
  CompletionStage<?> stopped();

  /**
   * Completes when the worker has stopped, and the application's listeners have received its last
   * events. {@link #stopped} does not wait for them, because they may be waiting for an operation.
   */
  default CompletionStage<?> finished() {
    return stopped();
  }
}
