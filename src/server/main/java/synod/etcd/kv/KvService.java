package synod.etcd.kv;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.CompactionResponse;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.DeleteRangeResponse;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Method.Answer;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.Principal;
import synod.model.Query;
import synod.model.RequestLimits;
import synod.model.Result;
import synod.model.Selection;
import synod.model.Transaction;
import synod.model.request.Operation;
import synod.server.Requirement;
import synod.server.SharedResources;

/**
 * The KV service: reads, writes, transactions and compaction. A write is not applied twice, even if
 * the leader changes. Confined to the event loop.
 */
public final class KvService {

  private final SharedResources resources;
  private final RangeReader ranges;
  private final MemberIds ids;

  public KvService(SharedResources resources, RangeReader ranges, MemberIds ids) {
    this.resources = resources;
    this.ranges = ranges;
    this.ids = ids;
  }

  // Reads

  public CompletionStage<Answer<RangeResponse>> range(RangeRequest request, Answers<?> call) {
    Selection selection = Conversion.selection(request);
    if (request.getRevision() > 0 || !isPlainGet(selection)) {
      return range(request, selection, call);
    }
    Query get = new Query.Get(selection.range().key(), RangeReader.SMALL);
    return read(call.principal(), get, request.getSerializable(), call.timeout())
        .thenCompose(
            answer ->
                answer instanceof Query.KeyAnswer found
                    ? CompletableFuture.completedFuture(new Answer<>(answer(found)))
                    : range(request, selection, answer.revision(), call));
  }

  /** Whether the selection is a single key with its value and no other options. */
  private static boolean isPlainGet(Selection selection) {
    return selection.range().isOneKey() && selection.equals(Selection.all(selection.range()));
  }

  private RangeResponse answer(Query.KeyAnswer answer) {
    RangeResponse.Builder message =
        RangeResponse.newBuilder().setHeader(ids.header(answer.revision()));
    if (answer.found() != null) {
      message.addKvs(Conversion.keyValue(answer.found())).setCount(1);
    }
    return message.build();
  }

  /**
   * Determines the revision that the replica must have reached, and then reads the range. No memory
   * is reserved during the first step, because contacting the leader can be slow.
   */
  private CompletionStage<Answer<RangeResponse>> range(
      RangeRequest request, Selection selection, Answers<?> call) {
    return request.getSerializable() && request.getRevision() <= 0
        ? range(request, selection, 0, call)
        : read(Principal.NODE, new Query.Revisions(), request.getSerializable(), call.timeout())
            .thenCompose(
                now -> {
                  if (request.getRevision() > 0 && request.getRevision() < compacted(now)) {
                    throw EtcdError.COMPACTED;
                  }
                  return range(request, selection, now.revision(), call);
                });
  }

  /**
   * Converts the store's compacted revision to etcd's, which is one higher. The store discards the
   * changes at its compacted revision, whereas etcd clients expect that a watch can start there.
   *
   * @param last the store's compacted revision
   */
  public static long compacted(long last) {
    return last == 0 ? 0 : last + 1;
  }

  private static long compacted(Query.Answer now) {
    return compacted(((Query.RevisionsAnswer) now).compacted());
  }

  private CompletionStage<Answer<RangeResponse>> range(
      RangeRequest request, Selection selection, long minRevision, Answers<?> call) {
    long revision = request.getRevision() > 0 ? request.getRevision() : Query.Range.PRESENT;
    return ranges
        .read(
            call.principal(),
            List.of(new Query.Range(selection, revision)),
            minRevision,
            call.timeout())
        .thenCompose(
            found -> {
              if (found != null) {
                RangeReader.Range range = found.ranges().get(0);
                return CompletableFuture.completedFuture(
                    new Answer<>(
                        Conversion.answer(selection, range)
                            .setHeader(ids.header(range.revision()))
                            .build(),
                        found.memory()));
              }
              if (!RangeReader.isByKey(selection) || !call.takesParts()) {
                throw ranges.tooLarge();
              }
              return new LargeRange(ranges, ids, selection, call).send(revision, minRevision);
            });
  }

  private CompletionStage<Query.Answer> read(
      Principal client, Query query, boolean isStale, Duration timeout) {
    Operation read =
        isStale ? new Operation.StaleRead(query, 0) : new Operation.LinearizableRead(query);
    return resources.gateway().submit(client, read, null, timeout).thenApply(Outcomes::answer);
  }

  // Writes

  public CompletionStage<Answer<PutResponse>> put(PutRequest request, Answers<?> call) {
    checkSize(request);
    Transaction.Put put = TransactionRequest.put(request);
    if (put.value() == null || put.keepsLease() || put.wantPrevious()) {
      return transact(RequestOp.newBuilder().setRequestPut(request), call)
          .thenApply(
              answer ->
                  new Answer<>(
                      answer.message().getResponses(0).getResponsePut().toBuilder()
                          .setHeader(answer.message().getHeader())
                          .build(),
                      answer.memory()));
    }
    return write(
            new Command.Put(put.key(), put.value(), Command.Condition.NONE, false, put.lease()),
            call.principal(),
            call.timeout())
        .thenApply(
            result -> {
              if (result instanceof Result.Applied applied) {
                return new Answer<>(
                    PutResponse.newBuilder().setHeader(ids.header(applied.revision())).build());
              }
              throw Outcomes.error(result);
            });
  }

