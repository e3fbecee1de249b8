package synod.client;

import java.util.Optional;
import synod.model.KeyValue;

/**
 * The result of reading one key.
 *
 * @param entry the key's value and metadata; empty if the key does not exist
 * @param revision the revision that was read; watch from {@code revision + 1} for later changes
 */
public record GetResult(Optional<KeyValue> entry, long revision) {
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
}
