package synod.http.kv;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.internal.Command;
import synod.model.internal.Result;

/** Deletes the history of changes up to a revision, on all nodes: {@code POST /v1/compact}. */
public final class CompactHandler {

  private final Writes writes;
  private final RequestOptions options;

  public CompactHandler(Writes writes, RequestOptions options) {
    this.writes = writes;
    this.options = options;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    if (!target.has("revision")) {
      throw Problem.invalid(
          "query parameter revision is missing: it is the last revision to compact");
    }
    Command compact = new Command.Compact(target.number("revision", 1, Long.MAX_VALUE, 0));
    return writes
        .submit(request, compact, null, options.timeout(request, target), Result.Compacted.class)
        .thenApply(done -> Json.response(200, Map.of("compacted", done.result().compacted())));
  }
}
