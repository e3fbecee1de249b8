package synod.http.admin;

import akka.actor.typed.DispatcherSelector;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
import synod.model.Query;
import synod.model.request.Outcome;
import synod.node.message.LearnerMessage;
import synod.node.service.LocalGateway;
import synod.node.service.NodeServices;
import synod.paxos.Snapshot;
import synod.server.MemoryBudget;

/**
 * Streams a snapshot of the whole store, for backups: {@code GET /v1/snapshot}. It contains every
 * write that was acknowledged before the request, unless the request allows stale data. The
 * snapshot is read from disk only as fast as the client receives it.
 */
public final class SnapshotHandler {
  public static final Set<String> PARAMETERS = Set.of("consistency", "timeout");

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotHandler.class);

  private static final int PART_BYTES = 64 << 10;

  private final NodeServices services;
  private final LocalGateway gateway;
  private final MemoryBudget budget;
  private final RequestOptions options;
  private final Executor blocking;

  public SnapshotHandler(
      NodeServices services, LocalGateway gateway, MemoryBudget budget, RequestOptions options) {
    this.budget = budget;
    this.services = services;
    this.gateway = gateway;
    this.options = options;
    this.blocking = services.system().dispatchers().lookup(DispatcherSelector.blocking());
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Duration timeout = options.longTimeout(request, target);
    // A linearizable read ensures that this replica has applied all acknowledged writes.
    return gateway
        .submit(options.read(target, new Query.Revisions()), null, timeout)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof Outcome.Answered)) {
                throw Problems.of(outcome);
              }
              return Actors.<LearnerMessage, LearnerMessage.SnapshotReply>ask(
                  services.system(),
                  "learner",
                  services.learner(),
                  timeout,
                  LearnerMessage.TakeSnapshot::new);
            })
        .thenApply(
            answer -> {
              if (answer.snapshot() == null) {
                throw new Problem(Problem.Type.UNAVAILABLE, answer.problem());
              }
              return response(answer.snapshot());
            });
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
      return budget
          .reserve(PART_BYTES)
          .thenCompose(
              reservation ->
                  CompletableFuture.supplyAsync(() -> new Piece(read(), reservation), blocking)
                      .whenComplete(
                          (piece, failure) -> {
                            if (failure != null) {
                              reservation.release();
                            }
                          }));
    }

    private byte[] read() {
      Optional<byte[]> part = services.snapshots().read(snapshot, offset, PART_BYTES);
      if (part.isEmpty()) {
        LOG.warn(
            "a download of {} was aborted after {} bytes: newer snapshots have replaced it, or"
                + " it can't be read",
            snapshot,
            offset);
        throw new CompletionException(new IOException("broken off"));
      }
      length = part.get().length;
      return part.get();
    }
  }
}
