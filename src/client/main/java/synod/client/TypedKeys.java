package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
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
 * stored value cannot be decoded, the result fails with an {@link IllegalStateException} that names
 * the key. Thread-safe.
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
    return Pending.of(client.get(bytes(key)).thenApply(read -> read.entry().map(this::decode)));
  }

  /** Reads all values at one revision, sorted by key. The result must fit in memory. */
  public Pending<NavigableMap<String, T>> getAll() {
    return Pending.of(client.range(RangeQuery.prefix(prefix)).thenApply(this::decodeAll));
  }

  /** Sets a value unconditionally. */
  public Pending<WriteResult> put(String key, T value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /** Sets a value with a condition, a lease or a timeout. */
  public Pending<WriteResult> put(String key, T value, WriteOptions options) {
    return client.put(bytes(key), codec.encode(value), options);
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
                  next.set(value);
                  return codec.encode(value);
                });
    Pending<T> result = Pending.of(applied.thenApply(done -> Objects.requireNonNull(next.get())));
    result.whenComplete((value, failure) -> applied.cancel(false));
    return result;
  }

  private NavigableMap<String, T> decodeAll(RangeResult read) {
    NavigableMap<String, T> values = new TreeMap<>();
    for (KeyValue entry : read.entries()) {
      values.put(entry.keyText().substring(prefix.length()), decode(entry));
    }
    return values;
  }

  private T decode(KeyValue entry) {
    return decode(entry.keyText(), entry.value());
  }

  private T decode(String key, byte[] value) {
    try {
      return codec.decode(value);
    } catch (RuntimeException e) {
      throw new IllegalStateException("the value of " + key + " cannot be decoded: " + e, e);
    }
  }

  private byte[] bytes(String key) {
    return (prefix + Objects.requireNonNull(key, "key")).getBytes(UTF_8);
  }
}
