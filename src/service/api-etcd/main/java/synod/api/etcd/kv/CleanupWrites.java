package synod.api.etcd.kv;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.model.Reason;
import synod.model.request.Outcome;

/**
 * Submits the writes that clean up after clients that have gone. Many calls can end at once, so the
 * gateway may refuse such a write as overloaded, and no client is left to repeat it. Confined to
 * the event loop.
 */
final class CleanupWrites {
  /**
   * Maximum number of writes in progress, which leaves the gateway room for other requests. It does
   * not apply while the replica has stalled, because the writes then end only at their timeout.
   */
  static final int MAX_STARTED = 128;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final BiConsumer<Duration, Runnable> timer;
  private final BooleanSupplier isStalled;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int started;

  /**
   * @param timer runs a task on the event loop after a delay
   */
  CleanupWrites(BiConsumer<Duration, Runnable> timer, BooleanSupplier isStalled) {
    this.timer = timer;
    this.isStalled = isStalled;
  }

  /**
   * Submits a write until the node has room for it. A stalled node also repeats a write that it
   * could not send.
   *
   * @return a stage that completes normally on any other outcome
   */
  CompletionStage<Void> run(Supplier<CompletionStage<Outcome>> write) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    waiting.add(() -> submit(write, done));
    startWaiting();
    return done;
  }

  private void startWaiting() {
    while (!waiting.isEmpty() && (started < MAX_STARTED || isStalled.getAsBoolean())) {
      started++;
      waiting.remove().run();
    }
  }

  private void submit(Supplier<CompletionStage<Outcome>> write, CompletableFuture<Void> done) {
    write
        .get()
        .whenComplete(
            (outcome, failure) -> {
              if (outcome instanceof Outcome.Refused refused
                  && (refused.reason() == Reason.OVERLOADED
                      || (refused.reason() == Reason.UNAVAILABLE && isStalled.getAsBoolean()))) {
                timer.accept(PAUSE, () -> submit(write, done));
                return;
              }
              started--;
              if (!waiting.isEmpty()) {
                timer.accept(Duration.ZERO, this::startWaiting);
              }
              done.complete(null);
            });
  }
}
