package synod.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;
import synod.http.io.PercentEncoding;
import synod.model.KeyChange;

/**
 * A change of a key, in JSON. Keys and values are bytes, so they are encoded in base64.
 *
 * @param type {@code put} or {@code delete}
 * @param key the key as text; omitted if it isn't UTF-8
 * @param value64 omitted for a delete, as are {@code createRevision} and {@code version}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ChangeJson(
    String type,
    long revision,
    @Nullable String key,
    byte[] key64,
    byte @Nullable [] value64,
    @Nullable Long createRevision,
    @Nullable Long version) {
  static ChangeJson of(KeyChange change) {
    boolean isPut = !change.isDelete();
    return new ChangeJson(
        isPut ? "put" : "delete",
        change.revision(),
        PercentEncoding.text(change.key()),
        change.key(),
        isPut ? change.value() : null,
        isPut ? change.createRevision() : null,
        isPut ? change.version() : null);
  }
}
