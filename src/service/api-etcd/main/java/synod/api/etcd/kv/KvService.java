package synod.api.etcd.kv;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import synod.access.LastSliceSink;
import synod.access.Store;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.DeleteRangeResponse;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RangeStreamResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Causes;
import synod.store.ReadView;
import synod.store.mvcc.MvccView;

/**
 * The KV service: reads, writes, transactions and compaction. A write is not applied twice, even if
 * the leader changes. Confined to the event loop.
 */
public final class KvService {

  private final SharedResources resources;
  private final Store store;
  private final CleanupWrites cleanups;
  private final ViewResponses views;
  private final MemberIds ids;

  public KvService(SharedResources resources, ViewResponses views, MemberIds ids) {
    this.resources = resources;
    store = resources.store();
    cleanups =
        new CleanupWrites(
            resources.loop()::after,
            () -> store.whyStalled().isPresent() && !resources.node().isStopping());
    this.views = views;
    this.ids = ids;
  }

  // Reads

  public CompletionStage<ReservedResponse<RangeResponse>> range(
      RangeRequest request, RpcResponder<?> call) {
    Query.Range query = query(request);
    RpcResponder.Encoding encoding = call.encoding();
    return views
        .read(
            read(query, request.getSerializable()),
            call,
            view -> range(view, query, (found, header) -> found.response(header).slices(encoding)),
            call.slices())
        .thenApply(sent -> ReservedResponse.sent());
  }

  /**
   * Like {@link #range}, but returns the response instead of sending it. The request must have a
   * small limit.
   */
  public CompletionStage<ReservedResponse<RangeResponse>> rangeWhole(
      RangeRequest request, RpcResponder<?> call) {
    Query.Range query = query(request);
    return views.collect(
        read(query, request.getSerializable()),
        call,
        view ->
            range(
                view,
                query,
                (found, header) ->
                    found.response(header).whole(RangeResponse.getDefaultInstance())));
  }

  private <T> Slices<T> range(
      ReadView view, Query.Range query, BiFunction<FoundRange, ResponseHeader, Slices<T>> encode) {
    FoundRange found = FoundRange.requested(view.keys(), query);
    return Slices.after(
        found.scan()::summarize, () -> encode.apply(found, ids.header(view.revision())));
  }

  /** Streams the keys of a range in several messages. */
  public CompletionStage<ReservedResponse<RangeStreamResponse>> rangeStream(
      RangeRequest request, RpcResponder<?> call) {
    Query.Range query = query(request);
    return views
        .read(
            read(query, request.getSerializable()),
            call,
            view -> range(view, query, FoundRange::responseStream),
            call.sink(true))
        .thenApply(sent -> ReservedResponse.sent());
  }

  private static Query.Range query(RangeRequest request) {
    return new Query.Range(
        Conversion.selection(request),
        request.getRevision() > 0 ? request.getRevision() : Query.Range.LATEST);
  }

  private static Operation.Read read(Query query, boolean isStale) {
    return isStale ? new Operation.StaleRead(query, 0) : new Operation.LinearizableRead(query);
  }

  // Writes

  public CompletionStage<ReservedResponse<PutResponse>> put(
      PutRequest request, RpcResponder<?> call) {
    checkSize(request);
    Transaction.Put put = TransactionRequest.put(request);
    if (put.keepsValue() || put.keepsLease() || put.wantPrevious()) {
      TxnRequest only = only(RequestOp.newBuilder().setRequestPut(request));
      return transact(only, call, response -> response.toPut(only));
    }
    return write(
            new Command.Put(put.key(), put.value(), Command.Condition.NONE, false, put.lease()),
            call.principal(),
            call.timeout())
        .thenApply(
            result -> {
              if (result instanceof Result.Applied applied) {
                return new ReservedResponse<>(
                    PutResponse.newBuilder().setHeader(ids.header(applied.revision())).build());
              }
              throw EtcdErrorMapper.error(result);
            });
  }

