package synod.api.etcd.kv;

import com.google.protobuf.Message;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.access.PendingRead;
import synod.access.Store;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.api.etcd.stream.StreamedMessage;
import synod.model.request.Operation;
import synod.store.ReadView;

/**
 * Serves the reads of etcd calls. Each response comes from a single read view. Confined to the
 * event loop.
 */
public final class ViewResponses {
  private final Store store;

  public ViewResponses(Store store) {
    this.store = store;
  }

  /**
   * Streams a message as the call's response.
   *
   * @param read specifies the consistency level and the keys that the caller must be allowed to
   *     read
   * @param message builds the message, on any thread
   */
  <A extends Message> CompletionStage<ReservedResponse<A>> send(
      Operation.Read read, RpcResponder<?> call, Function<ReadView, StreamedMessage> message) {
    RpcResponder.Encoding encoding = call.encoding();
    return read(read, call, view -> message.apply(view).slices(encoding), call.slices())
        .thenApply(sent -> ReservedResponse.sent());
  }

  /** Like {@link #send}, but returns the last slice of the response instead of sending it. */
  public <A> CompletionStage<ReservedResponse<A>> collect(
      Operation.Read read, RpcResponder<?> call, Function<ReadView, Slices<A>> open) {
    return begin(read, call).collect(open).thenApply(ReservedResponse::of);
  }

  /** Waits until the replica is recent enough for the read, and then reads from the latest view. */
  <T> CompletionStage<Void> read(
      Operation.Read read,
      RpcResponder<?> call,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    return begin(read, call).send(open, sink);
  }

  private PendingRead begin(Operation.Read read, RpcResponder<?> call) {
    if (read instanceof Operation.StaleRead) {
      call.continueWithoutQuorum();
    }
    return store.read(call, read, call.timeout());
  }
}
