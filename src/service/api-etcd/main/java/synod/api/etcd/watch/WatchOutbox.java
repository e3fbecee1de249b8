package synod.api.etcd.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchResponse;
import synod.platform.concurrent.Causes;
import synod.store.mvcc.MvccView;

/**
 * Sends the responses of one watch stream, and tracks how many bytes the client has not read yet.
 * Confined to the event loop.
 *
 * <p>Invariant: no other response is sent between the first and the last slice of a {@link
 * LargeRevision}. During that time the outbox accepts no events, and defers other responses.
 */
final class WatchOutbox {
  /** Maximum total size of the queued events that have no reserved memory. */
  private static final int SMALL = 8 << 10;

  /** Sending pauses while the large events that the client has not read exceed this size. */
  private static final int MAX_BACKLOG_BYTES = 1 << 20;

  private final RpcResponder<WatchResponse> answers;

  /** Size of the queued events that have no reserved memory. */
  private long waiting;

  /** Size of the queued events that have reserved memory. */
  private long backlog;

  private CompletionStage<Void> drained = CallHandler.DONE;

  /** Responses deferred until a large revision has been sent; null if none is being sent. */
  private @Nullable List<Runnable> deferred;

  private boolean isClosed;

  WatchOutbox(RpcResponder<WatchResponse> answers) {
    this.answers = answers;
  }

  /**
   * Whether the stream is currently unable to accept events. While this is true, its watches only
   * record their positions.
   */
  boolean isBackedUp() {
    return isSendingLarge()
        || ((backlog > MAX_BACKLOG_BYTES || waiting > SMALL)
            && !drained.toCompletableFuture().isDone());
  }

  boolean isSendingLarge() {
    return deferred != null;
  }

  /** Completes when the events queued so far have been written or dropped. */
  CompletionStage<Void> whenDrained() {
    return drained;
  }

  /**
   * Adds events that have no memory reservation to the queued size. Returns false if there is no
   * room for the events.
   */
  boolean admitSmall(long bytes) {
    if (isSendingLarge() || waiting + bytes > SMALL) {
      return false;
    }
    waiting += bytes;
    return true;
  }

  /** Sends events that {@link #admitSmall} has admitted to each of the given watches. */
  void sendSmall(List<WatchResponse> ids, EventBatch events, LongFunction<ResponseHeader> headers) {
    // Like etcd, send one response per revision. Clients that are not lagging may rely on this
    // behavior.
    for (EventBatch one : events.byRevision()) {
      long bytes = one.bytes() * ids.size();
      drained = answers.sendEach(one.asAnswer(headers), ids).thenRun(() -> waiting -= bytes);
    }
  }

  /**
   * Sends events. Must not be called while {@link #isBackedUp} is true.
   *
   * @param reserved the memory reserved for the response; null for a small response
   * @return a stage that completes when the response has been written or dropped
   */
  CompletionStage<Void> send(
      WatchResponse events, long bytes, MemoryBudget.@Nullable Reservation reserved) {
    if (reserved == null) {
      waiting += bytes;
      drained = answers.send(events, null).thenRun(() -> waiting -= bytes);
    } else {
      backlog += bytes;
      drained = answers.send(events, reserved).thenRun(() -> backlog -= bytes);
    }
    return drained;
  }

  /** Sends a response without events. Completes when it has been written or dropped. */
  CompletionStage<Void> send(WatchResponse notice) {
    if (isClosed) {
      return CallHandler.DONE;
    }
    if (deferred == null) {
      return answers.send(notice, null);
    }
    CompletableFuture<Void> sent = new CompletableFuture<>();
    deferred.add(() -> send(notice).thenRun(() -> sent.complete(null)));
    return sent;
  }

  /**
   * Sends a large revision. Must not be called while {@link #isBackedUp} is true. If only part of
   * the revision can be sent, the stream fails with an error that makes clients resume their
   * watches.
   *
   * @return false if the revision could not be read
   */
  CompletionStage<Boolean> sendLarge(
      ChangeSource source, Function<MvccView, LargeRevision> open, boolean asFragments) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    drained = ended;
    List<Runnable> notices = new ArrayList<>();
    deferred = notices;
    RpcResponder.Encoding encoding = answers.encoding();
    CompletionStage<Boolean> sent =
        asFragments
            ? transfer(
                source, open.andThen(all -> all.asFragments(answers::memoryFor)), new Fragments())
            : transfer(source, open.andThen(all -> all.asOneResponse(encoding)), answers.slices());
    return sent.whenComplete(
        (isSent, failure) -> {
          deferred = null;
          notices.forEach(Runnable::run);
          ended.complete(null);
        });
  }

  private <T> CompletionStage<Boolean> transfer(
      ChangeSource source, Function<MvccView, Slices<T>> open, SliceSink<T> sink) {
    Delivery<T> delivery = new Delivery<>(sink);
    return source
        .send(false, open, delivery)
        .handle(
            (done, failure) -> {
              // An EtcdError means that the response can never be sent, so a retry would not help.
              if (failure != null
                  && !isClosed
                  && (delivery.hasBegun || Causes.root(failure) instanceof EtcdError)) {
                answers.fail(failure);
              }
              return failure == null;
            });
  }

  /** A receiver that records whether any slice has been forwarded. */
  private static final class Delivery<T> implements SliceSink<T> {
    private final SliceSink<T> sink;
    private boolean hasBegun;

    Delivery(SliceSink<T> sink) {
      this.sink = sink;
    }

    @Override
    public CompletionStage<Void> accept(
        T slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
      hasBegun = true;
      return sink.accept(slice, memory, isLast);
    }

    @Override
    public boolean isClosed() {
      return sink.isClosed();
    }

    @Override
    public String client() {
      return sink.client();
    }

    @Override
    public boolean isStalledFor(Duration time) {
      return sink.isStalledFor(time);
    }
  }

  private final class Fragments implements SliceSink<WatchResponse> {
    @Override
    public CompletionStage<Void> accept(
        WatchResponse fragment, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
      return answers.send(fragment, memory);
    }

    @Override
    public boolean isClosed() {
      return isClosed || answers.isClosed();
    }

    @Override
    public String client() {
      return answers.client();
    }

    @Override
    public boolean isStalledFor(Duration time) {
      return answers.isStalledFor(time);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Stops sending a large revision, and drops the deferred responses. */
  void close() {
    isClosed = true;
  }
}
