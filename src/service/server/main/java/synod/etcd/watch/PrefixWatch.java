package synod.etcd.watch;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.etcd.kv.Conversion;
import synod.etcd.messages.Event;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchProgressRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.CallHandler;
import synod.etcd.rpc.RpcResponder;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.internal.Principal;
import synod.server.MemoryBudget;
import synod.server.PrefixWatches;
import synod.server.SharedResources;

/**
 * Serves one watch of {@link PrefixWatches} by acting as a client of the Watch service. Confined to
 * the event loop.
 */
public final class PrefixWatch implements PrefixWatches.Watch, RpcResponder<WatchResponse> {
  private final PrefixWatches.Subscriber subscriber;
  private final Duration timeout;
  private final ServerWatchStream stream;

  /** Starts the watch, as described in {@link PrefixWatches#open}. */
  public PrefixWatch(
      SharedResources shared,
      WatchDispatcher dispatcher,
      byte[] prefix,
      long from,
      PrefixWatches.Subscriber subscriber) {
    this.subscriber = subscriber;
    timeout = shared.nodeApi().config().timing().requestTimeout();
    stream =
        new ServerWatchStream(
            dispatcher,
            shared.answers(),
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            shared.nodeApi().monitor().access()::latest,
            this);
    KeyRange range = KeyRange.withPrefix(prefix);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(Conversion.shared(range.key()))
            .setRangeEnd(Conversion.shared(range.end()))
            .setStartRevision(from)
            .setFragment(true);
    stream
        .accept(WatchRequest.newBuilder().setCreateRequest(create).build())
        .exceptionally(
            failure -> {
              fail(failure);
              return null;
            });
  }

  @Override
  public void requestProgress() {
    stream.accept(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  @Override
  public void close() {
    stream.close();
  }

  @Override
  public CompletionStage<Void> send(
      WatchResponse response, MemoryBudget.@Nullable Reservation memory) {
    long revision = response.getHeader().getRevision();
    if (response.getCompactRevision() != 0) {
      subscriber.compacted(response.getCompactRevision() - 1, revision);
    } else if (response.getCanceled()) {
      subscriber.end();
    } else if (response.getEventsCount() == 0) {
      subscriber.progress(revision);
    } else {
      List<PrefixWatches.Change> changes =
          response.getEventsList().stream()
              .map(
                  event ->
                      new PrefixWatches.Change(event.getKv().getModRevision(), () -> change(event)))
              .toList();
      return subscriber.changes(
          new PrefixWatches.Batch(changes, !response.getFragment(), response.getSerializedSize()),
          memory);
    }
    return CallHandler.DONE;
  }

  @Override
  public long memoryFor(long bytes) {
    return subscriber.memoryFor(bytes);
  }

  private static KeyChange change(Event event) {
    KeyValue kv = event.getKv();
    return new KeyChange(
        kv.getModRevision(),
        kv.getKey().toByteArray(),
        kv.getValue().toByteArray(),
        kv.getCreateRevision(),
        kv.getVersion(),
        kv.getLease());
  }

  @Override
  public void end(WatchResponse last, MemoryBudget.@Nullable Reservation memory) {
    send(last, memory);
    end();
  }

  @Override
  public void end() {
    subscriber.end();
  }

  @Override
  public void fail(Throwable failure) {
    subscriber.fail(failure);
  }

  @Override
  public boolean isClosed() {
    return subscriber.isClosed();
  }

  @Override
  public Principal principal() {
    return subscriber.principal();
  }

  @Override
  public boolean isStalledFor(Duration time) {
    return subscriber.isStalledFor(time);
  }

  @Override
  public String client() {
    return subscriber.client();
  }

  @Override
  public Duration timeout() {
    return timeout;
  }
}
