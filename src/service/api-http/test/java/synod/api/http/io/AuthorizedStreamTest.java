package synod.api.http.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import synod.api.http.io.ResponseStream.Chunk;

/** Tests how a streamed response ends when its token is revoked. */
class AuthorizedStreamTest {
  @Test
  void aBackupIsAbortedSoThatItDoesNotLookComplete() {
    assertThat(nextAfterRevocation(HttpResponse.BYTES)).isCompletedExceptionally();
  }

  @Test
  void anEventStreamEndsCleanly() {
    assertThat(nextAfterRevocation(EventStreams.TYPE)).isCompletedWithValue(null);
  }

  private static CompletionStage<Chunk> nextAfterRevocation(String type) {
    ResponseStream source = () -> CompletableFuture.completedFuture(new Chunk(new byte[1], null));
    return HttpResponse.create()
        .withStream(type, HttpResponse.UNKNOWN, source)
        .guardedBy(() -> false)
        .stream()
        .next();
  }
}
