package synod.admin.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.UnservedException;
import synod.access.serving.SharedResources;
import synod.admin.backup.Backups;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.api.http.kv.SlicedResponse;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.node.NodeApi;

/**
 * Streams a backup of the whole store: {@code GET /v1/snapshot}. It contains every write that was
 * acknowledged before the request, unless the request allows stale data. Such a backup is the only
 * data that a fenced or diverged node serves.
 */
public final class SnapshotHandler {
  private final NodeApi nodeApi;
  private final SharedResources shared;
  private final RequestOptions options;
  private final Backups backups;

  public SnapshotHandler(SharedResources shared, RequestOptions options) {
    this.shared = shared;
    this.options = options;
    nodeApi = shared.nodeApi();
    backups = new Backups(shared);
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    request.allowPause(Backups.MAX_PAUSE);
    Duration timeout = options.longTimeout(request, target);
    Operation.Read read = options.read(target, new Query.Revisions());
    boolean isSalvage =
        read instanceof Operation.StaleRead
            && nodeApi.monitor().summary().membership().kind().isIsolated();
    return (isSalvage ? CompletableFuture.completedFuture(0L) : awaitState(read, timeout))
        .thenComposeAsync(
            slot -> {
              // Check again, because the replica may have just learned that authentication is
              // enabled.
              request.checkAccess();
              Principal caller = request.principal();
              HttpResponse head = HttpResponse.create().addHeader("Cache-Control", "no-store");
              SlicedResponse response = new SlicedResponse(request, head, HttpResponse.BYTES);
              return response.of(
                  backups.send(
                      slot,
                      isSalvage,
                      access -> access.authorizeUnrestricted(caller),
                      Backups.Part::bytes,
                      response));
            },
            shared.loop());
  }

  /**
   * Waits until the replica is recent enough for the read, and returns the slot that the backup
   * must contain. Unlike other stale reads, a backup that allows stale data does not wait for a
   * restarted node to catch up, because the cluster may have lost its quorum permanently.
   */
  private CompletionStage<Long> awaitState(Operation.Read read, Duration timeout) {
    if (read instanceof Operation.StaleRead stale
        && !nodeApi.monitor().access().hasBeenCurrent()
        && shared.store().whyNotServing().isEmpty()
        && nodeApi.monitor().summary().revision() >= stale.minRevision()) {
      return CompletableFuture.completedFuture(0L);
    }
    return shared
        .store()
        .ask(Principal.NODE, read, timeout)
        .thenApply(outcome -> UnservedException.require(outcome).appliedSlot());
  }
}
