package synod.http.io;

import java.util.concurrent.CompletionStage;
import synod.server.MemoryBudget;

/**
 * A long response, built piece by piece. The next piece is requested only after the client has read
 * the previous piece, so a slow client uses no more memory than a fast client.
 */
public interface ResponseStream {
  /**
   * A part of the response.
   *
   * @param reservation memory reserved for it, released once it is sent; null if the piece is small
   */
  record Piece(byte[] bytes, MemoryBudget.Reservation reservation) {}

  /**
   * The next piece; null at the end. On failure the connection is aborted, so that the client can't
   * mistake a partial response for a complete one. The implementation logs the cause.
   */
  CompletionStage<Piece> next();

  /**
   * Builds the last piece again, for a slow client whose piece was evicted from memory. It may be
   * longer than before, but begins with the same bytes. Only needed by streams that reserve memory.
   */
  default CompletionStage<Piece> again() {
    throw new UnsupportedOperationException("only pieces with reserved memory can be built again");
  }

  /** Ends the stream, after the last piece was sent or the client disconnected. Called once. */
  default void close() {}
}
