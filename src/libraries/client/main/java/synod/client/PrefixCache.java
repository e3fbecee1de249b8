package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.client.exception.StoreReplacedException;
import synod.logging.Log;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.platform.concurrent.Causes;

/**
 * An in-memory copy of all keys with a prefix, kept up to date by a watch. It always reflects one
 * known revision of the store. Reads are local and keep working while the cluster is unreachable.
 *
 * <pre>{@code
 * PrefixCache config = client.cache("config/").block();
 * config.get("config/colour")
 * }</pre>
 *
 * <p>The cache reloads its keys after a compaction, and when another cluster replaces the store. It
 * {@linkplain #ended ends} when it or its client is closed, or when the store rejects it, for
 * example for lack of permission. Reads then throw a {@link RefusedException}.
 *
 * <p>To read your own write, wait until the cache has {@link #reached} its revision. Keys that are
 * not valid UTF-8 are ignored. Thread-safe.
 */
public final class PrefixCache implements AutoCloseable {
  private static final Log LOG = Log.of(PrefixCache.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Receives the changes to a cache. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Handles changes. Calls are sequential and run on callback threads, so this method may block.
     * The cache does not change until this method returns. An exception is logged, and the cache
     * continues with the next changes.
     *
     * @param cache the cache, with the changes applied
     * @param changes the changes in revision order; the first call has a put for every existing key
     */
    void changed(PrefixCache cache, List<KeyChange> changes);
  }

  private final SynodClient client;
  private final ClientContext context;
  private final String prefix;
  private final Listener listener;
  private final RetryLogger retries;
  private final CompletableFuture<PrefixCache> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  @GuardedBy("this")
  private final NavigableMap<String, KeyValue> entries = new TreeMap<>();

  @GuardedBy("this")
  private final List<Awaited> awaited = new ArrayList<>();

  @GuardedBy("this")
  private long revision;

  /** The history that {@link #revision} belongs to. */
  @GuardedBy("this")
  private ObservedRevisions history;

  /** The revision up to which the listener has returned. Invariant: at most {@link #revision}. */
  @GuardedBy("this")
  private long notified;

  /** The thread that is calling the listener. */
  @GuardedBy("this")
  private @Nullable Thread notifier;

  @GuardedBy("this")
  private @Nullable Watch watch;

  /** The failure that has ended the cache. */
  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private boolean isClosed;

  private record Awaited(
      ObservedRevisions history, long revision, CompletableFuture<Void> reached) {}

  private PrefixCache(SynodClient client, String prefix, Listener listener) {
    this.client = client;
    this.context = Internals.context(client);
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.listener = Objects.requireNonNull(listener, "listener");
    this.retries = new RetryLogger(context, "load the cache of " + prefix);
    this.history = context.history();
  }

  static Pending<PrefixCache> of(SynodClient client, String prefix, Listener listener) {
    PrefixCache cache = new PrefixCache(client, prefix, listener);
    cache.load();
    return Pending.shared(cache.ready, cache::close);
  }

  /**
   * Returns the key's value and metadata; empty if it doesn't exist.
   *
   * @param key the whole key, including the prefix
   * @throws IllegalArgumentException if the key does not start with the prefix
   * @throws RefusedException if the cache has ended
   */
  public synchronized Optional<KeyValue> get(String key) {
    if (!key.startsWith(prefix)) {
      throw new IllegalArgumentException(
          "the cache of " + prefix + " cannot contain " + key + ": pass the key with its prefix");
    }
    requireRunning();
    return Optional.ofNullable(entries.get(key));
  }

  /**
   * Returns a snapshot of all entries at one revision, sorted by key.
   *
   * @throws RefusedException if the cache has ended
   */
  public synchronized NavigableMap<String, KeyValue> entries() {
    requireRunning();
    return new TreeMap<>(entries);
  }

  /** Returns the revision that the cache reflects. It can fall if the store is replaced. */
  public synchronized long revision() {
    return revision;
  }

  synchronized long notifiedRevision() {
    return notified;
  }

  synchronized void requireRunning() {
    if (hasEnded()) {
      throw refusal();
    }
  }

  private synchronized boolean hasEnded() {
    return isClosed
        || failure != null
        || context.operations().isStopped()
        || (watch != null && watch.isClosed());
  }

  private synchronized RefusedException refusal() {
    String subject = "the cache of " + prefix;
    if (failure == null) {
      return new RefusedException(Reason.CLOSED, subject + " or its client is closed");
    }
    Reason reason = failure instanceof RefusedException refused ? refused.reason() : Reason.CLOSED;
    return new RefusedException(reason, subject + " has ended: " + failure.getMessage(), failure);
  }

