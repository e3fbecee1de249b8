package synod.access;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.model.Reason;
import synod.model.request.Outcome;

/**
 * A response that has been built in the heap.
 *
 * @param memory must be released once the response has been sent; null if the response is small
 */
public record Reserved<T>(T response, MemoryBudget.@Nullable Reservation memory) {
  /**
   * Builds a response once memory is available for it. Must be called on the event loop.
   *
   * @param bytes the memory for the response and for the data that it is built from
   * @param timeout the longest wait for memory, after which the stage fails with an {@link
   *     UnservedException}
   */
  public static <T> CompletionStage<Reserved<T>> within(
      MemoryBudget budget,
      Requester requester,
      long bytes,
      Duration timeout,
      Supplier<CompletionStage<T>> make) {
    CompletableFuture<MemoryBudget.Reservation> reservation =
        budget.reserve(requester.client(), bytes, timeout, Reserved::full);
    boolean waits = !reservation.isDone();
    if (waits) {
      requester.waitsFor(reservation, () -> reservation.completeExceptionally(full()));
    }
    return reservation.thenCompose(
        reserved ->
            // Use a separate stage, so that the memory is released even if the supplier throws.
            reservation
                .thenCompose(
                    same -> {
                      if (waits) {
                        requester.checkAccess();
                      }
                      return make.get();
                    })
                .whenComplete(
                    (response, failure) -> {
                      if (failure != null) {
                        reserved.release();
                      }
                    })
                .thenApply(response -> new Reserved<>(response, reserved)));
  }

  private static UnservedException full() {
    return new UnservedException(
        new Outcome.Refused(
            Reason.OVERLOADED, "this node has no memory for another large response"));
  }
}
