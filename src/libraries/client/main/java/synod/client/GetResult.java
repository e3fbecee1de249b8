package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.Optional;
import synod.model.KeyValue;

/** The result of reading one key. Immutable. */
public final class GetResult {
  private final Optional<KeyValue> entry;
  private final long revision;

  /** Creates a result for a mock of the client. */
  public GetResult(Optional<KeyValue> entry, long revision) {
    this.entry = entry;
    this.revision = revision;
  }

  /** Returns the key's value and metadata; empty if the key does not exist. */
  public Optional<KeyValue> entry() {
    return entry;
  }

  /** Returns the revision that was read. Watch from {@code revision + 1} for later changes. */
  public long revision() {
    return revision;
  }

  /** Returns the result for a key that was created at this revision, for a mock of the client. */
  public static GetResult found(String key, String value, long revision) {
    KeyValue entry =
        new KeyValue(key.getBytes(UTF_8), value.getBytes(UTF_8), revision, revision, 1, 0);
    return new GetResult(Optional.of(entry), revision);
  }

  /** Returns the result for a key that does not exist, for a mock of the client. */
  public static GetResult notFound(long revision) {
    return new GetResult(Optional.empty(), revision);
  }

  /** Returns the value decoded as UTF-8; empty if the key does not exist. */
  public Optional<String> text() {
    return entry.map(KeyValue::text);
  }

  /**
   * Returns the key's mod revision, or 0 if the key does not exist. Pass it to {@link
   * SynodClient#compareAndSet(String, long, String)}.
   */
  public long modRevision() {
    return entry.map(KeyValue::modRevision).orElse(0L);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof GetResult that && entry.equals(that.entry) && revision == that.revision;
  }

  @Override
  public int hashCode() {
    return Objects.hash(entry, revision);
  }

  @Override
  public String toString() {
    return "GetResult[entry=" + entry + ", revision=" + revision + "]";
  }
}
