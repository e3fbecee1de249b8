package synod.etcd.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.etcd.kv.Conversion;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaderResponse;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Method.Answer;
import synod.etcd.rpc.Requests;
import synod.etcd.watch.WatchCall;
import synod.model.KeyRange;
import synod.model.Principal;
import synod.server.MemoryBudget;

/**
 * Streams the leader of an election to a client. Reads the leader again whenever the queue changes,
 * but only after the previous response has been sent. Confined to the event loop.
 */
final class Observer implements Requests<LeaderRequest>, Answers<WatchResponse> {
  private final ElectionService elections;
  private final LockCandidate.Watching watching;
  private final Answers<LeaderResponse> answers;
  private LeaderRequest election;
  private WatchCall watch;

  /** The latest read of the election's leader. */
  private CompletionStage<Void> reading = DONE;

  private boolean isLooking;
  private boolean hasChanged;

  /** The mod revision of the leader key that was sent last; 0 before the first response. */
  private long lastSent;

  Observer(
      ElectionService elections, LockCandidate.Watching watching, Answers<LeaderResponse> answers) {
    this.elections = elections;
    this.watching = watching;
    this.answers = answers;
  }

  // The client's request

  @Override
  public CompletionStage<Void> take(LeaderRequest request) {
    if (election != null) {
      return DONE; // A call has only one request.
    }
    election = request;
    KeyRange queue = LockCandidate.queue(request.getName());
    watch = watching.begin(this);
    return watch
        .take(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(Conversion.shared(queue.key()))
                        .setRangeEnd(Conversion.shared(queue.end())))
                .build())
        .thenRun(this::look);
  }

  /** Does nothing: the stream continues after the end of the client's requests or of the watch. */
  @Override
  public void end() {}

  @Override
  public CompletionStage<?> background() {
    return reading;
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
    }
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
    reading = elections.first(election.getName(), answers).thenCompose(this::sendLeader);
    reading.whenComplete(
        (lastSent, failure) -> {
          isLooking = false;
          if (failure != null) {
            answers.fail(failure);
          } else if (hasChanged) {
            hasChanged = false;
            look();
          }
        });
  }

  private CompletionStage<Void> sendLeader(Answer<RangeResponse> found) {
    RangeResponse queue = found.message();
    if (queue.getKvsCount() == 0 || queue.getKvs(0).getModRevision() == lastSent) {
      ElectionService.release(found);
      return DONE;
    }
    lastSent = queue.getKvs(0).getModRevision();
    Answer<LeaderResponse> answer = ElectionService.response(found);
    return answers.send(answer.message(), answer.memory());
  }

  // Watch responses

  @Override
  public CompletionStage<Void> send(WatchResponse answer, MemoryBudget.Reservation memory) {
    if (memory != null) {
      memory.release();
    }
    if (answer.getCancelReason().equals(EtcdError.TOO_MANY_REQUESTS.getMessage())) {
      answers.fail(EtcdError.TOO_MANY_REQUESTS);
    } else if (answer.getEventsCount() > 0 || !answer.getCancelReason().isEmpty()) {
      look(); // Fails if the client has lost its read permission.
    } else if (answer.getCanceled()) {
      answers.fail(EtcdError.COMPACTED);
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void end(WatchResponse last, MemoryBudget.Reservation memory) {
    send(last, memory);
  }

  @Override
  public void fail(Throwable failure) {
    answers.fail(failure);
  }

  @Override
  public boolean isOver() {
    return answers.isOver();
  }

  @Override
  public Principal principal() {
    return answers.principal();
  }

  @Override
  public String client() {
    return answers.client();
  }

  @Override
  public Duration timeout() {
    return answers.timeout();
  }
}
