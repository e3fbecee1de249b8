package synod.http.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.http.io.Actors;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.http.io.ResponseStream;
import synod.model.Principal;
import synod.model.Query;
import synod.model.request.Operation;
import synod.node.message.LearnerMessage;
import synod.node.service.NodeServices;
import synod.node.status.NodeStatus;
import synod.paxos.Snapshot;
import synod.server.MemoryBudget;
import synod.server.SharedResources;

/**
 * Streams a snapshot of the whole store, for backups: {@code GET /v1/snapshot}. It contains every
 * write that was acknowledged before the request, unless the request allows stale data. The
 * snapshot is read from disk only as fast as the client receives it.
 */
public final class SnapshotHandler {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotHandler.class);

  private static final int PART_BYTES = 64 << 10;

  private final NodeServices services;
  private final SharedResources shared;
  private final RequestOptions options;

  public SnapshotHandler(SharedResources shared, RequestOptions options) {
    this.shared = shared;
    this.options = options;
    services = shared.services();
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Duration timeout = options.longTimeout(request, target);
    return awaitState(options.read(target, new Query.Revisions()), timeout)
        .thenCompose(upToDate -> takeSnapshot(timeout))
        .thenApply(
            answer -> {
              if (answer.snapshot() == null) {
                throw new Problem(Problem.Type.UNAVAILABLE, answer.problem());
              }
              // Check again, because the replica may have just learned that authentication is
              // enabled.
              request.checkAccess();
              return response(answer.snapshot());
            });
  }

  /**
   * Waits until the replica is recent enough for the read. Unlike other stale reads, a backup that
   * allows stale data does not wait for a restarted node to catch up, because the cluster may have
   * lost its quorum permanently.
   */
  private CompletionStage<?> awaitState(Operation read, Duration timeout) {
    if (read instanceof Operation.StaleRead stale
        && !services.status().hasBeenCurrent()
        && services.status().view().membership() != NodeStatus.Membership.REMOVED
        && services.status().view().revision() >= stale.minRevision()) {
      return CompletableFuture.completedFuture(null);
    }
    return shared
        .gateway()
        .submit(Principal.NODE, read, null, timeout)
        .thenApply(outcome -> Problems.answer(outcome, Query.Answer.class));
  }

  private CompletionStage<LearnerMessage.SnapshotReply> takeSnapshot(Duration timeout) {
    return Actors.ask(
        services, "learner", services.learner(), timeout, LearnerMessage.TakeSnapshot::new);
  }

  private HttpResponse response(Snapshot snapshot) {
    return HttpResponse.create()
        .addHeader("Cache-Control", "no-store")
        .addHeader("Synod-Slot", snapshot.slot())
        .addHeader("Synod-Snapshot", snapshot.name())
        .withStream(HttpResponse.BYTES, snapshot.bytes(), new Download(snapshot));
  }

  /** Reads the snapshot from disk, one part at a time, on demand. */
  private final class Download implements ResponseStream {
    private final Snapshot snapshot;

    /** Offset and length of the current part. */
    private long offset;

    private int length;

    Download(Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public CompletionStage<Piece> next() {
      offset += length;
      length = 0;
      return again();
    }

    @Override
    public CompletionStage<Piece> again() {
      if (offset == snapshot.bytes()) {
        return CompletableFuture.completedFuture(null);
      }
      return shared
          .answers()
          .reserve(PART_BYTES)
          .thenApplyAsync(this::read, Actors.blocking(services));
    }

    private Piece read(MemoryBudget.Reservation reservation) {
      try {
        byte[] part =
            services.snapshots().read(snapshot, offset, PART_BYTES).orElseThrow(this::lost);
        length = part.length;
        return new Piece(part, reservation);
      } catch (RuntimeException e) {
        reservation.release();
        throw e;
      }
    }

    private RuntimeException lost() {
      LOG.warn(
          "a download of {} was aborted after {} bytes: newer snapshots have replaced it, or it can't be read",
          snapshot,
          offset);
      return new IllegalStateException("the snapshot is no longer readable");
    }
  }
}
