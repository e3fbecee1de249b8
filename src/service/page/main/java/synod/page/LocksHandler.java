package synod.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.read.Slices;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.model.KeyValue;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.recipe.StoredQueue;
import synod.store.ReadView;
import synod.store.mvcc.KeyVersion;

/**
 * Lists the locks, semaphores and elections with their holders and waiters: {@code GET /v1/locks}.
 * A page is read at one revision, and contains only queues whose keys the caller may read.
 */
public final class LocksHandler {
  public static final Set<String> PARAMETERS = RequestOptions.readAnd("after", "limit");

  /** Every user may ask this, so it only makes the view recent. The scan applies the roles. */
  private static final Query OF_ANY_USER = new Query.ListLeases(0, 1);

  /** Covers the values of a page, its encoding in base64, and a copy of the encoding. */
  private static final int COPIES = 4;

  private final Store store;
  private final RequestOptions options;

  public LocksHandler(Store store, RequestOptions options) {
    this.store = store;
    this.options = options;
  }

  /**
   * @param next the percent-encoded {@code after} parameter for the next page; null on the last
   *     page
   */
  record Page(List<QueueJson> locks, @Nullable String next, long revision) {}

  /**
   * @param requests the oldest keys of the queue, in creation order
   * @param unlisted the number of later keys
   */
  record QueueJson(
      String kind, byte[] namespace64, byte[] name64, List<RequestJson> requests, long unlisted) {}

  /**
   * @param token the fencing token that the request has, or will have once it is granted
   * @param value64 omitted if the value is large
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record RequestJson(
      String state,
      boolean shared,
      @Nullable Integer permits,
      long token,
      @Nullable String lease,
      byte[] key64,
      byte @Nullable [] value64) {
    static RequestJson of(StoredQueue.Request request, boolean hasValue) {
      KeyValue entry = request.entry();
      return new RequestJson(
          label(request.state()),
          request.isShared(),
          request.permits().isPresent() ? request.permits().getAsInt() : null,
          entry.createRevision(),
          entry.lease() == 0 ? null : Long.toHexString(entry.lease()),
          entry.key(),
          hasValue ? entry.value() : null);
    }
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Principal caller = request.principal();
    byte[] after = target.bytes("after");
    int limit = RequestOptions.limit(target);
    return store
        .read(request, options.read(target, OF_ANY_USER), options.timeout(request, target))
        .collect(view -> slices(view, new LockScan(view, caller, after, limit)))
        .thenApply(HttpResponse::of);
  }

  private static Slices<HttpResponse> slices(ReadView view, LockScan scan) {
    return Slices.after(
        scan::step, () -> Slices.single(COPIES * scan.bytes(), () -> respond(view, scan)));
  }

  private static HttpResponse respond(ReadView view, LockScan scan) {
    List<QueueJson> locks = scan.found().stream().map(found -> read(view, found)).toList();
    String next =
        scan.hasMore() ? PercentEncoding.encode(scan.found().getLast().queue().prefix()) : null;
    return Json.response(200, new Page(locks, next, view.revision()))
        .addHeader("Synod-Store-Revision", view.revision());
  }

  private static QueueJson read(ReadView view, LockScan.Found found) {
    List<KeyVersion> keys = found.oldest();
    List<KeyValue> entries =
        keys.stream()
            .map(key -> isSmall(key) ? view.keys().keyValue(key) : key.with(new byte[0]))
            .toList();
    StoredQueue queue = found.queue();
    List<RequestJson> requests = new ArrayList<>();
    for (StoredQueue.Request request : queue.requests(entries)) {
      requests.add(RequestJson.of(request, isSmall(keys.get(requests.size()))));
    }
    return new QueueJson(
        label(queue.kind()),
        queue.namespace(),
        queue.name(),
        requests,
        found.count() - keys.size());
  }

  private static boolean isSmall(KeyVersion key) {
    return key.valueBytes() <= LockScan.MAX_VALUE_BYTES;
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
