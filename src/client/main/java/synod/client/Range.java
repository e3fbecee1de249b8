package synod.client;

import java.nio.charset.StandardCharsets;
import synod.model.KeyRange;
import synod.model.Selection;
import synod.model.Selection.Bounds;
import synod.model.Selection.Content;
import synod.model.Selection.Order;

/**
 * A range of keys to read, with sort order, limit and filters:
 *
 * <pre>{@code
 * client.range(Range.prefix("orders/").orderBy(Order.MOD_REVISION).descending().limit(10))
 * }</pre>
 *
 * <p>Immutable: each method returns a modified copy. Strings are encoded as UTF-8.
 */
public record Range(Selection selection) {
  /** Selects the keys that start with a prefix. The empty prefix selects all keys. */
  public static Range prefix(String prefix) {
    return of(KeyRange.withPrefix(utf8(prefix)));
  }

  /** Selects the keys between {@code from} (inclusive) and {@code to} (exclusive). */
  public static Range between(String from, String to) {
    return of(new KeyRange(utf8(from), utf8(to)));
  }

  public static Range of(KeyRange keys) {
    return new Range(Selection.all(keys));
  }

  /** Limits the result to the first {@code keys} keys in sort order; 0 means no limit. */
  public Range limit(int keys) {
    return with(keys, selection.order(), selection.descending(), selection.content());
  }

  /** Sets the sort order. By default, keys are sorted by their bytes. */
  public Range orderBy(Order order) {
    return with(selection.limit(), order, selection.descending(), selection.content());
  }

  public Range descending() {
    return with(selection.limit(), selection.order(), true, selection.content());
  }

  /** Omits the values: the returned entries have empty values. */
  public Range keysOnly() {
    return with(selection.limit(), selection.order(), selection.descending(), Content.KEYS);
  }

  /** Selects only keys that were created at or before this revision. */
  public Range createdUpTo(long revision) {
    return new Range(
        new Selection(
            selection.range(),
            selection.limit(),
            selection.order(),
            selection.descending(),
            selection.modified(),
            new Bounds(selection.created().min(), revision),
            selection.content()));
  }

  Range countOnly() {
    return with(0, Order.KEY, false, Content.COUNT);
  }

  private Range with(int limit, Order order, boolean descending, Content content) {
    return new Range(
        new Selection(
            selection.range(),
            limit,
            order,
            descending,
            selection.modified(),
            selection.created(),
            content));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
