package synod.http.kv;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Transaction;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.node.service.ClientGateway;
import synod.server.SharedResources;
import synod.server.ViewReader;

/** Transactions over several keys: {@code POST /v1/txn}. */
public final class TransactionHandler {

  private final ClientGateway gateway;
  private final ViewReader reader;
  private final Bodies bodies;
  private final RequestOptions options;

  public TransactionHandler(SharedResources shared, Bodies bodies, RequestOptions options) {
    gateway = shared.gateway();
    reader = shared.reader();
    this.bodies = bodies;
    this.options = options;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Request.Stamp session = options.session(request);
    Duration timeout = options.timeout(request, target);
    RequestLimits limits = bodies.limits();
    // Base64 is a third larger than the bytes that it encodes.
    int maxBytes = limits.maxBytes() / 3 * 4 + (1 << 20);
    return bodies.read(
        request,
        maxBytes,
        "the transaction",
        body -> Json.read(request, body, TransactionJson.class, limits).read(),
        transaction -> (long) transaction.size() * Bodies.STEP_MEMORY,
        transaction -> transact(request, transaction, session, timeout));
  }

  /**
   * Runs the transaction. The caller's read permission is checked when the transaction is applied.
   */
  private CompletionStage<HttpResponse> transact(
      HttpRequest request, Transaction transaction, Request.Stamp session, Duration timeout) {
    Command command = new Command.Transact(transaction);
    RequestOptions.check(KvLimits.check(command));
    HttpResponse head = HttpResponse.create();
    SlicedResponse response = new SlicedResponse(request, head);
    return response.of(
        reader.transact(
            transaction,
            () ->
                gateway.submit(request.principal(), new Operation.Write(command), session, timeout),
            outcome -> {
              Writes.Written<Result.Transacted> written = Writes.transacted(outcome, transaction);
              written.describe(head, written.result().revision());
              return written.result();
            },
            (done, keys) -> new TransactionSlices(transaction, done, keys),
            response));
  }
}
