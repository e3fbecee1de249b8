package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.exception.BadValueException;
import synod.client.exception.RefusedException;
import synod.logging.Log;
import synod.model.KeyChange;

/**
 * An in-memory copy of {@link TypedKeys}, in which each value is decoded once. It follows the
 * store, survives outages and ends as a {@link PrefixCache} does. After it has ended, reads throw a
 * {@link RefusedException}.
 *
 * <pre>{@code
 * TypedCache<Integer> limits = keys.cache(TypedCache.OnBadValue.KEEP_LAST).block();
 * int uploads = limits.get("uploads").orElse(10);
 * }</pre>
 *
 * <p>Keys are relative to the prefix. All readers share the values, so they must not modify them.
 * Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class TypedCache<T> implements AutoCloseable {
  private static final Log LOG = Log.of(TypedCache.class);

  /**
   * What a cache answers for a key whose stored value cannot be decoded. In every case it logs a
   * warning, lists the key in {@link TypedRange#badValues}, and continues to follow all keys.
   */
  public enum OnBadValue {
    /**
     * The key keeps the last good value that this cache has seen. A cache that has seen none, as
     * after a restart, treats the key as absent.
     */
    KEEP_LAST,
    /** The key is treated as absent. */
    SKIP,
    /** Reading the key throws a {@link BadValueException}. */
    FAIL
  }

  /**
   * Receives the changes to a cache, as a {@link PrefixCache.Listener} does.
   *
   * @param <T> the type of the values
   */
  @FunctionalInterface
  public interface Listener<T> {
    /**
     * Handles changes. An exception is logged, and the cache continues.
     *
     * @param cache the cache, with the changes applied
     * @param keys the keys that were written or deleted; all existing keys in the first call
     */
    void changed(TypedCache<T> cache, Set<String> keys);
  }

  private final TypedKeys<T> keys;
  private final OnBadValue policy;
  private final Listener<T> listener;

  /** The underlying cache, which is set before the application gets this object. */
  private volatile @Nullable PrefixCache source;

  @GuardedBy("this")
  private final Map<String, TypedValue<T>> entries = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, BadValueException> badValues = new HashMap<>();

  /** The revision of the last changes. The source may have advanced without further changes. */
  @GuardedBy("this")
  private long changedAt;

  TypedCache(TypedKeys<T> keys, OnBadValue policy, Listener<T> listener) {
    this.keys = keys;
    this.policy = Objects.requireNonNull(policy, "policy");
    this.listener = Objects.requireNonNull(listener, "listener");
  }

  /** Decodes without the monitor, so that a slow codec delays no reader. */
  void onChanges(PrefixCache changed, List<KeyChange> changes) {
    source = changed;
    List<Decoded<T>> updates = changes.stream().map(this::decode).toList();
    long revision = changed.revision();
    synchronized (this) {
      for (Decoded<T> update : updates) {
        apply(update);
      }
      changedAt = revision;
    }
    Set<String> names = new TreeSet<>();
    changes.forEach(change -> names.add(keys.relative(change.keyText())));
    listener.changed(this, Collections.unmodifiableSet(names));
  }

  /**
   * @param entry empty if the key was deleted or its value is bad
   * @param failure why the value is bad; null if it is not
   */
  private record Decoded<T>(
      String key, Optional<TypedValue<T>> entry, @Nullable BadValueException failure) {}

  private Decoded<T> decode(KeyChange change) {
    String key = keys.relative(change.keyText());
    try {
      return new Decoded<>(key, change.entry().map(keys::decode), null);
    } catch (BadValueException e) {
      LOG.warn("Bad value in a cache (policy {}): {}", policy, e.getMessage());
      return new Decoded<>(key, Optional.empty(), e);
    }
  }

  @GuardedBy("this")
  private void apply(Decoded<T> update) {
    String key = update.key();
    if (update.failure() == null) {
      badValues.remove(key);
    } else {
      badValues.put(key, update.failure());
    }
    if (update.entry().isPresent()) {
      entries.put(key, update.entry().get());
    } else if (update.failure() == null || policy != OnBadValue.KEEP_LAST) {
      entries.remove(key);
    }
  }

  private PrefixCache source() {
    return Objects.requireNonNull(source);
  }

  /**
   * Returns a key's value; empty if the key does not exist.
   *
   * @throws BadValueException if the value is bad and the policy is {@link OnBadValue#FAIL}
   */
  public Optional<T> get(String key) {
    return getEntry(key).map(TypedValue::value);
  }

  /** Like {@link #get}, with the revisions of the value. */
  public synchronized Optional<TypedValue<T>> getEntry(String key) {
    source().requireRunning();
    BadValueException bad = badValues.get(Objects.requireNonNull(key, "key"));
    if (bad != null && policy == OnBadValue.FAIL) {
      throw new BadValueException(bad.key(), String.valueOf(bad.getMessage()), bad.getCause());
    }
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns a snapshot of all values and all bad values at one revision. */
  public synchronized TypedRange<T> getAll() {
    source().requireRunning();
    return new TypedRange<>(entries, badValues, revision());
  }

  /** Returns the revision that the cache reflects. It can fall if the store is replaced. */
  public synchronized long revision() {
    return Math.max(changedAt, source().notifiedRevision());
  }

  /** Waits for a revision and for the listener, as {@link PrefixCache#reached} does. */
  public Pending<Void> reached(long revision) {
    return source().reached(revision);
  }

  /** Completes when the cache stops updating, as {@link PrefixCache#ended} does. */
  public CompletionStage<Void> ended() {
    return source().ended();
  }

  /** Ends the cache, which then refuses reads. A listener call in progress is not interrupted. */
  @Override
  public void close() {
    source().close();
  }
}