  public CompletionStage<ReservedResponse<DeleteRangeResponse>> delete(
      DeleteRangeRequest request, RpcResponder<?> call) {
    KeyRange range = Conversion.range(request.getKey(), request.getRangeEnd());
    if (!range.isOneKey() || request.getPrevKv()) {
      TxnRequest only = only(RequestOp.newBuilder().setRequestDeleteRange(request));
      return transact(only, call, response -> response.toDelete(only));
    }
    return submit(new Command.Delete(range.key(), Command.Condition.NONE, false), call)
        .thenCompose(
            outcome -> {
              Result result = EtcdErrorMapper.result(outcome);
              if (result instanceof Result.Applied applied) {
                return CompletableFuture.completedFuture(deleted(1, applied.revision()));
              }
              if (result instanceof Result.NotFound) {
                // The header must report a revision at which the key is absent, but NotFound
                // carries no revision.
                OptionalLong absentAt = store.revisionWithout(range.key(), slot(outcome));
                return absentAt.isPresent()
                    ? CompletableFuture.completedFuture(deleted(0, absentAt.getAsLong()))
                    : deleteAgain(range, call);
              }
              throw EtcdErrorMapper.error(result);
            });
  }

  /** Deletes a key that has reappeared. A transaction always reports its revision. */
  private CompletionStage<ReservedResponse<DeleteRangeResponse>> deleteAgain(
      KeyRange key, RpcResponder<?> call) {
    Transaction delete =
        new Transaction(List.of(), List.of(new Transaction.Delete(key, false)), List.of());
    return write(new Command.Transact(delete), call, Result.Transacted.class)
        .thenApply(done -> deleted(done.deleted().getFirst(), done.revision()));
  }

  private ReservedResponse<DeleteRangeResponse> deleted(int keys, long revision) {
    return new ReservedResponse<>(
        DeleteRangeResponse.newBuilder().setHeader(ids.header(revision)).setDeleted(keys).build());
  }

  /**
   * As in etcd, the size limit applies to the whole request, so a request with a maximum-size value
   * is too large.
   */
  private void checkSize(Message request) {
    if (request.getSerializedSize() > resources.limits().maxBytes()) {
      throw EtcdError.TOO_LARGE;
    }
  }

  CompletionStage<Result> write(Command command, Principal client, Duration timeout) {
    return store.write(client, command, null, timeout).thenApply(EtcdErrorMapper::result);
  }

  /**
   * Submits a command on behalf of a call. Fails with an {@link EtcdError} if the result is not of
   * the expected type.
   */
  <R extends Result> CompletionStage<R> write(
      Command command, RpcResponder<?> call, Class<R> type) {
    return write(command, call.principal(), call.timeout())
        .thenApply(result -> EtcdErrorMapper.expect(type, result));
  }

  private CompletionStage<Outcome> submit(Command command, RpcResponder<?> call) {
    return store.write(call.principal(), command, null, call.timeout());
  }

  private static long slot(Outcome written) {
    return ((Outcome.Written) written).slot();
  }

  // Transactions

  private static TxnRequest only(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }

  public CompletionStage<ReservedResponse<TxnResponse>> transact(
      TxnRequest request, RpcResponder<?> call) {
    return transact(
        request,
        call,
        response -> {
          if (!response.succeeded()) {
            call.conditionFailed();
          }
          return response.toTransaction(request);
        });
  }

  /**
   * Like {@link #transact}, but returns the response instead of sending it. The transaction's
   * ranges must have small limits.
   */
  public CompletionStage<ReservedResponse<TxnResponse>> transactWhole(
      TxnRequest request, RpcResponder<?> call) {
    // Collect the outcome even if the client disconnects: the caller needs it to clean up.
    return transactWhole(request, call, () -> false);
  }

