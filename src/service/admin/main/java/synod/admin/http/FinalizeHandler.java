package synod.admin.http;

import java.util.concurrent.CompletionStage;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.node.Finalization;
import synod.node.NodeApi;

/** Finalizes an upgrade: {@code POST /v1/finalize}. */
public final class FinalizeHandler {
  private final NodeApi nodeApi;
  private final RequestOptions options;

  public FinalizeHandler(NodeApi nodeApi, RequestOptions options) {
    this.nodeApi = nodeApi;
    this.options = options;
  }

  /**
   * @param format the feature level, under the name that the API has for it
   * @param raised false if the cluster had this level already
   */
  public record Finalized(int format, boolean raised) {}

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    return Finalization.run(nodeApi, options.timeout(request, target))
        .thenApply(FinalizeHandler::answer);
  }

  private static HttpResponse answer(Finalization done) {
    return switch (done.status()) {
      case RAISED -> Json.response(200, new Finalized(done.level(), true));
      case UNCHANGED -> Json.response(200, new Finalized(done.level(), false));
      case REFUSED -> throw new Problem(Problem.Type.CONFLICT, done.problem());
      case UNAVAILABLE -> throw new Problem(Problem.Type.UNAVAILABLE, done.problem());
      case UNKNOWN -> throw new Problem(Problem.Type.OUTCOME_UNKNOWN, done.problem());
    };
  }
}