  public CompletionStage<Answer<DeleteRangeResponse>> delete(
      DeleteRangeRequest request, Answers<?> call) {
    KeyRange range = Conversion.range(request.getKey(), request.getRangeEnd());
    if (!range.isOneKey() || request.getPrevKv()) {
      return transact(RequestOp.newBuilder().setRequestDeleteRange(request), call)
          .thenApply(
              answer ->
                  new Answer<>(
                      answer.message().getResponses(0).getResponseDeleteRange().toBuilder()
                          .setHeader(answer.message().getHeader())
                          .build(),
                      answer.memory()));
    }
    return write(
            new Command.Delete(range.key(), Command.Condition.NONE, false),
            call.principal(),
            call.timeout())
        .thenCompose(
            result -> {
              if (result instanceof Result.Applied applied) {
                return CompletableFuture.completedFuture(deleted(1, applied.revision()));
              }
              if (result instanceof Result.NotFound) {
                // The header needs a revision at which the key is absent, and the result has none.
                return read(Principal.NODE, new Query.Get(range.key(), 0), true, call.timeout())
                    .thenCompose(
                        now ->
                            now instanceof Query.KeyAnswer key && key.found() == null
                                ? CompletableFuture.completedFuture(deleted(0, now.revision()))
                                : delete(request, call));
              }
              throw Outcomes.error(result);
            });
  }

  private Answer<DeleteRangeResponse> deleted(int keys, long revision) {
    return new Answer<>(
        DeleteRangeResponse.newBuilder().setHeader(ids.header(revision)).setDeleted(keys).build());
  }

  public CompletionStage<CompactionResponse> compact(CompactionRequest request, Answers<?> call) {
    return read(Principal.NODE, new Query.Revisions(), false, call.timeout())
        .thenCompose(
            now -> {
              if (request.getRevision() <= compacted(now)) {
                throw EtcdError.COMPACTED;
              }
              if (request.getRevision() > now.revision()) {
                throw EtcdError.FUTURE;
              }
              CompactionResponse done =
                  CompactionResponse.newBuilder().setHeader(ids.header(now.revision())).build();
              if (request.getRevision() <= 1) {
                // There are no changes before the first revision.
                return CompletableFuture.completedFuture(done);
              }
              return write(
                      new Command.Compact(request.getRevision() - 1), call, Result.Compacted.class)
                  .thenApply(compacted -> done);
            });
  }

  /** As in etcd, the limit applies to the whole request, so a maximum-size value exceeds it. */
  private void checkSize(Message request) {
    if (request.getSerializedSize() > resources.limits().maxBytes()) {
      throw EtcdError.TOO_LARGE;
    }
  }

  CompletionStage<Result> write(Command command, Principal client, Duration timeout) {
    return resources
        .gateway()
        .submit(client, new Operation.Write(command), null, timeout)
        .thenApply(Outcomes::result);
  }

  /** Writes on behalf of a call. Fails with an {@link EtcdError} if the result has another type. */
  <R extends Result> CompletionStage<R> write(Command command, Answers<?> call, Class<R> type) {
    return write(command, call.principal(), call.timeout())
        .thenApply(result -> Outcomes.expect(type, result));
  }

  // Transactions

  private CompletionStage<Answer<TxnResponse>> transact(
      RequestOp.Builder operation, Answers<?> call) {
    return transact(TxnRequest.newBuilder().addSuccess(operation).build(), call);
  }

  public CompletionStage<Answer<TxnResponse>> transact(TxnRequest request, Answers<?> call) {
    checkSize(request);
    TransactionRequest transaction = new TransactionRequest(request, resources.limits());
    return write(new Command.Transact(transaction.transaction()), call.principal(), call.timeout())
        .thenCompose(
            result -> {
              if (result instanceof Result.Transacted outcome) {
                return answer(transaction, outcome, call.timeout());
              }
              throw result instanceof Result.NotFound
                  ? EtcdError.KEY_NOT_FOUND
                  : result instanceof Result.Unreadable unreadable
                      ? transaction.error(unreadable)
                      : Outcomes.error(result);
            });
  }

  /**
   * Builds the response. The outcome does not contain the results of the transaction's reads, so
   * they are fetched here.
   */
  private CompletionStage<Answer<TxnResponse>> answer(
      TransactionRequest transaction, Result.Transacted outcome, Duration timeout) {
    List<Query.Range> queries = transaction.transaction().reads(outcome);
    ResponseHeader header = ids.header(outcome.revision());
    return queries.isEmpty()
        ? CompletableFuture.completedFuture(
            new Answer<>(transaction.answer(outcome, List.of(), header)))
        : ranges
            // The caller's permissions were checked when the transaction was applied.
            .read(Principal.NODE, queries, outcome.revision(), timeout)
            .handle(
                (found, failure) -> {
                  if (found != null) {
                    return new Answer<>(
                        transaction.answer(outcome, found.ranges(), header), found.memory());
                  }
                  if (outcome.changes() > 0) {
                    throw EtcdError.TIMED_OUT; // Any other error would imply that nothing changed.
                  }
                  throw failure == null ? ranges.tooLarge() : new CompletionException(failure);
                });
  }

  /**
   * Runs a transaction for a client that has disconnected, with the maximum timeout. It runs with
   * the node's permissions, because it only cleans up after the client.
   */
  public void transactAlone(TxnRequest request) {
    write(
        new Command.Transact(new TransactionRequest(request, RequestLimits.DEFAULT).transaction()),
        Principal.NODE,
        resources.services().config().timing().requestTimeoutMax());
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
