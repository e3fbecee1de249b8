package synod.checker;

import static synod.checker.history.Invocation.Condition.NONE;

import org.junit.jupiter.api.Test;
import synod.checker.LinearizabilityCheckerTest.Scenario;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/** Tests the checker on histories with a transaction that writes two keys. */
class TransactionHistoriesTest {
  private static final Bytes ONE = Bytes.utf8("one");
  private static final Bytes OTHER = Bytes.utf8("other");

  private final Scenario scenario = new Scenario();

  /**
   * @param outcome null if the client gets no response
   */
  private Scenario putBoth(long from, long to, Response outcome) {
    OperationHistory history = scenario.history();
    long first = history.invoke("t", "n1", new Invocation.Put(ONE, Bytes.utf8("a"), NONE), from);
    long second = history.invokeWith(first, new Invocation.Put(OTHER, Bytes.utf8("b"), NONE));
    if (outcome != null) {
      history.complete(first, outcome, to);
      history.complete(second, outcome, to);
    }
    return scenario;
  }

  private Scenario read(long from, long to, Bytes key, ObservedKey seen, long storeRevision) {
    return scenario.add(from, to, new Invocation.Get(key), new Response.Read(seen, storeRevision));
  }

  private static ObservedKey seen(String value, long revision) {
    return new ObservedKey(Bytes.utf8(value), revision);
  }

  @Test
  void itsChangesShareARevision() {
    putBoth(1, 2, new Response.Applied(1));
    read(3, 4, ONE, seen("a", 1), 1);
    read(3, 4, OTHER, seen("b", 1), 1).isLinearizable();
  }

  @Test
  void othersDoNot() {
    scenario.onKey("one").put(1, 10, "a", 1).onKey("other").put(1, 10, "b", 1);
    scenario.isViolation("two writes made revision 1");
  }

  @Test
  void aReadInItsMiddleIsAViolation() {
    putBoth(1, 10, new Response.Applied(1));
    read(2, 3, ONE, seen("a", 1), 1);
    read(2, 3, OTHER, ObservedKey.ABSENT, 1).isViolation("missed what happened at revision 1");
  }

  @Test
  void withAnUnknownOutcomeOneVisibleWriteImpliesTheOther() {
    putBoth(1, OperationHistory.NEVER, null);
    read(2, 3, ONE, seen("a", 1), 1);
    read(4, 5, OTHER, ObservedKey.ABSENT, 1).isViolation("put \"b\"");
  }

  @Test
  void withAnUnknownOutcomeItMayHaveNoEffect() {
    putBoth(1, OperationHistory.NEVER, null);
    read(2, 3, ONE, ObservedKey.ABSENT, 0);
    read(4, 5, OTHER, ObservedKey.ABSENT, 0).isLinearizable();
  }
}
