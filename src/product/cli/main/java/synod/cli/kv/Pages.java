package synod.cli.kv;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.exception.CompactedException;
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.internal.Query.RangeAnswer;
import synod.model.internal.Selection;

/**
 * Reads a range of any size in key order, at the revision of its first page. At most two pages are
 * in memory.
 *
 * @param timeout the timeout for each page
 */
public record Pages(SynodClient client, Duration timeout) {
  /**
   * Passes each page to the consumer, until the range or the query's limit ends.
   *
   * @param options the consistency of the first page
   * @return the last page
   */
  public RangeAnswer read(Query.Range query, ReadOptions options, Consumer<RangeAnswer> pages) {
    Selection all = query.selection();
    RangeAnswer page = CancellableWaits.result(request(query, options));
    long revision = page.readAt();
    long count = page.entries().size();
    while (page.next() != null && (all.limit() == 0 || count < all.limit())) {
      KeyRange rest = new KeyRange(page.next(), all.range().end());
      int limit = all.limit() == 0 ? 0 : (int) (all.limit() - count);
      CompletionStage<RangeAnswer> next =
          request(
              Query.Range.page(rest, new byte[0], limit, all.content(), revision),
              ReadOptions.staleFrom(revision));
      pages.accept(page);
      try {
        page = CancellableWaits.result(next);
      } catch (CompactedException e) {
        throw new CommandFailedException(
            "revision " + revision + " was compacted while it was read. Repeat the command", e);
      }
      count += page.entries().size();
    }
    pages.accept(page);
    return page;
  }

  private CompletionStage<RangeAnswer> request(Query.Range query, ReadOptions options) {
    return InternalClient.readPage(client, query, options.withTimeout(timeout));
  }
}
