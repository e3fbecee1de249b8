package synod.etcd.kv;

import com.google.protobuf.Message;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.etcd.rpc.Method.ReservedResponse;
import synod.etcd.rpc.RpcResponder;
import synod.etcd.stream.StreamedMessage;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.server.LastSliceSink;
import synod.server.SharedResources;
import synod.server.SliceSink;
import synod.server.read.Slices;
import synod.store.ReadView;

/**
 * Serves the reads of etcd calls. Each response comes from a single read view. Confined to the
 * event loop.
 */
public final class ViewResponses {
  private final SharedResources resources;

  public ViewResponses(SharedResources resources) {
    this.resources = resources;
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
    LastSliceSink<A> collector = new LastSliceSink<>(call.client(), call::isClosed);
    return read(read, call, open, collector)
        .thenApply(done -> new ReservedResponse<>(collector.last(), collector.memory()));
  }

  /** Waits until the replica is recent enough for the read, and then reads from the latest view. */
  <T> CompletionStage<Void> read(
      Operation.Read read,
      RpcResponder<?> call,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    Query query = read.query();
    return resources
        .requests()
        .awaitView(call.principal(), read, call.timeout())
        .thenCompose(
            outcome ->
                resources.streamer().send(slot(outcome), call.principal(), query, open, sink));
  }

  /** Waits until the replica is recent enough, and then evaluates a read-only transaction. */
  <T> CompletionStage<Void> read(
      TransactionRequest readOnly,
      RpcResponder<?> call,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    Principal client = call.principal();
    Command.Transact command = new Command.Transact(readOnly.transaction());
    return resources
        .requests()
        .awaitView(client, command, readOnly.isSerializable(), call.timeout())
        .thenCompose(
            outcome ->
                resources
                    .streamer()
                    .send(
                        slot(outcome),
                        access -> access.authorize(client, command),
                        readOnly.isShort(),
                        open,
                        sink));
  }

  private static long slot(Outcome outcome) {
    EtcdErrorMapper.answer(outcome);
    return ((Outcome.Answered) outcome).appliedSlot();
  }
}
