package synod.etcd.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Takes the requests of one call, in their order. Belongs to the event loop.
 *
 * @param <Q> the requests' message
 */
public interface Requests<Q> {
  /** For a service that is done with a request when it returns. */
  CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  /**
   * @return the next request isn't read before this completes; if it fails, the call does
   */
  CompletionStage<Void> take(Q request);

  /** Whether the call may stay open indefinitely, so that its caller is checked periodically. */
  default boolean isLasting() {
    return true;
  }

  /**
   * The work that continues after {@link #take} has completed. A cancelled call counts against the
   * limits on memory until it is done.
   */
  default CompletionStage<?> background() {
    return DONE;
  }

  /** The client will send no more. */
  void end();

  /** The call is over, for whatever reason. Called once. */
  void close();
}
