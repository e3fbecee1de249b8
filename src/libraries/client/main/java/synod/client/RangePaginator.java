package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.request.Operation;

/**
 * Reads a range page by page, because nodes limit the size of a response. All pages are read at the
 * revision of the first page. An instance serves a single call.
 */
final class RangePaginator {
  private final ClientContext client;
  private final Query.Range query;
  private final Selection selection;
  private final @Nullable Duration timeout;
  private final List<KeyValue> entries = new ArrayList<>();
  private boolean more;
  private long count;
  private long readAt;

  /**
   * @param timeout the timeout for each page, or null for the client's default
   */
  RangePaginator(ClientContext client, Query.Range query, @Nullable Duration timeout) {
    this.client = client;
    this.query = query;
    this.selection = query.selection();
    this.timeout = timeout;
  }

  /**
   * Reads the whole range.
   *
   * @param options applies to the first page, which determines the revision
   */
  CompletionStage<RangePaginator> run(ReadOptions options) {
    return run(options.operation(query));
  }

  /** Reads this page and all following pages. */
  private CompletionStage<RangePaginator> run(Operation part) {
    return client.operations().read(part, timeout, this::take).thenCompose(next -> next);
  }

  private CompletionStage<RangePaginator> take(Query.Answer answer) {
    if (answer instanceof Query.Unreadable unreadable) {
      throw unreadable(
          query.revision() == Query.Range.LATEST ? readAt : query.revision(), unreadable);
    }
    Query.RangeAnswer part = (Query.RangeAnswer) answer;
    entries.addAll(part.entries());
    more |= part.more();
    count += part.count();
    readAt = part.readAt();
    int limit = selection.limit();
    if (part.next() != null) {
      if (limit == 0 || entries.size() < limit || !isInOrderOfKeys()) {
        keepFirst(limit);
        return run(next(part.next()));
      }
      more = true;
    }
    keepFirst(limit);
    return CompletableFuture.completedFuture(this);
  }

  private boolean isInOrderOfKeys() {
    return selection.sortTarget() == Selection.SortTarget.KEY && !selection.descending();
  }

  /**
   * Sorts the entries and truncates them to the limit. Each page holds the first entries, in sort
   * order, of its own key range, so the combined pages include the first entries of the whole
   * range.
   */
  private void keepFirst(int limit) {
    if (!isInOrderOfKeys()) {
      entries.sort(selection.comparator());
    }
    if (limit > 0 && entries.size() > limit) {
      entries.subList(limit, entries.size()).clear();
      more = true;
    }
  }

  private Operation next(byte[] from) {
    Selection rest =
        new Selection(
            new KeyRange(from, selection.range().end()),
            selection.limit(),
            selection.sortTarget(),
            selection.descending(),
            selection.modified(),
            selection.created(),
            selection.content());
    return new Operation.StaleRead(new Query.Range(rest, readAt, query.changes()), readAt);
  }

  static RefusedException unreadable(long wanted, Query.Unreadable answer) {
    return wanted < answer.oldest()
        ? new CompactedException(wanted, answer.oldest() - 1)
        : new RefusedException(
            Reason.INVALID,
            "revision " + wanted + " is in the future: the store is at " + answer.revision());
  }

  RangeResult result() {
    return new RangeResult(entries, more, readAt);
  }

  long count() {
    return count;
  }
}
