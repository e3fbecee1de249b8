package synod.bench.kubernetes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import synod.bench.load.Driver;
import synod.bench.load.LostException;

/** The outcome of a background call that runs during a workload but isn't measured. */
final class Completion extends CompletableFuture<Void> implements Driver.Reply {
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
   * @throws LostException if the call fails or times out
   */
  void await(String what) throws LostException, InterruptedException {
    try {
      orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).get();
    } catch (ExecutionException e) {
      throw new LostException(what + " failed: " + e.getCause());
    }
  }
}