  /**
   * Returns a result that completes when the cache has reached the given revision, and its listener
   * has returned from the changes up to that revision.
   *
   * @return fails with a {@link RefusedException} if the cache ends first, and with a {@link
   *     StoreReplacedException} if the store is replaced first
   * @throws IllegalStateException if the listener calls this method, because it would wait for
   *     itself
   */
  public Pending<Void> reached(long value) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    synchronized (this) {
      if (Thread.currentThread().equals(notifier)) {
        throw new IllegalStateException(
            "the cache of "
                + prefix
                + " cannot advance while its listener runs: call reached elsewhere");
      }
      // A revision that the caller has just received belongs to the cluster that answered last.
      Awaited wanted = new Awaited(context.history(), value, reached);
      if (settle(wanted)) {
        return Pending.of(reached);
      }
      awaited.add(wanted);
    }
    return context.deliver(reached);
  }

  /** Completes a wait and returns true if its outcome is known. Runs no application code. */
  private synchronized boolean settle(Awaited wanted) {
    if (hasEnded()) {
      wanted.reached().completeExceptionally(refusal());
    } else if (wanted.history().equals(history) && wanted.revision() <= notified) {
      wanted.reached().complete(null);
    } else if (!wanted.history().equals(context.history())) {
      wanted.reached().completeExceptionally(new StoreReplacedException());
    }
    return wanted.reached().isDone();
  }

  /**
   * Completes when the cache stops updating: normally after {@link #close} or when the client is
   * closed, otherwise exceptionally with the cause.
   */
  public CompletionStage<Void> ended() {
    return Pending.of(ended);
  }

  /** Loads all keys, initially and whenever the watch cannot continue from its revision. */
  private void load() {
    if (hasEnded()) {
      close();
      return;
    }
    ObservedRevisions asked = context.history();
    client
        .range(RangeQuery.prefix(prefix))
        .whenCompleteAsync(
            (read, problem) -> {
              if (problem != null) {
                loadFailed(Causes.unwrap(problem));
              } else if (asked.equals(context.history())) {
                retries.succeeded();
                onChanges(asked, difference(read), read.revision(), true);
                watch(asked, read.revision() + 1);
              } else {
                load();
              }
            },
            context.scheduler().callbacks());
  }

  private void loadFailed(Throwable problem) {
    if (hasEnded() || client.isClosed()) {
      close();
    } else if (problem instanceof CompactedException || Retries.isTransient(client, problem)) {
      retries.failed(problem);
      Retries.after(client, PAUSE, this::load);
    } else if (!ready.isDone()) {
      ready.completeExceptionally(problem);
    } else {
      end(problem);
    }
  }

  private void watch(ObservedRevisions loaded, long from) {
    Watch started =
        client.watch(
            WatchQuery.prefix(prefix).from(from),
            (changes, upTo) -> {
              // The watch belongs to a later history if the store was replaced before it started.
              if (loaded.equals(context.history())) {
                onChanges(
                    loaded,
                    changes.stream().filter(each -> isText(each.key())).toList(),
                    upTo,
                    false);
              }
            });
    synchronized (this) {
      watch = started;
    }
    if (hasEnded()) {
      close();
    } else if (!loaded.equals(context.history())) {
      started.end(new StoreReplacedException());
    }
    started.ended().whenComplete((end, problem) -> watchEnded(problem, loaded));
    ready.complete(this);
  }

  private void watchEnded(@Nullable Throwable problem, ObservedRevisions loaded) {
    if (problem == null) {
      close();
    } else if (problem instanceof CompactedException || !loaded.equals(context.history())) {
      LOG.info("Reloading the cache of {}: {}", prefix, problem.getMessage());
      load();
    } else {
      end(problem);
    }
  }

  private void onChanges(ObservedRevisions of, List<KeyChange> changes, long upTo, boolean isLoad) {
    synchronized (this) {
      if (hasEnded()) {
        return;
      }
      for (KeyChange change : changes) {
        String key = change.keyText();
        change.entry().ifPresentOrElse(entry -> entries.put(key, entry), () -> entries.remove(key));
      }
      notified = of.equals(history) ? notified : 0;
      history = of;
      revision = upTo;
      notifier = Thread.currentThread();
    }
    try {
      if (isLoad || !changes.isEmpty()) {
        listener.changed(this, changes);
      }
    } catch (Throwable e) {
      // The reads of a listener that is running when the cache ends are refused.
      if (!hasEnded() || !(e instanceof RefusedException)) {
        LOG.error("The listener of the cache of {} failed at revision {}", prefix, upTo, e);
      }
    }
    synchronized (this) {
      notifier = null;
      notified = upTo;
      awaited.removeIf(this::settle);
    }
  }

  /** Computes the changes that turn the cached entries into the entries that were read. */
  private synchronized List<KeyChange> difference(RangeResult read) {
    List<KeyChange> changes = new ArrayList<>();
    NavigableMap<String, KeyValue> gone = new TreeMap<>(entries);
    for (KeyValue entry : read.entries()) {
      // Another cluster may have another value at the same revision.
      if (isText(entry.key()) && !entry.equals(gone.remove(entry.keyText()))) {
        changes.add(
            new KeyChange(
                entry.modRevision(),
                entry.key(),
                entry.value(),
                entry.createRevision(),
                entry.version(),
                entry.lease()));
      }
    }
    changes.sort(Comparator.comparingLong(KeyChange::revision));
    gone.values().forEach(old -> changes.add(KeyChange.deletion(read.revision(), old.key())));
    return changes;
  }

  private static boolean isText(byte[] key) {
    return Arrays.equals(new String(key, UTF_8).getBytes(UTF_8), key);
  }

  private void end(Throwable problem) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      failure = problem;
      awaited.removeIf(this::settle);
    }
    LOG.warn("The cache of {} has ended, and refuses reads: {}", prefix, problem.getMessage());
    ended.completeExceptionally(problem);
  }

  /** Ends the cache, which then refuses reads. A listener call in progress is not interrupted. */
  @Override
  public void close() {
    Watch last;
    synchronized (this) {
      isClosed = true;
      awaited.removeIf(this::settle);
      last = watch;
    }
    if (last != null) {
      last.close();
    }
    ready.completeExceptionally(refusal());
    ended.complete(null);
  }
}
