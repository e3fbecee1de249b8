package synod.client;

import java.nio.charset.StandardCharsets;
import synod.model.KeyRange;
import synod.model.Selection;
import synod.model.Selection.Bounds;
import synod.model.Selection.Content;
import synod.model.Selection.SortTarget;

/**
 * A range of keys to read, with sort order, limit and filters:
 *
 * <pre>{@code
 * client.range(
 *     RangeQuery.prefix("orders/").orderBy(SortTarget.MOD_REVISION).descending().limit(10))
 * }</pre>
 *
 * <p>Immutable: each method returns a modified copy. Strings are encoded as UTF-8.
 */
public record RangeQuery(Selection selection) {
  /** Selects the keys that start with a prefix. The empty prefix selects all keys. */
  public static RangeQuery prefix(String prefix) {
    return of(KeyRange.withPrefix(utf8(prefix)));
  }

  /**
   * Selects the keys between {@code from} (inclusive) and {@code to} (exclusive). Neither bound may
   * be empty.
   */
  public static RangeQuery between(String from, String to) {
    if (from.isEmpty() || to.isEmpty()) {
      throw new IllegalArgumentException(
          "a bound of the range is empty: use a prefix, or a KeyRange without an end");
    }
    return of(new KeyRange(utf8(from), utf8(to)));
  }

  /** Selects the keys in a range, which may have binary bounds. */
  public static RangeQuery of(KeyRange keys) {
    return new RangeQuery(Selection.all(keys));
  }

  /** Limits the result to the first {@code keys} keys in sort order; 0 means no limit. */
  public RangeQuery limit(int keys) {
    return with(keys, selection.sortTarget(), selection.descending(), selection.content());
  }

  /** Sets the field to sort by. By default, keys are sorted by their bytes. */
  public RangeQuery orderBy(SortTarget target) {
    return with(selection.limit(), target, selection.descending(), selection.content());
  }

  /** Reverses the sort order. */
  public RangeQuery descending() {
    return with(selection.limit(), selection.sortTarget(), true, selection.content());
  }

  /** Omits the values: the returned entries have empty values. */
  public RangeQuery keysOnly() {
    return with(selection.limit(), selection.sortTarget(), selection.descending(), Content.KEYS);
  }

  /** Selects only keys that were created at or before this revision. */
  public RangeQuery createdUpTo(long revision) {
    return new RangeQuery(
        new Selection(
            selection.range(),
            selection.limit(),
            selection.sortTarget(),
            selection.descending(),
            selection.modified(),
            new Bounds(selection.created().min(), revision),
            selection.content()));
  }

  RangeQuery countOnly() {
    return with(0, SortTarget.KEY, false, Content.COUNT);
  }

  private RangeQuery with(int limit, SortTarget target, boolean descending, Content content) {
    return new RangeQuery(
        new Selection(
            selection.range(),
            limit,
            target,
            descending,
            selection.modified(),
            selection.created(),
            content));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
