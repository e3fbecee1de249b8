package synod.api.http.kv;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.api.http.io.HttpErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Handles requests for the keys that have a prefix or are in a range. {@code GET /v1/kv} counts the
 * keys or lists them in pages; each page is read at a single revision. {@code DELETE} deletes all
 * the keys in one revision.
 */
public final class ListHandler {
  public static final Set<String> PARAMETERS =
      RequestOptions.readAnd(
          "prefix", "from", "to", "after", "limit", "revision", "keys-only", "count");

  private static final byte[] NO_BOUND = {0};

  private final Store store;
  private final Writes writes;
  private final RequestOptions options;

  public ListHandler(Store store, Writes writes, RequestOptions options) {
    this.store = store;
    this.writes = writes;
    this.options = options;
  }

  /**
   * @param more whether more keys follow
   * @param next the percent-encoded {@code after} parameter for the next page; null on the last
   *     page
   */
  record Page(List<KeyJson> entries, boolean more, @Nullable String next, long revision) {
    static Page of(Query.RangeAnswer answer, boolean keysOnly) {
      List<KeyValue> entries = answer.entries();
      return new Page(
          entries.stream().map(keysOnly ? KeyJson::withoutValue : KeyJson::of).toList(),
          answer.isTruncated(),
          answer.isTruncated() ? after(entries.get(entries.size() - 1).key()) : null,
          answer.readAt());
    }

    /**
     * Encodes no more of a key than makes a URL too long. The whole key would be refused just the
     * same, and the copies of its encoding could take several times the memory of a page.
     */
    private static String after(byte[] key) {
      return PercentEncoding.encode(
          Arrays.copyOf(key, Math.min(key.length, KeyJson.MAX_URL_KEY_BYTES)));
    }
  }

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target) {
    long revision = target.number("revision", 0, Long.MAX_VALUE, Query.Range.LATEST);
    KeyRange range = range(target);
    if (target.flag("count")) {
      return count(
          request,
          target,
          Query.Range.page(range, new byte[0], 0, Selection.Content.COUNT, revision));
    }
    int limit = RequestOptions.limit(target);
    boolean keysOnly = target.flag("keys-only");
    Selection.Content content = keysOnly ? Selection.Content.KEYS : Selection.Content.ALL;
    Query query = Query.Range.page(range, target.bytes("after"), limit, content, revision);
    return page(request, target, query, outcome -> answer(outcome, revision, keysOnly));
  }

  private CompletionStage<HttpResponse> page(
      HttpRequest request,
      RequestTarget target,
      Query query,
      Function<Outcome, HttpResponse> encode) {
    Operation.Read read = options.read(target, query);
    Duration timeout = options.timeout(request, target);
    return store.read(request, read, timeout).page(timeout, encode).thenApply(HttpResponse::of);
  }

  private static HttpResponse answer(Outcome outcome, long revision, boolean keysOnly) {
    Query.RangeAnswer page = HttpErrorMapper.answer(outcome, Query.RangeAnswer.class, revision);
    return Json.response(200, Page.of(page, keysOnly))
        .addHeader("Synod-Store-Revision", page.readAt());
  }

  /** The requested keys, given as a prefix or as the bounds of a range. */
  private static KeyRange range(RequestTarget target) {
    if (!target.has("from") && !target.has("to")) {
      return KeyRange.withPrefix(target.bytes("prefix"));
    }
    if (target.has("prefix")) {
      throw Problem.invalid("give the query parameter prefix, or from and to, not both");
    }
    return new KeyRange(bound(target, "from"), bound(target, "to"));
  }

  private static byte[] bound(RequestTarget target, String name) {
    byte[] bound = target.bytes(name);
    return bound.length == 0 ? NO_BOUND : bound;
  }

  /** The number of keys at a revision. */
  record Counted(long count, long revision) {}

  private CompletionStage<HttpResponse> count(
      HttpRequest request, RequestTarget target, Query.Range query) {
    return page(request, target, query, outcome -> counted(outcome, query));
  }

  private static HttpResponse counted(Outcome outcome, Query.Range query) {
    Query.RangeAnswer range =
        HttpErrorMapper.answer(outcome, Query.RangeAnswer.class, query.revision());
    return Json.response(200, new Counted(range.count(), range.readAt()))
        .addHeader("Synod-Store-Revision", range.readAt());
  }

  /**
   * Deletes a range of keys. The prefix or range must be given explicitly, even if it is empty, to
   * prevent deleting all keys by accident.
   */
  public CompletionStage<HttpResponse> delete(HttpRequest request, RequestTarget target) {
    if (!target.has("prefix") && !target.has("from") && !target.has("to")) {
      throw Problem.invalid("query parameter prefix is missing: it selects the keys to delete");
    }
    Transaction delete =
        new Transaction(
            List.of(), List.of(new Transaction.Delete(range(target), false)), List.of());
    return writes
        .submit(
            request,
            new Command.Transact(delete),
            options.session(request),
            options.timeout(request, target),
            Result.Transacted.class)
        .thenApply(ListHandler::deleted);
  }

  /**
   * @param deleted the number of deleted keys
   */
  public record Deleted(long revision, int deleted) {}

  private static HttpResponse deleted(Writes.Written<Result.Transacted> written) {
    Result.Transacted done = written.result();
    return written.response(200, new Deleted(done.revision(), done.changes()), done.revision());
  }
}
