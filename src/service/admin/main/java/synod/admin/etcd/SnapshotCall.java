package synod.admin.etcd;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.UnservedException;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.serving.SharedResources;
import synod.admin.backup.Backups;
import synod.api.etcd.kv.Conversion;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.SnapshotResponse;
import synod.logging.Log;
import synod.model.Reason;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.state.NodeSummary;
import synod.platform.concurrent.Causes;
import synod.storage.backup.BackupWriter;
import synod.store.NotPermittedException;

/**
 * Streams a backup of the whole store: the same file as {@code GET /v1/snapshot}. It contains every
 * write that was acknowledged before the call. As in etcd, a member without a quorum sends the data
 * that it has, which is the first step of a disaster recovery. Confined to the event loop.
 */
final class SnapshotCall implements CallHandler<SnapshotRequest>, SliceSink<SnapshotResponse> {
  private static final Log LOG = Log.of(SnapshotCall.class);

  private final SharedResources resources;
  private final Backups backups;
  private final ResponseHeader header;
  private final RpcResponder<SnapshotResponse> call;

  /** From then on, the loss of its credentials ends the call like any other stream. */
  private boolean hasBegun;

  SnapshotCall(
      SharedResources resources,
      Backups backups,
      MemberIds ids,
      RpcResponder<SnapshotResponse> call) {
    this.resources = resources;
    this.backups = backups;
    this.header = ids.header(0);
    this.call = call;
  }

  @Override
  public CompletionStage<Void> accept(SnapshotRequest request) {
    call.allowPause(Backups.MAX_PAUSE);
    Principal caller = call.principal();
    // A linearizable read ensures that this replica has applied all acknowledged writes.
    // Without a quorum the read times out, and the client must still be waiting then.
    long millis =
        Math.min(
            call.timeout().toMillis() / 2 + 1,
            resources.nodeApi().config().timing().requestTimeout().toMillis());
    Duration timeout = Duration.ofMillis(millis);
    return resources
        .store()
        .ask(caller, new Operation.LinearizableRead(new Query.Revisions()), timeout)
        .thenComposeAsync(
            outcome ->
                backups.send(
                    slot(outcome),
                    false,
                    access -> access.authorizeUnrestricted(caller),
                    this::response,
                    this),
            resources.loop())
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    hasBegun && Causes.unwrap(failure) instanceof NotPermittedException
                        ? EtcdError.RECONNECT
                        : failure));
  }

  /** Returns the slot that the backup must contain. */
  private long slot(Outcome read) {
    NodeSummary view = resources.nodeApi().monitor().summary();
    if (read instanceof Outcome.Refused refused
        && refused.reason() == Reason.UNAVAILABLE
        && !view.leadership().isHeard()
        && resources.store().whyNotServing().isEmpty()) {
      LOG.warn(
          "there is no leader, so the snapshot for {} may lack writes after revision {}",
          call.client(),
          view.revision());
      return view.appliedSlot();
    }
    return UnservedException.require(read).appliedSlot();
  }

  private SnapshotResponse response(Backups.Part part) {
    return SnapshotResponse.newBuilder()
        .setHeader(header)
        // As in etcd, the checksum does not count.
        .setRemainingBytes(Math.max(0, part.remainingBytes() - BackupWriter.DIGEST_BYTES))
        .setBlob(Conversion.shared(part.bytes()))
        .build();
  }

  @Override
  public CompletionStage<Void> accept(
      SnapshotResponse part, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
    hasBegun = true;
    if (!isLast) {
      return call.send(part, memory);
    }
    // Like etcd, send the checksum in a message of its own.
    int end = part.getBlob().size() - BackupWriter.DIGEST_BYTES;
    call.send(part.toBuilder().setBlob(part.getBlob().substring(0, end)).build(), memory);
    call.end(part.toBuilder().setBlob(part.getBlob().substring(end)).build(), null);
    return DONE;
  }

  @Override
  public boolean isClosed() {
    return call.isClosed();
  }

  @Override
  public String client() {
    return call.client();
  }

  @Override
  public boolean isStalledFor(Duration time) {
    return call.isStalledFor(time);
  }
}
