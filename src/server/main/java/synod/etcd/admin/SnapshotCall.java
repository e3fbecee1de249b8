package synod.etcd.admin;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AskPattern;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import synod.etcd.kv.Conversion;
import synod.etcd.kv.MemberIds;
import synod.etcd.kv.Outcomes;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.SnapshotResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Requests;
import synod.model.Query;
import synod.model.request.Operation;
import synod.node.message.LearnerMessage;
import synod.node.service.NodeServices;
import synod.paxos.Snapshot;
import synod.server.SharedResources;
import synod.storage.snapshot.SnapshotFrame;

/**
 * Streams a snapshot of the whole store, for backups: the same bytes as {@code GET /v1/snapshot},
 * in a {@link SnapshotFrame}. The snapshot contains every write that was acknowledged before the
 * call. It is read from disk only as fast as the client receives it.
 */
final class SnapshotCall implements Requests<SnapshotRequest> {
  private static final int PART_BYTES = 64 << 10;

  private final SharedResources resources;
  private final NodeServices services;
  private final Executor blocking;
  private final MemberIds ids;
  private final Answers<SnapshotResponse> call;
  private final MessageDigest digest = SnapshotFrame.digest();

  SnapshotCall(SharedResources resources, MemberIds ids, Answers<SnapshotResponse> call) {
    this.resources = resources;
    this.services = resources.services();
    this.blocking = services.system().dispatchers().lookup(DispatcherSelector.blocking());
    this.ids = ids;
    this.call = call;
  }

  @Override
  public CompletionStage<Void> take(SnapshotRequest request) {
    // A linearizable read ensures that this replica has applied all acknowledged writes.
    return resources
        .gateway()
        .submit(
            call.principal(),
            new Operation.LinearizableRead(new Query.Revisions()),
            null,
            call.timeout())
        .thenApply(Outcomes::answer)
        .thenCompose(
            ignored ->
                AskPattern.<LearnerMessage, LearnerMessage.SnapshotReply>ask(
                    services.learner(),
                    LearnerMessage.TakeSnapshot::new,
                    call.timeout(),
                    services.system().scheduler()))
        .thenComposeAsync(this::begin, resources.loop());
  }

  private CompletionStage<Void> begin(LearnerMessage.SnapshotReply taken) {
    // Check permissions only after the linearizable read. Until then, the replica may not know that
    // authentication is enabled.
    AuthService.requireAll(services.status().access(), call);
    if (taken.snapshot() == null) {
      throw EtcdError.of(EtcdError.Code.UNAVAILABLE, taken.problem());
    }
    return send(taken.snapshot(), 0);
  }

  private CompletionStage<Void> send(Snapshot snapshot, long offset) {
    long left = SnapshotFrame.filled(snapshot.bytes()) - offset;
    if (call.isOver()) {
      return DONE;
    }
    if (left == 0) {
      call.end(answer(digest.digest(), 0), null);
      return DONE;
    }
    return resources
        .answers()
        .reserve(PART_BYTES)
        .thenCompose(
            memory ->
                CompletableFuture.supplyAsync(() -> read(snapshot, offset), blocking)
                    .whenComplete(
                        (part, failure) -> {
                          if (failure != null) {
                            memory.release();
                          }
                        })
                    .thenComposeAsync(
                        part ->
                            call.send(answer(part, left - part.length), memory)
                                .thenCompose(sent -> send(snapshot, offset + part.length)),
                        resources.loop()));
  }

  /** Reads the next part of the snapshot, and pads it if it is the last part. */
  private byte[] read(Snapshot snapshot, long offset) {
    byte[] part =
        services
            .snapshots()
            .read(snapshot, offset, PART_BYTES)
            .orElseThrow(
                () ->
                    EtcdError.of(
                        EtcdError.Code.UNAVAILABLE,
                        "newer snapshots have replaced the one that was being sent; try again"));
    if (offset + part.length == snapshot.bytes()) {
      part = Arrays.copyOf(part, (int) (SnapshotFrame.filled(snapshot.bytes()) - offset));
    }
    digest.update(part);
    return part;
  }

  private SnapshotResponse answer(byte[] blob, long left) {
    return SnapshotResponse.newBuilder()
        .setHeader(ids.header(0))
        .setRemainingBytes(left)
        .setBlob(Conversion.shared(blob))
        .build();
  }
}
