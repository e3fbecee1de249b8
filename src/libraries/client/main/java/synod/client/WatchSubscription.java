package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.model.KeyChange;

/**
 * Passes the changes of a {@link Watch} to a subscriber as it requests them. The watch reads the
 * next page only after the previous page was consumed, so a slow subscriber holds one page in
 * memory and no thread. Signals are sequential and run on callback threads. Thread-safe.
 */
final class WatchSubscription implements Flow.Subscription {
  private static final Log LOG = Log.of(WatchSubscription.class);

  private final Flow.Subscriber<? super KeyChange> subscriber;
  private final Executor callbacks;
  private final Watch watch;

  @GuardedBy("this")
  private final Queue<KeyChange> buffer = new ArrayDeque<>();

  @GuardedBy("this")
  private long demand;

  /** The watch's next read, which waits until the buffer is empty. */
  @GuardedBy("this")
  private @Nullable Runnable nextRead;

  /** The final signal, which follows the buffered changes; null while the watch is running. */
  @GuardedBy("this")
  private @Nullable Runnable lastSignal;

  @GuardedBy("this")
  private boolean isFinished;

  /** Whether a thread is signalling. Initially that thread is in {@code onSubscribe}. */
  @GuardedBy("this")
  private boolean isSignalling = true;

  WatchSubscription(
      ClientContext client, WatchQuery query, Flow.Subscriber<? super KeyChange> subscriber) {
    this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
    callbacks = client.scheduler().callbacks();
    watch = new Watch(client, query, (changes, revision) -> add(changes), this::readWhenEmpty);
  }

  void begin() {
    subscriber.onSubscribe(this);
    watch
        .ended()
        .whenComplete(
            (done, failure) ->
                end(failure == null ? subscriber::onComplete : () -> subscriber.onError(failure)));
    watch.begin();
    callbacks.execute(this::drain);
  }

  private synchronized void add(List<KeyChange> changes) {
    if (lastSignal == null) {
      buffer.addAll(changes);
    }
  }

  private synchronized void readWhenEmpty(Runnable read) {
    nextRead = read;
    signalSoon();
  }

  private synchronized void end(Runnable signal) {
    if (lastSignal == null) {
      lastSignal = signal;
    }
    signalSoon();
  }

  @Override
  public synchronized void request(long count) {
    if (count > 0) {
      demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
      signalSoon();
    } else {
      String problem = "non-positive subscription request: " + count;
      buffer.clear();
      end(() -> subscriber.onError(new IllegalArgumentException(problem)));
      watch.close();
    }
  }

  @Override
  public synchronized void cancel() {
    isFinished = true;
    buffer.clear();
    watch.close();
  }

  private synchronized void signalSoon() {
    if (!isSignalling && !isFinished) {
      isSignalling = true;
      callbacks.execute(this::drain);
    }
  }

  private void drain() {
    try {
      for (Runnable step = nextStep(); step != null; step = nextStep()) {
        step.run();
      }
    } catch (Throwable e) {
      LOG.error("Cancelling a subscription because its subscriber failed", e);
      cancel();
    }
  }

  /** Returns the next signal or read, or null if there is nothing to do now. */
  private synchronized @Nullable Runnable nextStep() {
    Runnable step = null;
    if (isFinished) {
      return null;
    } else if (buffer.isEmpty()) {
      isFinished = lastSignal != null;
      step = isFinished ? lastSignal : nextRead;
      nextRead = null;
    } else if (demand > 0) {
      demand--;
      KeyChange change = buffer.remove();
      step = () -> subscriber.onNext(change);
    }
    isSignalling = step != null;
    return step;
  }
}
