package synod.client;

import java.util.List;
import synod.model.KeyValue;

/**
 * The keys of a {@link RangeQuery}, all read at one revision.
 *
 * @param entries the keys and values in the requested order
 * @param more whether the limit truncated the result
 * @param revision the revision that was read; watch from {@code revision + 1} for later changes
 */
public record RangeResult(List<KeyValue> entries, boolean more, long revision) {
  public RangeResult {
    entries = List.copyOf(entries);
  }
}
