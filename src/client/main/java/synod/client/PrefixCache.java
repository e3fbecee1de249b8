package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.exception.CompactedException;
import synod.concurrent.Causes;
import synod.model.KeyChange;
import synod.model.KeyValue;

/**
 * An in-memory copy of all keys with a prefix, kept up to date by a watch. It always reflects one
 * known revision of the store. Reads are local and keep working while the cluster is unreachable.
 *
 * <pre>{@code
 * PrefixCache config = client.cache("config/").block();
 * config.get("config/colour")
 * }</pre>
 *
 * <p>To read your own write, wait until the cache has {@link #reached} its revision. Keys that are
 * not valid UTF-8 are ignored. Thread-safe.
 */
public final class PrefixCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PrefixCache.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Receives the changes to a cache. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Handles changes. Calls are sequential and run on callback threads, so this method may block.
     * The cache does not change until this method returns.
     *
     * @param cache the cache, with the changes applied
     * @param changes the changes in revision order; the first call has a put for every existing key
     */
    void changed(PrefixCache cache, List<KeyChange> changes);
  }

  private final SynodClient client;
  private final String prefix;
  private final Listener listener;
  private final CompletableFuture<PrefixCache> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // The following fields are guarded by this object's monitor.

  private final NavigableMap<String, KeyValue> entries = new TreeMap<>();
  private final List<Awaited> awaited = new ArrayList<>();
  private long revision;
  private @Nullable Watch watch;

  private record Awaited(long revision, CompletableFuture<Void> reached) {}

  private PrefixCache(SynodClient client, String prefix, Listener listener) {
    this.client = client;
    this.prefix = prefix;
    this.listener = listener;
  }

  static Pending<PrefixCache> of(SynodClient client, String prefix, Listener listener) {
    PrefixCache cache = new PrefixCache(client, prefix, listener);
    cache.ended.whenComplete((end, failure) -> cache.failAwaited());
    cache.load();
    Pending<PrefixCache> result = Pending.of(cache.ready);
    result.whenComplete(
        (loaded, failure) -> {
          if (failure != null && !cache.ready.isCompletedExceptionally()) {
            cache.close();
          }
        });
    return result;
  }

  /** The key's value and metadata; empty if it doesn't exist. */
  public synchronized Optional<KeyValue> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns a snapshot of all entries at one revision, sorted by key. */
  public synchronized NavigableMap<String, KeyValue> entries() {
    return new TreeMap<>(entries);
  }

  /** Returns the store revision that the cache reflects. */
  public synchronized long revision() {
    return revision;
  }

  /**
   * Returns a result that completes when the cache has reached the given revision. It fails with an
   * {@link IllegalStateException} if the cache {@linkplain #ended stops updating} before then.
   */
  public Pending<Void> reached(long value) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    synchronized (this) {
      if (revision >= value) {
        reached.complete(null);
      } else {
        awaited.add(new Awaited(value, reached));
      }
    }
    if (ended.isDone()) {
      failAwaited();
    }
    return Pending.of(reached);
  }

  private void failAwaited() {
    List<Awaited> unreached;
    synchronized (this) {
      unreached = List.copyOf(awaited);
      awaited.clear();
    }
    for (Awaited each : unreached) {
      String problem = "the cache of " + prefix + " stopped before revision " + each.revision();
      each.reached().completeExceptionally(new IllegalStateException(problem));
    }
  }

  /**
   * Completes when the cache stops updating: normally after {@link #close} or when the client is
   * closed, otherwise exceptionally with the cause.
   */
  public CompletionStage<Void> ended() {
    return Pending.of(ended);
  }

  /** Loads all keys, initially and whenever the watch misses changes because of compaction. */
  private void load() {
    client
        .range(RangeQuery.prefix(prefix))
        .whenCompleteAsync(
            (read, failure) -> {
              if (failure == null) {
                begin(read);
              } else if (!ready.isDone()) {
                ready.completeExceptionally(Causes.unwrap(failure));
              } else if (client.isClosed()) {
                close();
              } else if (!ended.isDone()) {
                Retries.after(client, PAUSE, this::load);
              }
            },
            Internals.scheduler(client).callbacks());
  }

  private void begin(RangeResult read) {
    List<KeyChange> changes = difference(read);
    take(changes, read.revision());
    try {
      listener.changed(this, changes);
    } catch (Throwable e) {
      LOG.error("Closing the cache of {} because its listener failed", prefix, e);
      ready.completeExceptionally(e);
      ended.completeExceptionally(e);
      return;
    }
    watch(read.revision() + 1);
    ready.complete(this);
  }

  private synchronized void watch(long from) {
    if (ended.isDone()) {
      return;
    }
    watch =
        client.watch(
            WatchQuery.prefix(prefix).from(from),
            (changes, upTo) -> {
              List<KeyChange> ofText =
                  changes.stream().filter(change -> isText(change.key())).toList();
              take(ofText, upTo);
              if (!ofText.isEmpty()) {
                listener.changed(this, ofText);
              }
            });
    watch
        .ended()
        .whenComplete(
            (end, failure) -> {
              if (failure instanceof CompactedException) {
                LOG.info("Reloading {}: {}", prefix, failure.getMessage());
                load();
              } else if (failure != null) {
                ended.completeExceptionally(failure);
              } else {
                ended.complete(null);
              }
            });
  }

  private void take(List<KeyChange> changes, long upTo) {
    List<Awaited> reached;
    synchronized (this) {
      for (KeyChange change : changes) {
        String key = change.keyText();
        change.entry().ifPresentOrElse(entry -> entries.put(key, entry), () -> entries.remove(key));
      }
      revision = upTo;
      reached = awaited.stream().filter(each -> each.revision() <= upTo).toList();
      awaited.removeAll(reached);
    }
    reached.forEach(each -> each.reached().complete(null));
  }

  /** Computes the changes that turn the cached entries into the entries that were read. */
  private synchronized List<KeyChange> difference(RangeResult read) {
    List<KeyChange> changes = new ArrayList<>();
    NavigableMap<String, KeyValue> gone = new TreeMap<>(entries);
    for (KeyValue entry : read.entries()) {
      KeyValue old = gone.remove(entry.keyText());
      if (isText(entry.key()) && (old == null || old.modRevision() != entry.modRevision())) {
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

  /** Stops updating the cache. Its current contents remain readable. */
  @Override
  public void close() {
    ended.complete(null);
    Watch last;
    synchronized (this) {
      last = watch;
    }
    if (last != null) {
      last.close();
    }
  }
}
