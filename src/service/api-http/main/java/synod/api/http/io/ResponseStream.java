package synod.api.http.io;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;

/**
 * A long response, built piece by piece. The next piece is requested only after the client has read
 * the previous piece, so a slow client uses no more memory than a fast client.
 */
public interface ResponseStream {
  /**
   * A part of the response.
   *
   * @param reservation memory reserved for it, released once it is sent; null if the piece is
   *     small. A client that stops reading is disconnected when other requests need this memory
   */
  record Chunk(byte[] bytes, MemoryBudget.@Nullable Reservation reservation) {}

  /**
   * Returns the next piece, or null at the end. On failure, the implementation logs the cause, and
   * the connection is aborted so that the client cannot mistake a partial response for a complete
   * one.
   */
  CompletionStage<Chunk> next();

  /** Ends the stream, after the last piece was sent or the client disconnected. Called once. */
  default void close() {}
}
