package synod.api.etcd.lock;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.internal.Principal;

/**
 * A watch on the keys of a lock or election queue, which the server runs on behalf of a call. The
 * watch has the call's permissions and counts against the client's limits. Confined to the event
 * loop.
 */
final class QueueWatch implements RpcResponder<WatchResponse> {
  /** Takes over a response and its memory, as {@link RpcResponder#send} does. */
  interface Listener {
    CompletionStage<Void> take(WatchResponse response, MemoryBudget.@Nullable Reservation memory);
  }

  private final RpcResponder<?> call;
  private final Listener onChange;
  private final Consumer<Throwable> onFailure;
  private final CallHandler<WatchRequest> watch;

  /**
   * @param onChange receives each response that has events or cancels the watch
   */
  QueueWatch(
      LockService locks, RpcResponder<?> call, Listener onChange, Consumer<Throwable> onFailure) {
    this.call = call;
    this.onChange = onChange;
    this.onFailure = onFailure;
    watch = locks.watching().apply(this);
  }

  CompletionStage<Void> start(WatchCreateRequest.Builder request) {
    // Enable fragmentation; otherwise a large revision would arrive as encoded bytes instead of
    // message objects.
    request.setFragment(true);
    return watch.accept(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  void close() {
    watch.close();
  }

  @Override
  public CompletionStage<Void> send(
      WatchResponse answer, MemoryBudget.@Nullable Reservation memory) {
    if (answer.getCancelReason().equals(EtcdError.TOO_MANY_REQUESTS.getMessage())) {
      fail(EtcdError.TOO_MANY_REQUESTS);
    } else if (answer.getEventsCount() > 0 || answer.getCanceled()) {
      return onChange.take(answer, memory);
    }
    release(memory);
    return CallHandler.DONE;
  }

  static void release(MemoryBudget.@Nullable Reservation memory) {
    if (memory != null) {
      memory.release();
    }
  }

  @Override
  public long memoryFor(long bytes) {
    return call.memoryFor(bytes);
  }

  @Override
  public boolean isStalledFor(Duration time) {
    return call.isStalledFor(time);
  }

  @Override
  public void end(WatchResponse last, MemoryBudget.@Nullable Reservation memory) {
    send(last, memory);
  }

  @Override
  public void end() {}

  @Override
  public void fail(Throwable failure) {
    onFailure.accept(failure);
  }

  @Override
  public boolean isClosed() {
    return call.isClosed();
  }

  @Override
  public Duration timeout() {
    return call.timeout();
  }

  @Override
  public Principal principal() {
    return call.principal();
  }

  @Override
  public String client() {
    return call.client();
  }
}
