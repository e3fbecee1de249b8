package synod.server;

import java.util.concurrent.CompletionStage;
import synod.server.read.Slices;

/**
 * Passes the {@link Slices} of a response to a client. Confined to the event loop.
 *
 * @param <T> the type of a slice
 */
public interface Receiver<T> {
  /**
   * Takes the next slice.
   *
   * @param memory reserved for the slice, and released by the receiver; null if it is small
   * @return the next slice is not read before this completes
   */
  CompletionStage<Void> take(T slice, MemoryBudget.Reservation memory, boolean isLast);

  /** Whether the client no longer waits for the response. */
  boolean isOver();

  /** The client's IP address. */
  String client();

  /** The {@link System#nanoTime} at which the client last read a part of the response. */
  default long progressAt() {
    return System.nanoTime();
  }
}
