package synod.etcd.kv;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import synod.model.Reason;
import synod.model.request.Outcome;

/**
 * Submits the writes that clean up after clients that have gone. Many calls can end at once, so the
 * gateway may refuse such a write as overloaded, and no client is left to repeat it. Confined to
 * the event loop.
 */
final class CleanupWrites {
  /** Maximum number of writes in progress, which leaves the gateway room for other requests. */
  static final int MAX_STARTED = 128;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final BiConsumer<Duration, Runnable> timer;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int started;

  /**
   * @param timer runs a task on the event loop after a delay
   */
  CleanupWrites(BiConsumer<Duration, Runnable> timer) {
    this.timer = timer;
  }

  /**
   * Submits a write until the node has room for it.
   *
   * @return a stage that completes normally on any other outcome
   */
  CompletionStage<Void> run(Supplier<CompletionStage<Outcome>> write) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable start = () -> submit(write, done);
    if (started < MAX_STARTED) {
      started++;
      start.run();
    } else {
      waiting.add(start);
    }
    return done;
  }

  private void submit(Supplier<CompletionStage<Outcome>> write, CompletableFuture<Void> done) {
    write
        .get()
        .whenComplete(
            (outcome, failure) -> {
              if (outcome instanceof Outcome.Refused refused
                  && refused.reason() == Reason.OVERLOADED) {
                timer.accept(PAUSE, () -> submit(write, done));
                return;
              }
              if (waiting.isEmpty()) {
                started--;
              } else {
                timer.accept(Duration.ZERO, waiting.remove());
              }
              done.complete(null);
            });
  }
}
