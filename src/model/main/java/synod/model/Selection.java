package synod.model;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/**
 * A selection of keys from a range, with etcd's options.
 *
 * @param limit at most this many keys, the first ones in the order; 0 for no limit
 * @param descending whether the order is reversed
 * @param modified only keys with such a mod revision
 * @param created only keys with such a create revision
 */
public record Selection(
    KeyRange range,
    int limit,
    Order order,
    boolean descending,
    Bounds modified,
    Bounds created,
    Content content) {
  public Selection {
    Objects.requireNonNull(range, "range");
    Objects.requireNonNull(order, "order");
    Objects.requireNonNull(modified, "modified");
    Objects.requireNonNull(created, "created");
    Objects.requireNonNull(content, "content");
  }

  /** All of a range, in the order of its keys. */
  public static Selection all(KeyRange range) {
    return new Selection(range, 0, Order.KEY, false, Bounds.NONE, Bounds.NONE, Content.ALL);
  }

  /**
   * The order of the keys; those that are equal in it are in the order of their bytes. Stored by
   * its place here.
   */
  public enum Order {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** The parts of each key that an answer has. Stored by its place here. */
  public enum Content {
    ALL,
    /**
     * Everything but the values, which are empty. If they are what the keys are sorted by, they are
     * there: without them the parts of a range couldn't be put in order.
     */
    KEYS,
    /** Only how many there are. */
    COUNT
  }

  /**
   * Bounds of a revision, which may be equal to them.
   *
   * @param min 0 for none
   * @param max 0 for none
   */
  public record Bounds(long min, long max) {
    public static final Bounds NONE = new Bounds(0, 0);

    public boolean contain(long revision) {
      return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
  }

  /** The order of the keys. */
  public Comparator<KeyValue> comparator() {
    Comparator<KeyValue> byKey = Comparator.comparing(KeyValue::key, Arrays::compareUnsigned);
    Comparator<KeyValue> first =
        switch (order) {
          case KEY -> byKey;
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(KeyValue::value, Arrays::compareUnsigned);
        };
    return (descending ? first.reversed() : first).thenComparing(byKey);
  }
}
