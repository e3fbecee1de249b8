package synod.client;

import java.nio.charset.StandardCharsets;
import synod.model.KeyRange;
import synod.model.Selection;
import synod.model.Selection.Bounds;
import synod.model.Selection.Content;
import synod.model.Selection.Order;

/**
 * Keys to read, with the order and the parts in which they are wanted:
 *
 * <pre>{@code
 * client.range(Range.prefix("orders/").orderBy(Order.MOD_REVISION).descending().limit(10))
 * }</pre>
 *
 * <p>Immutable: each method returns a changed copy. Text stands for its bytes in UTF-8.
 */
public record Range(Selection selection) {
  /** The keys that begin with a prefix; empty for all. */
  public static Range prefix(String prefix) {
    return of(KeyRange.withPrefix(utf8(prefix)));
  }

  /** The keys from one on and before another. */
  public static Range between(String from, String to) {
    return of(new KeyRange(utf8(from), utf8(to)));
  }

  public static Range of(KeyRange keys) {
    return new Range(Selection.all(keys));
  }

  /** At most this many keys, the first ones in the order; 0 for no limit. */
  public Range limit(int keys) {
    return with(keys, selection.order(), selection.descending(), selection.content());
  }

  /** In this order instead of that of the keys' bytes. */
  public Range orderBy(Order order) {
    return with(selection.limit(), order, selection.descending(), selection.content());
  }

  public Range descending() {
    return with(selection.limit(), selection.order(), true, selection.content());
  }

  /** Without the values, which are empty. */
  public Range keysOnly() {
    return with(selection.limit(), selection.order(), selection.descending(), Content.KEYS);
  }

  /** Only keys that were created at this revision or before it. */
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
