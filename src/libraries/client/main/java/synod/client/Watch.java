package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.client.exception.StoreReplacedException;
import synod.client.internal.ClientErrorMapper;
import synod.logging.Log;
import synod.model.KeyChange;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * A watch on a key, a prefix or a range. Its listener receives every change exactly once, in
 * revision order, even when nodes fail. The watch ends when it is closed, when undelivered changes
 * have been compacted, when another cluster replaces the store, when the store rejects the watch,
 * or when the listener throws. Thread-safe.
 */
public final class Watch implements AutoCloseable {
  private static final Log LOG = Log.of(Watch.class);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * Receives the changes of a watch. Calls are sequential and run on callback threads, so the
   * listener may block. Further changes are read only after the listener returns.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * Handles the next changes.
     *
     * @param changes the changes; a revision is never split across calls. Empty if only other keys
     *     have changed, and in the first call of a watch that has no start revision, unless the
     *     query is {@link WatchQuery#withoutProgress}
     * @param revision all changes up to this revision have now been delivered
     */
    void changed(List<KeyChange> changes, long revision);
  }

  private final ClientContext client;
  private final Executor callbacks;
  private final WatchQuery query;
  private final Listener listener;
  private final Executor backpressure;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  /** Completes before {@link #ended}, on any thread. Nothing is read or delivered afterwards. */
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private volatile boolean isClosed;

  /** The history that {@link #next} belongs to; null until the start revision is known. */
  private volatile @Nullable ObservedRevisions history;

  /** Completes when the latest call of the listener has returned. */
  private volatile CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

  // Reads and deliveries never run concurrently; each step happens-before the next step.

  /** The first revision that has not been delivered. */
  private volatile long next;

  /** The read position within revision {@link #next}, which may be read in several parts. */
  private volatile int position;

  /**
   * The changes read so far from revision {@link #next}. They are delivered once the whole revision
   * has been read.
   */
  private final List<KeyChange> begun = new ArrayList<>();

  /**
   * @param backpressure receives the next read after each call of the listener, and runs it when
   *     the listener is ready for more changes
   */
  Watch(ClientContext client, WatchQuery query, Listener listener, Executor backpressure) {
    this.backpressure = backpressure;
    this.client = client;
    this.callbacks = client.scheduler().callbacks();
    this.query = Objects.requireNonNull(query, "query");
    this.listener = Objects.requireNonNull(listener, "listener");
    ended.whenComplete(
        (done, failure) ->
            started.completeExceptionally(failure != null ? failure : new CancellationException()));
  }

  void begin() {
    client.watches().add(this);
    stopped.thenRun(() -> client.watches().remove(this));
    long from = query.startRevision();
    if (from > 0) {
      start(client.history(), from);
      follow(0);
    } else {
      check();
      findStart();
    }
  }

  private void findStart() {
    if (hasEnded()) {
      return;
    }
    ObservedRevisions asked = client.history();
    client
        .operations()
        .execute(
            new Operation.LinearizableRead(new Query.Revisions(query.keys())),
            null,
            outcome -> {
              if (!(outcome instanceof Outcome.Answered answered)) {
                retry(outcome, this::findStart);
              } else if (!asked.equals(client.history())) {
                findStart();
              } else {
                client.watchRetries().succeeded();
                long revision = answered.answer().revision();
                start(asked, revision + 1);
                deliver(List.of(), next, revision);
              }
            });
  }

  private void start(ObservedRevisions of, long from) {
    history = of;
    next = from;
    check();
    if (!hasEnded()) {
      started.complete(null);
    }
  }

  /** Ends the watch if its client has stopped or its store was replaced. Runs no callbacks. */
  void check() {
    ObservedRevisions own = history;
    if (client.operations().isStopped() || query.isAbandoned()) {
      closeSoon();
    } else if (own != null && !own.equals(client.history())) {
      end(new StoreReplacedException());
    }
  }

  /** Returns whether the watch or its client was closed, even before {@link #ended} completes. */
  boolean isClosed() {
    return isClosed;
  }

  WatchQuery query() {
    return query;
  }

  long next() {
    return next;
  }

  boolean hasEnded() {
    return stopped.isDone();
  }

