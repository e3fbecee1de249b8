package synod.access.read;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;

/**
 * Passes the {@link Slices} of a response to a client. Confined to the event loop.
 *
 * @param <T> the type of a slice
 */
public interface SliceSink<T> {
  /**
   * Accepts the next slice.
   *
   * @param memory the memory reserved for the slice, which the receiver releases; null for a small
   *     slice
   * @return a stage that must complete before the next slice is read
   */
  CompletionStage<Void> accept(T slice, MemoryBudget.@Nullable Reservation memory, boolean isLast);

  /** Whether the client has stopped waiting for the response. */
  boolean isClosed();

  /** The client's IP address. */
  String client();

  /**
   * Whether the client has left its response unread for the given time. Time in which the response
   * was waiting for the node does not count. Callers must ask repeatedly.
   */
  default boolean isStalledFor(Duration time) {
    return false;
  }

  /**
   * The time for which the client may be {@linkplain #isStalledFor stalled} before the response is
   * aborted.
   *
   * @param isContended whether other responses are waiting to pin a view
   */
  default Duration maxPause(boolean isContended) {
    return Duration.ofSeconds(isContended ? 1 : 30);
  }

  /** The time after which the response is aborted, even if the client is still reading. */
  default Duration maxAge() {
    return Duration.ofMinutes(10);
  }

  /**
   * Whether the response is sent although the node {@linkplain
   * synod.node.request.RequestService#whyNotServing serves no data}. That is true only for the
   * backup with which an operator saves the data of a fenced or diverged node.
   */
  default boolean isSalvage() {
    return false;
  }
}
