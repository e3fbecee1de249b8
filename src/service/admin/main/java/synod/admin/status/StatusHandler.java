package synod.admin.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletionStage;
import synod.api.http.io.AdminErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.node.NodeApi;
import synod.node.admin.ReplicaDigest;
import synod.node.security.Permission;

/** Reports the state of this node: {@code /v1/status} and {@code /v1/digest}. */
public final class StatusHandler {
  private final NodeApi nodeApi;

  private final RecentSlots recent;
  private final RequestOptions options;

  public StatusHandler(NodeApi nodeApi, RecentSlots recent, RequestOptions options) {
    this.nodeApi = nodeApi;

    this.recent = recent;
    this.options = options;
  }

  public CompletionStage<HttpResponse> status(HttpRequest request, RequestTarget target) {
    ObjectNode status = Json.mapper().valueToTree(StatusJson.of(nodeApi, recent.latest()));
    ArrayNode permissions = status.putArray("permissions");
    request.caller().permissions().stream()
        .filter(each -> each != Permission.CHAOS || nodeApi.config().security().chaosOverHttp())
        .sorted()
        .forEach(each -> permissions.add(each.label()));
    return Json.response(200, status).now();
  }

  /**
   * @param slot the last slot applied to the state
   * @param sha256 the checksum in hexadecimal
   */
  record Digest(long slot, long revision, String sha256) {
    static Digest of(ReplicaDigest digest) {
      return new Digest(
          digest.slot(), digest.revision(), HexFormat.of().formatHex(digest.sha256()));
    }
  }

  /**
   * Returns a checksum of this replica's state. Replicas that have applied the same slots have the
   * same checksum.
   */
  public CompletionStage<HttpResponse> digest(HttpRequest request, RequestTarget target) {
    Duration timeout = options.longTimeout(request, target);
    return AdminErrorMapper.of("learner", nodeApi.admin().digest(timeout))
        .thenApply(digest -> Json.response(200, Digest.of(digest)));
  }
}
