package synod.model;

import java.util.List;

/**
 * Consecutive entries from one of a transaction's reads.
 *
 * @param read the index of the query in {@link Transaction#reads}
 * @param isLast whether this part completes the read. A read without such a part is incomplete
 */
public record ReadPart(int read, List<KeyValue> entries, boolean isLast) {
  public ReadPart {
    entries = List.copyOf(entries);
  }
}
