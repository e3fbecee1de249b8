package synod.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;
import synod.http.io.PercentEncoding;
import synod.model.KeyValue;

/**
 * A key with its value and metadata, in JSON. Keys and values are bytes, so they are encoded in
 * base64.
 *
 * @param key see {@link #text}
 * @param value64 omitted if only keys were requested
 * @param lease omitted if the key has no lease
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record KeyJson(
    @Nullable String key,
    byte[] key64,
    byte @Nullable [] value64,
    long createRevision,
    long modRevision,
    long version,
    @Nullable String lease) {
  /** No longer key fits into a URL. */
  private static final int MAX_TEXT_BYTES = 32 << 10;

  /**
   * The key as text; null if it isn't UTF-8 or is very long, because escaping can make the text six
   * times as long as the key.
   */
  static @Nullable String text(byte[] key) {
    return key.length > MAX_TEXT_BYTES ? null : PercentEncoding.text(key);
  }

  static KeyJson of(KeyValue found) {
    return of(found, found.value());
  }

  static KeyJson withoutValue(KeyValue found) {
    return of(found, null);
  }

  private static KeyJson of(KeyValue found, byte @Nullable [] value) {
    return new KeyJson(
        text(found.key()),
        found.key(),
        value,
        found.createRevision(),
        found.modRevision(),
        found.version(),
        found.lease() == 0 ? null : LeaseId.text(found.lease()));
  }
}
