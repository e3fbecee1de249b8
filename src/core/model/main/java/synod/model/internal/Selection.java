package synod.model.internal;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import synod.model.KeyRange;
import synod.model.KeyValue;

/**
 * A selection of keys from a range, with etcd's options.
 *
 * @param limit the maximum number of keys, taken from the start of the order; 0 for no limit
 * @param descending whether the order is reversed
 * @param modified bounds on the keys' mod revisions
 * @param created bounds on the keys' create revisions
 */
public record Selection(
    KeyRange range,
    int limit,
    SortTarget sortTarget,
    boolean descending,
    Bounds modified,
    Bounds created,
    Content content) {
  public Selection {
    Objects.requireNonNull(range, "range");
    Objects.requireNonNull(sortTarget, "sortTarget");
    Objects.requireNonNull(modified, "modified");
    Objects.requireNonNull(created, "created");
    Objects.requireNonNull(content, "content");
  }

  /** Selects a whole range, in key order. */
  public static Selection all(KeyRange range) {
    return new Selection(range, 0, SortTarget.KEY, false, Bounds.NONE, Bounds.NONE, Content.ALL);
  }

  /**
   * The field to sort by; ties are broken by the keys' bytes. The ordinals are part of the binary
   * format.
   */
  public enum SortTarget {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** What an answer contains for each key. The ordinals are part of the binary format. */
  public enum Content {
    ALL,
    /**
     * Keys and metadata, with empty values. Values are still returned when sorting by value,
     * because they are needed to merge the parts of a range.
     */
    KEYS,
    /** Only the number of keys. */
    COUNT
  }

  /**
   * Inclusive bounds on a revision.
   *
   * @param min the lower bound, or 0 for none
   * @param max the upper bound, or 0 for none
   */
  public record Bounds(long min, long max) {
    public static final Bounds NONE = new Bounds(0, 0);

    public boolean contains(long revision) {
      return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
  }

  /** Returns a comparator for this selection's sort order. */
  public Comparator<KeyValue> comparator() {
    Comparator<KeyValue> byKey = Comparator.comparing(KeyValue::key, Arrays::compareUnsigned);
    Comparator<KeyValue> first =
        switch (sortTarget) {
          case KEY -> byKey;
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(KeyValue::value, Arrays::compareUnsigned);
        };
    return (descending ? first.reversed() : first).thenComparing(byKey);
  }
}
