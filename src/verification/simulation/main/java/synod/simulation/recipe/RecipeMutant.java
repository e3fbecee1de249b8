package synod.simulation.recipe;

import java.util.List;
import synod.model.KeyChange;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * A deliberate bug, injected between the recipes and the store, that {@link RecipeRules} must
 * detect.
 */
public enum RecipeMutant {
  NONE,
  /** A lease holder measures the remaining TTL with a clock that stops during process pauses. */
  PAUSES_NOT_COUNTED,
  /** Watches miss deletions. */
  DELETIONS_MISSED,
  /** A compare-and-set is executed without its condition. */
  CONDITION_DROPPED,
  /** A waiter for a permit overlooks the oldest of the requests that it must wait for. */
  PREDECESSOR_MISSED,
  /** A waiter that gives up does not withdraw its request. */
  REQUEST_ABANDONED,
  /** A candidate leaves the election when it loses its leadership. */
  CANDIDATE_LEAVES;

  public Operation sent(Operation operation) {
    if (this == PREDECESSOR_MISSED
        && operation instanceof Operation.LinearizableRead read
        && read.query() instanceof Query.Range range
        && range.selection().limit() > 1) {
      Selection all = range.selection();
      Selection fewer =
          new Selection(
              all.range(),
              all.limit() - 1,
              all.sortTarget(),
              all.descending(),
              all.modified(),
              all.created(),
              all.content());
      return new Operation.LinearizableRead(new Query.Range(fewer, range.revision()));
    }
    if (this == CONDITION_DROPPED
        && operation instanceof Operation.Write write
        && write.command() instanceof Command.Put put) {
      return new Operation.Write(
          new Command.Put(put.key(), put.value(), Command.Condition.NONE, false, put.lease()));
    }
    return operation;
  }

  public Outcome received(Outcome outcome) {
    if (this == DELETIONS_MISSED
        && outcome instanceof Outcome.Answered answered
        && answered.answer() instanceof Query.ChangesAnswer page) {
      List<KeyChange> puts = page.changes().stream().filter(change -> !change.isDelete()).toList();
      return new Outcome.Answered(
          new Query.ChangesAnswer(
              puts, page.next(), page.position(), page.compacted(), page.revision()),
          answered.appliedSlot());
    }
    return outcome;
  }
}
