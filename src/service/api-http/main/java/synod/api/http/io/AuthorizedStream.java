package synod.api.http.io;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a stream when the caller loses permission to read it. The check runs after each piece is
 * built, so that no data newer than the revocation is sent.
 *
 * @param isEndless whether the stream consists of events, and may therefore end anywhere. Any other
 *     response is aborted, so that the client cannot take it for complete
 */
record AuthorizedStream(ResponseStream source, BooleanSupplier isAllowed, boolean isEndless)
    implements ResponseStream {
  @Override
  public CompletionStage<Chunk> next() {
    return source.next().thenApply(this::checked);
  }

  private @Nullable Chunk checked(@Nullable Chunk chunk) {
    if (chunk == null || isAllowed.getAsBoolean()) {
      return chunk;
    }
    if (chunk.reservation() != null) {
      chunk.reservation().release();
    }
    if (!isEndless) {
      throw new Problem(Problem.Type.FORBIDDEN, "the permission was withdrawn");
    }
    return null;
  }

  @Override
  public void close() {
    source.close();
  }
}
