package synod.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;

/** Checks that the client never builds a batch that a node would reject as too large. */
class OutboxTest {
  static Stream<Operation> operationsWithLittlePayload() {
    Transaction empty = new Transaction(List.of(), List.of(), List.of());
    List<Transaction.Step> steps =
        Collections.nCopies(128, new Transaction.NestedTransaction(empty));
    return Stream.of(
        new Operation.LinearizableRead(new Query.ListLeases(0, 1)),
        new Operation.StaleRead(
            new Query.ListChanges(new byte[RequestLimits.KEY_ALLOWANCE], 1, 1), 0),
        new Operation.Write(new Command.RenewLeases(Collections.nCopies(1_000, 1L))),
        new Operation.Write(new Command.Transact(new Transaction(List.of(), steps, steps))));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("operationsWithLittlePayload")
  void aFullBatchIsWithinTheLimitsOfNodes(Operation operation) {
    Outbox outbox = new Outbox(1);
    for (int i = 0; i < 2 * ClientCodec.MAX_REQUESTS; i++) {
      outbox.add(new Call(operation, Long.MAX_VALUE, outcome -> {}));
    }
    outbox.enter(new ClientSession(new SessionId(1, 0), 0));

    List<Request> batch =
        (Call.isRenewal(operation) ? outbox.takeRenewals() : outbox.take(Integer.MAX_VALUE))
            .stream().map(call -> call.request(1, 1)).toList();

    byte[] encoded = ClientCodec.encodeRequests(batch);
    assertThat(encoded.length).isLessThanOrEqualTo(Outbox.BATCH_BYTES);
    assertThat(ClientCodec.decodeRequests(encoded, RequestLimits.DEFAULT))
        .hasSameSizeAs(batch)
        .isNotEmpty();
  }
}
