package synod.http.kv;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.service.ClientGateway;

/** Deletes the history of changes up to a revision, on all nodes: {@code POST /v1/compact}. */
public final class CompactHandler {
  public static final Set<String> PARAMETERS = Set.of("revision", "timeout");

  private final ClientGateway gateway;
  private final RequestOptions options;

  public CompactHandler(ClientGateway gateway, RequestOptions options) {
    this.gateway = gateway;
    this.options = options;
  }

  /**
   * @param compacted changes up to this revision are no longer available
   */
  record Compacted(long compacted) {}

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    if (!target.has("revision")) {
      throw Problem.invalid(
          "query parameter revision is missing: it is the last revision to compact");
    }
    Command compact = new Command.Compact(target.number("revision", 1, Long.MAX_VALUE, 0));
    return gateway
        .submit(
            request.principal(),
            new Operation.Write(compact),
            null,
            options.timeout(request, target))
        .thenApply(
            outcome -> {
              Outcome.Written written = Problems.written(outcome);
              if (!(written.result() instanceof Result.Compacted compacted)) {
                throw Problems.of(written.result());
              }
              return Json.response(200, new Compacted(compacted.compacted()));
            });
  }
}