  /**
   * Reads on from {@link #next}. A watch that is behind reads alone, so that it does not delay the
   * watches that share the client's feed.
   *
   * @param seen the revision of the node that answered the last read
   */
  private void follow(long seen) {
    if (hasEnded()) {
      return;
    }
    if (next <= seen) {
      read();
    } else {
      ObservedRevisions own = Objects.requireNonNull(history);
      own.revisions.await(next, seen, query.keys(), stopped, () -> own.feed.add(this));
    }
  }

  /** Reads the next changes for this watch alone. */
  void read() {
    if (hasEnded()) {
      return;
    }
    long from = next;
    Query changes =
        new Query.ListChanges(
            query.keys(), query.wantsPrevious(), from, position, KvLimits.MAX_LIST_LIMIT);
    client
        .operations()
        .execute(
            new Operation.StaleRead(changes, from),
            null,
            outcome -> {
              if (!(outcome instanceof Outcome.Answered answered)) {
                retry(outcome, this::read);
                return;
              }
              Query.ChangesAnswer page = (Query.ChangesAnswer) answered.answer();
              if (from <= page.compacted()) {
                end(new CompactedException(from, page.compacted()));
              } else {
                onPage(page);
              }
            });
  }

  /** Handles the changes that follow the read position. */
  void onPage(Query.ChangesAnswer page) {
    client.watchRetries().succeeded();
    position = page.position();
    begun.addAll(page.changes());
    if (page.next() == next && position > 0) {
      callbacks.execute(this::read);
      return;
    }
    int complete = begun.size();
    while (complete > 0 && begun.get(complete - 1).revision() == page.next()) {
      complete--;
    }
    List<KeyChange> changes = List.copyOf(begun.subList(0, complete));
    begun.subList(0, complete).clear();
    deliver(changes, page.next(), page.revision());
  }

  /**
   * @param then the first revision after these changes
   * @param seen the node's revision
   */
  private void deliver(List<KeyChange> changes, long then, long seen) {
    if (changes.isEmpty() && !query.wantsProgress()) {
      next = then;
      follow(seen);
      return;
    }
    callbacks.execute(
        () -> {
          CompletableFuture<Void> call = new CompletableFuture<>();
          delivered = call;
          try {
            if (!hasEnded()) {
              listener.changed(changes, then - 1);
            }
          } catch (Throwable e) {
            LOG.error("Closing a watch because its listener failed", e);
            end(e);
          }
          call.complete(null);
          next = then;
          backpressure.execute(() -> follow(seen));
        });
  }

  /** Retries later, unless the client is closed or the error is permanent. */
  private void retry(Outcome outcome, Runnable again) {
    if (client.isClosed()) {
      closeSoon();
    } else if (outcome instanceof Outcome.Refused refused
        && ClientErrorMapper.isPermanent(refused)) {
      end(new RefusedException(refused.reason(), refused.detail()));
    } else if (!hasEnded()) {
      client.watchRetries().failed(outcome);
      client.scheduler().later(PAUSE, again);
    }
  }

  /** Reports a failure after the listener has returned, so that a successor cannot overlap it. */
  void end(Throwable why) {
    if (stopped.complete(null)) {
      delivered.thenRunAsync(
          () -> ended.completeExceptionally(why), client.scheduler().completions());
    }
  }

  private void closeSoon() {
    isClosed = true;
    if (stopped.complete(null)) {
      client.scheduler().completions().execute(this::close);
    }
  }

  /**
   * Completes when the watch is certain to report every later write. A watch without a start
   * revision must first read the store's revision, and keeps trying during an outage. Fails if the
   * watch ends first.
   */
  public Pending<Void> started() {
    return client.deliver(started);
  }

  /**
   * Completes when the watch has ended. It completes normally after {@link #close} or when the
   * client is closed. Otherwise it fails with a {@link CompactedException} if changes were
   * compacted, with a {@link StoreReplacedException} if another cluster has answered, with a {@link
   * RefusedException} if the store refused the watch, or with the listener's exception.
   */
  public CompletionStage<Void> ended() {
    return Pending.of(ended);
  }

  /** Ends the watch. A listener call in progress is not interrupted. */
  @Override
  public void close() {
    isClosed = true;
    stopped.complete(null);
    ended.complete(null);
  }
}
