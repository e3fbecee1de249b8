package synod.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Carries out a client's operations. */
public interface Worker {
  /**
   * @param timeout null for the client's setting
   * @param whenDone called once, unless the worker has stopped
   */
  void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone);

  /**
   * Lets a read wait for its revision at one node, without trying others. Watches do so again and
   * again, so a worker that may take the wait for a failure of its node has to override this.
   *
   * @param timeout after which it is refused
   * @param whenDone called once, unless the worker has stopped
   */
  default void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    submit(read, timeout, whenDone);
  }

  /** Ends all unfinished operations, closes the session and stops. */
  void close();

  /** Completes when the worker has stopped. */
  CompletionStage<?> stopped();
}
