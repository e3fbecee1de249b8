package synod.client;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.Selection;
import synod.model.internal.Selection.Bounds;
import synod.model.internal.Selection.Content;
import synod.model.internal.Selection.SortTarget;

/**
 * A range of keys to read, with sort order, limit and filters:
 *
 * <pre>{@code
 * client.range(
 *     RangeQuery.prefix("orders/").orderBy(SortBy.MOD_REVISION).descending().limit(10))
 * }</pre>
 *
 * <p>Immutable: each method returns a modified copy. Strings are encoded as UTF-8.
 */
public final class RangeQuery {
  /** The field to sort by. Ties are broken by the keys' bytes. */
  public enum SortBy {
    KEY(SortTarget.KEY),
    VERSION(SortTarget.VERSION),
    CREATE_REVISION(SortTarget.CREATE_REVISION),
    MOD_REVISION(SortTarget.MOD_REVISION),
    VALUE(SortTarget.VALUE);

    private final SortTarget target;

    SortBy(SortTarget target) {
      this.target = target;
    }
  }

  private final Selection selection;

  RangeQuery(Selection selection) {
    this.selection = selection;
  }

  Selection selection() {
    return selection;
  }

  /** Returns the keys that are read. */
  public KeyRange keys() {
    return selection.range();
  }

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
  public RangeQuery orderBy(SortBy order) {
    return with(selection.limit(), order.target, selection.descending(), selection.content());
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

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RangeQuery that && selection.equals(that.selection);
  }

  @Override
  public int hashCode() {
    return selection.hashCode();
  }

  @Override
  public String toString() {
    return "RangeQuery[" + selection + "]";
  }
}
