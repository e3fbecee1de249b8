package synod.client.recipe;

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.Pending;
import synod.client.Range;
import synod.client.RangeResult;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.exception.CompactedException;
import synod.model.KeyChange;
import synod.model.KeyValue;

/**
 * All keys with a prefix in memory, as of one revision of the store that is always known and soon
 * the newest. Reads ask no node, and go on while none can be reached.
 *
 * <pre>{@code
 * Cache config = Cache.of(client, "config/").await();
 * config.get("config/colour")
 * }</pre>
 *
 * <p>To read one's own write, {@link #await} its revision first. For keys that are text in UTF-8;
 * others are left out. Any thread may call.
 */
public final class Cache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Cache.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Hears of changes. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called one call after the other, on threads of its own, so it may wait; the cache doesn't
     * change before it returns.
     *
     * @param cache as it is after the changes
     * @param changes in the order of their revisions; at first a put of every key that there is
     */
    void changed(Cache cache, List<KeyChange> changes);
  }

  private final SynodClient client;
  private final String prefix;
  private final Listener listener;
  private final Pending<Cache> ready = new Pending<>();
  private final CompletableFuture<Void> ended = new Pending<>();

  // Guarded by this object

  private final NavigableMap<String, KeyValue> entries = new TreeMap<>();
  private final List<Awaited> awaited = new ArrayList<>();
  private long revision;
  private Watch watch;

  private record Awaited(long revision, Pending<Void> reached) {}

  private Cache(SynodClient client, String prefix, Listener listener) {
    this.client = client;
    this.prefix = prefix;
    this.listener = listener;
  }

  /** A cache of all keys with a prefix, when it has read them. */
  public static Pending<Cache> of(SynodClient client, String prefix) {
    return of(client, prefix, (cache, changes) -> {});
  }

  public static Pending<Cache> of(SynodClient client, String prefix, Listener listener) {
    Cache cache = new Cache(client, prefix, listener);
    cache.load();
    return cache.ready;
  }

  /** The key's value and metadata; empty if it doesn't exist. */
  public synchronized Optional<KeyValue> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** A copy of all entries in the order of their keys, as of one revision. */
  public synchronized NavigableMap<String, KeyValue> entries() {
    return new TreeMap<>(entries);
  }

  /** The revision of the store that it shows. */
  public synchronized long revision() {
    return revision;
  }

  /** Completes when the cache shows this revision or a later one. */
  public Pending<Void> await(long value) {
    Pending<Void> reached = new Pending<>();
    synchronized (this) {
      if (revision < value) {
        awaited.add(new Awaited(value, reached));
        return reached;
      }
    }
    reached.complete(null);
    return reached;
  }

  /**
   * Completes when the cache isn't brought up to date any more: normally after {@link #close} or
   * when the client is closed, else with the reason.
   */
  public CompletionStage<Void> ended() {
    return ended;
  }

  /** Reads all keys: at first, and when changes were compacted before this client had them. */
  private void load() {
    client
        .range(Range.prefix(prefix))
        .whenCompleteAsync(
            (read, failure) -> {
              if (failure == null) {
                begin(read);
              } else if (!ready.isDone()) {
                ready.completeExceptionally(LockQueue.cause(failure));
              } else if (client.isClosed()) {
                close();
              } else if (!ended.isDone()) {
                client.scheduler().later(PAUSE, this::load);
              }
            },
            client.scheduler().callbacks());
  }

  private void begin(RangeResult read) {
    List<KeyChange> changes = difference(read);
    take(changes, read.revision());
    try {
      listener.changed(this, changes);
    } catch (RuntimeException e) {
      LOG.error("A cache of {} ends, because its listener failed", prefix, e);
      ready.completeExceptionally(e);
      ended.completeExceptionally(e);
      return;
    }
    watch(read.revision() + 1);
    ready.complete(this);
    if (ready.isCancelled()) {
      close();
    }
  }

  private synchronized void watch(long from) {
    if (ended.isDone()) {
      return;
    }
    watch =
        client.watch(
            prefix,
            from,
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
                LOG.info("Reads {} again: {}", prefix, failure.getMessage());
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
        String key = new String(change.key(), UTF_8);
        if (change.isDelete()) {
          entries.remove(key);
        } else {
          entries.put(
              key,
              new KeyValue(
                  change.key(),
                  change.value(),
                  change.createRevision(),
                  change.revision(),
                  change.version(),
                  change.lease()));
        }
      }
      revision = upTo;
      reached = awaited.stream().filter(each -> each.revision() <= upTo).toList();
      awaited.removeAll(reached);
    }
    reached.forEach(each -> each.reached().complete(null));
  }

  /** The changes that lead from the present entries to those that were read. */
  private synchronized List<KeyChange> difference(RangeResult read) {
    List<KeyChange> changes = new ArrayList<>();
    NavigableMap<String, KeyValue> gone = new TreeMap<>(entries);
    for (KeyValue entry : read.entries()) {
      KeyValue old = gone.remove(new String(entry.key(), UTF_8));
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
    gone.values()
        .forEach(old -> changes.add(new KeyChange(read.revision(), old.key(), null, 0, 0)));
    return changes;
  }

  private static boolean isText(byte[] key) {
    return Arrays.equals(new String(key, UTF_8).getBytes(UTF_8), key);
  }

  /** Stops bringing it up to date; it goes on to show what it has. */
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
