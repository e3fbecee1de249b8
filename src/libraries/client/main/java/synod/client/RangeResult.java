package synod.client;

import java.util.List;
import java.util.Objects;
import synod.model.KeyValue;

/** The keys of a {@link RangeQuery}, all read at one revision. Immutable. */
public final class RangeResult {
  private final List<KeyValue> entries;
  private final boolean more;
  private final long revision;

  /** Creates a result for a mock of the client. */
  public RangeResult(List<KeyValue> entries, boolean more, long revision) {
    this.entries = List.copyOf(entries);
    this.more = more;
    this.revision = revision;
  }

  /** Returns the keys and values in the requested order. */
  public List<KeyValue> entries() {
    return entries;
  }

  /** Returns whether the limit truncated the result. */
  public boolean more() {
    return more;
  }

  /** Returns the revision that was read. Watch from {@code revision + 1} for later changes. */
  public long revision() {
    return revision;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RangeResult that
        && entries.equals(that.entries)
        && more == that.more
        && revision == that.revision;
  }

  @Override
  public int hashCode() {
    return Objects.hash(entries, more, revision);
  }

  @Override
  public String toString() {
    return "RangeResult[entries=" + entries + ", more=" + more + ", revision=" + revision + "]";
  }
}
