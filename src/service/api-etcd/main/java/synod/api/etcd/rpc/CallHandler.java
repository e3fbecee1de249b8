package synod.api.etcd.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of one call, in order. Confined to the event loop.
 *
 * @param <Q> the request message type
 */
public interface CallHandler<Q> {
  /** The result of a handler that finishes a request synchronously. */
  CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  /**
   * Handles one request.
   *
   * @return a stage that must complete before the next request is read; if it fails, the call fails
   */
  CompletionStage<Void> accept(Q request);

  /**
   * Whether the call may use the store indefinitely. If so, the caller's permissions are rechecked
   * periodically, and the call ends when the node stops serving data.
   */
  default boolean isOpenEnded() {
    return true;
  }

  /**
   * Whether the call waits for changes of keys. If so, it is ended or refused while the replica has
   * stalled, so that its client can go to another member.
   */
  default boolean awaitsChanges() {
    return false;
  }

  /** Whether the call renews leases, and may therefore use the memory that is reserved for that. */
  default boolean renewsLeases() {
    return false;
  }

  /**
   * Returns a stage for the work that continues after {@link #accept} has completed. A cancelled
   * call counts against the memory limits until the stage completes.
   */
  default CompletionStage<?> background() {
    return DONE;
  }

  /** Called when the client has sent its last request. */
  default void end() {}

  /** Called once when the call ends, for any reason. */
  default void close() {}
}
