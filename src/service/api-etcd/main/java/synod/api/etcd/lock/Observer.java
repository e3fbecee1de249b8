package synod.api.etcd.lock;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.Event;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaderResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchResponse;

/**
 * Streams every leader of an election, and each of its proclamations, to a client. The observer
 * reads the leader and watches its key. When that key is deleted, it reads the successor at the
 * revision of the deletion. A slow client falls behind as it does with any watch. Confined to the
 * event loop.
 */
final class Observer implements CallHandler<LeaderRequest> {
  private static final long CURRENT_REVISION = 0;

  private final LockService locks;
  private final RpcResponder<LeaderResponse> answers;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private ByteString name = ByteString.EMPTY;

  /** The latest read of the election's leader. */
  private CompletionStage<Void> reading = DONE;

  /** Completes when all responses so far have been written. */
  private CompletionStage<Void> sent = DONE;

  /** Null while the leader is being read, and after the call. */
  private @Nullable Term term;

  Observer(LockService locks, RpcResponder<LeaderResponse> answers) {
    this.locks = locks;
    this.answers = answers;
  }

  /** Completes only after the call and its last read, so that the name counts until then. */
  @Override
  public CompletionStage<Void> accept(LeaderRequest request) {
    name = request.getName();
    beginTerm(CURRENT_REVISION);
    return closed.thenCompose(over -> reading);
  }

  @Override
  public boolean awaitsChanges() {
    return true;
  }

  @Override
  public void close() {
    endTerm();
    closed.complete(null);
  }

  private void endTerm() {
    if (term != null) {
      term.watch.close();
      term = null;
    }
  }

  private void beginTerm(long revision) {
    endTerm();
    reading = sent.thenCompose(written -> answers.isClosed() ? DONE : readLeader(revision));
    reading.exceptionally(
        failure -> {
          answers.fail(failure);
          return null;
        });
  }

  private CompletionStage<Void> readLeader(long revision) {
    return locks
        .keys()
        .rangeWhole(LockCandidate.firstOf(name).setRevision(revision).build(), answers)
        .thenCompose(
            found -> {
              if (answers.isClosed()) {
                found.release();
                return DONE;
              }
              long start =
                  revision == CURRENT_REVISION
                      ? found.message().getHeader().getRevision()
                      : revision;
              Term next = new Term(found, start);
              term = next;
              return next.watch
                  .start(changesAfter(found.message(), start))
                  .whenComplete((begun, failure) -> next.announce());
            });
  }

  /** Selects the leader's key, or the whole queue if there is no leader. */
  private WatchCreateRequest.Builder changesAfter(RangeResponse first, long revision) {
    WatchCreateRequest.Builder changes =
        WatchCreateRequest.newBuilder().setStartRevision(revision + 1);
    if (first.getKvsCount() > 0) {
      return changes.setKey(first.getKvs(0).getKey());
    }
    RangeRequest.Builder queue = LockCandidate.firstOf(name);
    return changes.setKey(queue.getKey()).setRangeEnd(queue.getRangeEnd());
  }

  /** Sends versions of the leader's key. Their memory is released with the last response. */
  private void send(
      List<KeyValue> versions,
      ResponseHeader header,
      long termStart,
      MemoryBudget.@Nullable Reservation memory) {
    if (versions.isEmpty()) {
      QueueWatch.release(memory);
    }
    for (int i = 0; i < versions.size(); i++) {
      KeyValue version = versions.get(i);
      long revision = Math.max(termStart, version.getModRevision());
      LeaderResponse response =
          LeaderResponse.newBuilder()
              .setHeader(header.toBuilder().setRevision(revision))
              .setKv(version)
              .build();
      sent = answers.send(response, i == versions.size() - 1 ? memory : null);
    }
  }

  /** A period in which the election has one leader, or none. */
  private final class Term {
    private final QueueWatch watch;
    private final boolean hasLeader;
    private final long start;

    /** The leader's key may be long, so it keeps its memory until the watch has counted it. */
    private @Nullable ReservedResponse<RangeResponse> unannounced;

    Term(ReservedResponse<RangeResponse> first, long start) {
      this.start = start;
      unannounced = first;
      hasLeader = first.message().getKvsCount() > 0;
      watch = new QueueWatch(locks, answers, this::onChange, answers::fail);
    }

    void announce() {
      ReservedResponse<RangeResponse> first = unannounced;
      if (first != null) {
        unannounced = null;
        send(first.message().getKvsList(), first.message().getHeader(), start, first.memory());
      }
    }

    private CompletionStage<Void> onChange(
        WatchResponse response, MemoryBudget.@Nullable Reservation memory) {
      if (term != this) {
        QueueWatch.release(memory);
        return DONE;
      }
      announce();
      List<KeyValue> proclaimed =
          response.getEventsList().stream()
              .takeWhile(event -> hasLeader && event.getType() == Event.EventType.PUT)
              .map(Event::getKv)
              .toList();
      send(proclaimed, response.getHeader(), start, memory);
      if (proclaimed.size() < response.getEventsCount()) {
        beginTerm(response.getEvents(proclaimed.size()).getKv().getModRevision());
      } else if (!response.getCancelReason().isEmpty()) {
        beginTerm(CURRENT_REVISION); // The read fails if the client has lost its read permission.
      } else if (response.getCanceled()) {
        answers.fail(EtcdError.COMPACTED);
      }
      return sent;
    }
  }
}
