package synod.etcd.lock;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaderResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.CallHandler;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Method.ReservedResponse;
import synod.etcd.rpc.RpcResponder;

/**
 * Streams the leader of an election to a client. Reads the leader again whenever the queue changes,
 * but only after the previous response has been sent. Confined to the event loop.
 */
final class Observer implements CallHandler<LeaderRequest> {
  private final ElectionService elections;
  private final QueueWatch watch;
  private final RpcResponder<LeaderResponse> answers;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable LeaderRequest election;

  /** The latest read of the election's leader. */
  private CompletionStage<Void> reading = DONE;

  private boolean isLooking;
  private boolean hasChanged;

  /** The mod revision of the most recently sent leader key; 0 before the first response. */
  private long lastSent;

  Observer(ElectionService elections, LockService locks, RpcResponder<LeaderResponse> answers) {
    this.elections = elections;
    this.answers = answers;
    watch = new QueueWatch(locks, answers, this::onChange, answers::fail);
  }

  /** Completes only after the call and its last read, so that the name counts until then. */
  @Override
  public CompletionStage<Void> take(LeaderRequest request) {
    election = request;
    RangeRequest.Builder queue = LockCandidate.firstOf(request.getName());
    return watch
        .start(
            WatchCreateRequest.newBuilder().setKey(queue.getKey()).setRangeEnd(queue.getRangeEnd()))
        .thenRun(this::look)
        .thenCompose(looking -> closed)
        .thenCompose(over -> reading);
  }

  @Override
  public void close() {
    watch.close();
    closed.complete(null);
  }

  private void look() {
    if (answers.isOver()) {
      return;
    }
    if (isLooking) {
      hasChanged = true;
      return;
    }
    isLooking = true;
    reading =
        elections.first(requireNonNull(election).getName(), answers).thenCompose(this::sendLeader);
    reading.whenComplete(
        (sent, failure) -> {
          isLooking = false;
          if (failure != null) {
            answers.fail(failure);
          } else if (hasChanged) {
            hasChanged = false;
            look();
          }
        });
  }

  private CompletionStage<Void> sendLeader(ReservedResponse<RangeResponse> found) {
    RangeResponse queue = found.message();
    if (queue.getKvsCount() == 0 || queue.getKvs(0).getModRevision() == lastSent) {
      found.release();
      return DONE;
    }
    lastSent = queue.getKvs(0).getModRevision();
    ReservedResponse<LeaderResponse> answer = ElectionService.response(found);
    return answers.send(answer.message(), answer.memory());
  }

  private void onChange(WatchResponse response) {
    if (response.getEventsCount() > 0 || !response.getCancelReason().isEmpty()) {
      look(); // The read fails if the client has lost its read permission.
    } else {
      answers.fail(EtcdError.COMPACTED);
    }
  }
}
