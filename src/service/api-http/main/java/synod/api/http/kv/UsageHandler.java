package synod.api.http.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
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
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.store.ReadView;
import synod.store.mvcc.PrefixUsage;
import synod.store.mvcc.PrefixUsage.Amount;

/**
 * Reports what fills the store: {@code GET /v1/usage}. The result reveals the names and sizes of
 * keys, so the caller must be permitted to read every key with the prefix. The scan runs in steps
 * on a reader thread, and ends when the client disconnects.
 */
public final class UsageHandler {
  public static final Set<String> PARAMETERS = RequestOptions.readAnd("prefix", "limit");

  /** Upper bound for the JSON of a group without its name. */
  private static final int GROUP_BYTES = 256;

  /** Upper bound for the JSON of one byte of a name, which appears escaped and in base64. */
  private static final int BYTES_PER_NAME_BYTE = 8;

  private final Store store;
  private final RequestOptions options;

  public UsageHandler(Store store, RequestOptions options) {
    this.store = store;
    this.options = options;
  }

  /**
   * @param name the text that follows the prefix; omitted if it isn't UTF-8
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record GroupJson(@Nullable String name, byte[] name64, boolean folder, Amount size) {
    static GroupJson of(PrefixUsage.Group group) {
      byte[] name = group.name();
      return new GroupJson(PercentEncoding.text(name), name, group.isFolder(), group.size());
    }
  }

  public record UsageJson(
      long revision,
      long compacted,
      Amount total,
      List<GroupJson> groups,
      long otherGroups,
      Amount others) {}

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    byte[] prefix = target.bytes("prefix");
    int limit = RequestOptions.limit(target);
    Query everyKey =
        Query.Range.page(
            KeyRange.withPrefix(prefix),
            new byte[0],
            0,
            Selection.Content.COUNT,
            Query.Range.LATEST);
    return store
        .read(request, options.read(target, everyKey), options.timeout(request, target))
        .collect(view -> new UsageSlices(view, new PrefixUsage(view.keys(), prefix, limit)))
        .thenApply(HttpResponse::of);
  }

  private record UsageSlices(ReadView view, PrefixUsage usage) implements Slices<HttpResponse> {
    @Override
    public long plan() {
      if (!usage.step()) {
        return UNPLANNED;
      }
      long bytes = 2L * GROUP_BYTES;
      for (PrefixUsage.Group group : usage.largest()) {
        bytes += GROUP_BYTES + (long) BYTES_PER_NAME_BYTE * group.name().length;
      }
      return bytes;
    }

    @Override
    public boolean isLast() {
      return true;
    }

    @Override
    public HttpResponse read() {
      UsageJson json =
          new UsageJson(
              view.revision(),
              view.compactedThrough(),
              usage.total(),
              usage.largest().stream().map(GroupJson::of).toList(),
              usage.otherGroups(),
              usage.others());
      return Json.response(200, json).addHeader("Synod-Store-Revision", view.revision());
    }
  }
}
