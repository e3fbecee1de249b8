package synod.client;

import java.util.List;
import synod.model.KeyValue;

/**
 * The keys of a {@link Range}, all as of one revision.
 *
 * @param entries in the order that was asked for
 * @param more whether the limit has left keys out
 * @param revision the store's revision that was read: to watch what follows, begin one above it
 */
public record RangeResult(List<KeyValue> entries, boolean more, long revision) {
  public RangeResult {
    entries = List.copyOf(entries);
  }
}
