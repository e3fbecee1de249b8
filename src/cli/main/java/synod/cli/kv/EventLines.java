package synod.cli.kv;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A blocking reader for the lines of a streamed response. It requests the next line only after the
 * previous line has been taken, so that a slow reader exerts backpressure instead of filling
 * memory.
 */
final class EventLines implements Flow.Subscriber<String> {
  private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();
  private volatile Flow.Subscription subscription;

  /** Used only by the thread that waits for lines. */
  private boolean over;

  @Override
  public void onSubscribe(Flow.Subscription begun) {
    subscription = begun;
    begun.request(1);
  }

  @Override
  public void onNext(String line) {
    lines.add(Optional.of(line));
  }

  @Override
  public void onError(Throwable failure) {
    end();
  }

  @Override
  public void onComplete() {
    end();
  }

  /** Ends the stream. */
  void end() {
    lines.add(Optional.empty());
  }

  /** Returns the next line, or empty if the stream has ended or the timeout has elapsed. */
  Optional<String> next(Duration within) throws InterruptedException {
    Optional<String> line = lines.poll(within.toMillis(), TimeUnit.MILLISECONDS);
    if (line == null) {
      return Optional.empty();
    }
    if (line.isPresent()) {
      subscription.request(1);
    } else {
      over = true;
    }
    return line;
  }

  /** Whether the stream has ended, after {@link #next} returned empty. */
  boolean isOver() {
    return over;
  }

  void cancel() {
    if (subscription != null) {
      subscription.cancel();
    }
  }
}
