package synod.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** The outcome of one operation, as a future. */
public final class Completion extends CompletableFuture<Void> implements Driver.Reply {
  private static final long TIMEOUT_SECONDS = 60;

  @Override
  public void succeeded() {
    complete(null);
  }

  @Override
  public void failed(String why) {
    completeExceptionally(new LostException(why));
  }

  /**
   * @throws LostException if the operation fails or times out
   */
  public void await(String what) throws InterruptedException {
    try {
      orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).get();
    } catch (ExecutionException e) {
      throw new LostException(what + " failed: " + e.getCause());
    }
  }
}
