package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import synod.client.exception.BadValueException;
import synod.model.KeyValue;

/**
 * The keys with one prefix, whose values have one type.
 *
 * <pre>{@code
 * TypedKeys<Instant> runs =
 *     client.typedKeys("runs/", ValueCodec.ofText(Instant::toString, Instant::parse));
 * runs.put("backup", Instant.now()).block();
 * }</pre>
 *
 * <p>All keys in arguments and results are relative to the prefix. Reads are linearizable. If a
 * value cannot be decoded or encoded, the result fails with a {@link BadValueException}.
 * Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class TypedKeys<T> {
  private final SynodClient client;
  private final String prefix;
  private final ValueCodec<T> codec;

  TypedKeys(SynodClient client, String prefix, ValueCodec<T> codec) {
    this.client = Objects.requireNonNull(client, "client");
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /** Reads a value; empty if the key does not exist. */
  public Pending<Optional<T>> get(String key) {
    return getEntry(key).map(entry -> entry.map(TypedValue::value));
  }

  /** Like {@link #get}, with the revisions of the value. */
  public Pending<Optional<TypedValue<T>>> getEntry(String key) {
    return Pending.of(client.get(bytes(key)).thenApply(read -> read.entry().map(this::decode)));
  }

  /**
   * Reads all values at one revision. A value that cannot be decoded does not fail the result, but
   * is listed in {@link TypedRange#badValues}. The result must fit in memory.
   */
  public Pending<TypedRange<T>> getAll() {
    return Pending.of(client.range(RangeQuery.prefix(prefix)).thenApply(this::decodeAll));
  }

  /** Creates a cache of these keys. Waits for them as {@link SynodClient#cache(String)} does. */
  public Pending<TypedCache<T>> cache(TypedCache.OnBadValue policy) {
    return cache(policy, (cache, keys) -> {});
  }

  /** Like {@link #cache(TypedCache.OnBadValue)}. The listener's first call precedes the result. */
  public Pending<TypedCache<T>> cache(
      TypedCache.OnBadValue policy, TypedCache.Listener<T> listener) {
    TypedCache<T> cache = new TypedCache<>(this, policy, listener);
    return client.cache(prefix, cache::onChanges).mapOwned(loaded -> cache, PrefixCache::close);
  }

  /** Sets a value unconditionally. */
  public Pending<WriteResult> put(String key, T value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /** Sets a value with a condition, a lease or a timeout. */
  public Pending<WriteResult> put(String key, T value, WriteOptions options) {
    Objects.requireNonNull(value, "value");
    try {
      return client.put(bytes(key), encode(prefix + key, value), options);
    } catch (BadValueException e) {
      return Pending.failed(e);
    }
  }

  /**
   * Sets a value if its key has not changed since it was read.
   *
   * @param expectedRevision the {@link TypedValue#modRevision}; 0 if the key didn't exist
   */
  public Pending<WriteResult> compareAndSet(String key, long expectedRevision, T value) {
    return put(key, value, WriteOptions.DEFAULT.ifRevision(expectedRevision));
  }

  /** Deletes a key unconditionally. */
  public Pending<WriteResult> delete(String key) {
    return client.delete(bytes(key));
  }

  /**
   * Atomically replaces a value with one that is computed from it. The key is detached from its
   * lease, if it has one. Concurrent updates of one key through one client are applied in order and
   * written together, so watches may see only the last of their values.
   *
   * @param change receives the current value, or empty if the key does not exist. It is called
   *     again whenever another writer was faster, so it must have no side effects, and must not
   *     block
   * @return the new value; fails with an {@link synod.client.exception.UnknownOutcomeException} if
   *     the change may or may not have been applied
   */
  public Pending<T> update(String key, Function<Optional<T>, T> change) {
    String fullKey = prefix + Objects.requireNonNull(key, "key");
    AtomicReference<T> next = new AtomicReference<>();
    CompletableFuture<Void> applied =
        Internals.context(client)
            .updates()
            .update(
                client,
                fullKey,
                current -> {
                  T value = change.apply(current.map(bytes -> decode(fullKey, bytes)));
                  next.set(Objects.requireNonNull(value, "the function returned null"));
                  return encode(fullKey, value);
                });
    Pending<T> result = Pending.of(applied.thenApply(done -> Objects.requireNonNull(next.get())));
    result.whenComplete((value, failure) -> applied.cancel(false));
    return result;
  }

  private TypedRange<T> decodeAll(RangeResult read) {
    Map<String, TypedValue<T>> entries = new HashMap<>();
    Map<String, BadValueException> badValues = new HashMap<>();
    for (KeyValue entry : read.entries()) {
      try {
        entries.put(relative(entry.keyText()), decode(entry));
      } catch (BadValueException e) {
        badValues.put(relative(entry.keyText()), e);
      }
    }
    return new TypedRange<>(entries, badValues, read.revision());
  }

  String relative(String key) {
    return key.substring(prefix.length());
  }

  TypedValue<T> decode(KeyValue entry) {
    T value = decode(entry.keyText(), entry.value());
    return new TypedValue<>(value, entry.createRevision(), entry.modRevision());
  }

  private T decode(String key, byte[] value) {
    try {
      return Objects.requireNonNull(codec.decode(value), "the codec returned null");
    } catch (Throwable e) {
      // Even an error, as from deeply nested JSON, must not make a cache miss the other changes.
      throw new BadValueException(key, "the value of " + key + " cannot be decoded: " + e, e);
    }
  }

  private byte[] encode(String key, T value) {
    try {
      return Objects.requireNonNull(codec.encode(value), "the codec returned null");
    } catch (Exception e) {
      throw new BadValueException(key, "the value for " + key + " cannot be encoded: " + e, e);
    }
  }

  private byte[] bytes(String key) {
    return (prefix + Objects.requireNonNull(key, "key")).getBytes(UTF_8);
  }
}
