package synod.api.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.PercentEncoding;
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
public record KeyJson(
    @Nullable String key,
    byte[] key64,
    byte @Nullable [] value64,
    long createRevision,
    long modRevision,
    long version,
    @Nullable String lease) {
  /** No longer key fits into a URL. */
  public static final int MAX_URL_KEY_BYTES = 32 << 10;

  /** Maximum number of characters in a key's text that JSON escapes, with up to 12 bytes each. */
  private static final int MAX_ESCAPED = 64;

  /**
   * The key as text; null if it isn't UTF-8, is very long or needs many escapes. Responses reserve
   * memory by the size of their keys, and escaping could make the text six times as long.
   */
  private static @Nullable String text(byte[] key) {
    if (key.length > MAX_URL_KEY_BYTES) {
      return null;
    }
    int escaped = 0;
    int bits = 0;
    for (byte each : key) {
      escaped += isEscaped(Byte.toUnsignedInt(each)) ? 1 : 0;
      bits |= each;
    }
    if (escaped > MAX_ESCAPED) {
      return null;
    }
    boolean isAscii = bits >= 0;
    return isAscii ? new String(key, StandardCharsets.ISO_8859_1) : PercentEncoding.text(key);
  }

  /** Whether JSON escapes the character that this byte begins. Four bytes begin at 0xf0. */
  private static boolean isEscaped(int octet) {
    return octet < ' ' || octet == '"' || octet == '\\' || octet >= 0xf0;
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
