package synod.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.model.Command.Condition;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Transaction;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Step;
import synod.model.Transaction.Target;

/** A put that attaches its key to a lease. Only a transaction can do that. */
record LeasedPut(byte[] key, byte[] value, WriteOptions options) {
  private static final byte[] NO_VALUE = {};

  /** Runs the transaction and converts its result to that of a plain put. */
  Pending<WriteResult> submit(SynodClient client) {
    Step put = new Transaction.Put(key, value, options.lease(), options.previous());
    Step look = new Transaction.Read(Range.of(KeyRange.of(key)).keysOnly().selection(), 0);
    return SynodClient.pending(
        client
            .transact(
                new Transaction(conditions(), List.of(put, look), List.of(look)), options.timeout())
            .thenApply(LeasedPut::result));
  }

  private List<Comparison> conditions() {
    List<Comparison> conditions = new ArrayList<>();
    if (options.condition() instanceof Condition.ModRevision expected) {
      conditions.add(modRevision(Relation.EQUAL, expected.revision()));
    } else if (options.condition() instanceof Condition.Absent) {
      conditions.add(modRevision(Relation.EQUAL, 0));
    } else if (options.condition() instanceof Condition.Present) {
      conditions.add(modRevision(Relation.NOT_EQUAL, 0));
    }
    return conditions;
  }

  private Comparison modRevision(Relation relation, long revision) {
    return new Comparison(KeyRange.of(key), Target.MOD_REVISION, relation, revision, NO_VALUE);
  }

  private static WriteResult result(TxnResult done) {
    List<TxnResult.StepResult> steps = done.steps();
    Optional<KeyValue> now = steps.get(steps.size() - 1).entry();
    return done.succeeded()
        ? new WriteResult.Applied(
            done.revision(),
            now.map(KeyValue::version).orElse(0L),
            steps.get(0).entry(),
            done.slot())
        : new WriteResult.ConditionFailed(now.map(KeyValue::modRevision).orElse(0L), done.slot());
  }
}
