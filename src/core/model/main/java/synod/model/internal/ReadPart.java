package synod.model.internal;

import java.util.List;
import synod.model.KeyValue;

/**
 * Consecutive entries from one of a transaction's reads.
 *
 * @param read the index of the query in {@link TransactionAnalysis#reads}
 * @param isLast whether this is the final part of the read. A read that has no final part is
 *     incomplete
 */
public record ReadPart(int read, List<KeyValue> entries, boolean isLast) {
  public ReadPart {
    entries = List.copyOf(entries);
  }
}