  /**
   * Like {@link #transactWhole(TxnRequest, RpcResponder)}, but stops reading and fails once the
   * response is no longer needed.
   */
  public CompletionStage<ReservedResponse<TxnResponse>> transactWhole(
      TxnRequest request, RpcResponder<?> call, BooleanSupplier isUnneeded) {
    LastSliceSink<TxnResponse> collector = new LastSliceSink<>(call.client(), isUnneeded);
    return transact(
            request,
            call,
            response -> response.toTransaction(request).whole(TxnResponse.getDefaultInstance()),
            collector)
        .thenApply(done -> ReservedResponse.of(collector.reserved()));
  }

  private <A> CompletionStage<ReservedResponse<A>> transact(
      TxnRequest request,
      RpcResponder<?> call,
      Function<TransactionResponse, StreamedMessage> message) {
    RpcResponder.Encoding encoding = call.encoding();
    return transact(
            request, call, response -> message.apply(response).slices(encoding), call.slices())
        .thenApply(sent -> ReservedResponse.sent());
  }

  private <T> CompletionStage<Void> transact(
      TxnRequest request,
      RpcResponder<?> call,
      Function<TransactionResponse, Slices<T>> encode,
      SliceSink<T> sink) {
    checkSize(request);
    TransactionRequest asked = new TransactionRequest(request, resources.limits());
    Transaction transaction = asked.transaction();
    if (needed(request) == Requirement.READ_KEYS) {
      if (asked.isSerializable()) {
        call.continueWithoutQuorum();
      }
      return store
          .read(
              call.principal(),
              new Command.Transact(transaction),
              asked.isSerializable(),
              call.timeout())
          .send(
              (result, view) -> response(transaction, asked.outcome(result), view.keys(), encode),
              sink);
    }
    BiFunction<Transaction, Function<Result, Result.Transacted>, CompletionStage<Void>> submit =
        (logged, check) ->
            store.transact(
                call,
                logged,
                null,
                call.timeout(),
                check.compose(EtcdErrorMapper::result),
                (outcome, keys) -> response(transaction, outcome, keys, encode),
                sink);
    return submit
        .apply(transaction, result -> asked.outcome(CompactedPresent.check(result)))
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof CompactedPresent refusal
                    ? submit.apply(refusal.withoutRevision(transaction), asked::outcome)
                    : CompletableFuture.failedFuture(failure))
        // The write may have been applied, which only a timeout conveys to etcd's clients.
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    Causes.unwrap(failure) instanceof ViewLostException
                        ? EtcdError.TIMED_OUT
                        : failure));
  }

  /** Builds the response. Permissions were already checked against the state that was read. */
  private <T> Slices<T> response(
      Transaction transaction,
      Result.Transacted outcome,
      MvccView keys,
      Function<TransactionResponse, Slices<T>> encode) {
    List<FoundRange> found = new ArrayList<>();
    for (Query.Range read : TransactionAnalysis.reads(transaction, outcome)) {
      if (keys == null || !keys.has(read)) {
        // This replica installed a snapshot instead of applying the transaction. Report a timeout,
        // because any other error would imply that nothing changed.
        throw EtcdError.TIMED_OUT;
      }
      found.add(FoundRange.of(keys, read));
    }
    return Slices.after(
        () -> found.stream().allMatch(range -> range.scan().summarize()),
        () ->
            encode.apply(new TransactionResponse(outcome, found, ids.header(outcome.revision()))));
  }

  /**
   * Runs a cleanup transaction for a client that has disconnected. The transaction uses the maximum
   * timeout. It runs with the node's own permissions, because it only cleans up after the client.
   *
   * @return a stage that completes normally once the transaction has an outcome
   */
  public CompletionStage<Void> transactAlone(TxnRequest request) {
    Transaction transaction = new TransactionRequest(request, RequestLimits.DEFAULT).transaction();
    Command write = new Command.Transact(transaction);
    return cleanups.run(() -> store.cleanUp(write));
  }

  /** The permission that a transaction needs. */
  public static Requirement needed(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .allMatch(
                operation ->
                    operation.hasRequestRange()
                        || (operation.hasRequestTxn()
                            && needed(operation.getRequestTxn()) == Requirement.READ_KEYS))
        ? Requirement.READ_KEYS
        : Requirement.WRITE_KEYS;
  }
}
