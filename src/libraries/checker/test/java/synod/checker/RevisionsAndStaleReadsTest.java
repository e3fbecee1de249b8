package synod.checker;

import static synod.checker.history.Invocation.Condition.NONE;

import org.junit.jupiter.api.Test;
import synod.checker.LinearizabilityCheckerTest.Scenario;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.Response;

/** Tests the rules for revisions across keys and for stale reads. */
class RevisionsAndStaleReadsTest {
  private final Scenario scenario = new Scenario();

  @Test
  void revisionsOfWritesOnDifferentKeysDiffer() {
    scenario
        .put(1, 9, "a", 1)
        .onKey("other")
        .put(1, 9, "b", 1)
        .isViolation("two writes made revision 1", "key \"other\"");
  }

  @Test
  void aRevisionBelongsToOneKey() {
    scenario
        .openPut(1, "a", NONE)
        .get(2, 3, "a", 1)
        .onKey("other")
        .openPut(1, "b", NONE)
        .get(2, 3, "b", 1)
        .isViolation("two keys changed at revision 1");
  }

  @Test
  void aWriteThatBeginsAfterAnotherHasEndedMakesALaterRevision() {
    scenario
        .put(1, 2, "a", 5)
        .onKey("other")
        .put(3, 4, "b", 4)
        .isViolation("revision 5 was known before it began");
  }

  @Test
  void concurrentWritesMayMakeTheirRevisionsInEitherOrder() {
    scenario.put(1, 9, "a", 5).onKey("other").put(2, 8, "b", 4).isLinearizable();
  }

  @Test
  void aWriteThatBeginsAfterARevisionWasSeenMakesALaterOne() {
    scenario
        .openPut(1, "a", NONE)
        .get(2, 3, "a", 5)
        .onKey("other")
        .put(4, 5, "b", 4)
        .isViolation("revision 5 was known before it began");
  }

  @Test
  void aLinearizableReadSeesAStoreThatHasReachedWhatWasKnown() {
    scenario
        .put(1, 2, "a", 5)
        .onKey("other")
        .add(
            3, 4, new Invocation.Get(Bytes.utf8("other")), new Response.Read(ObservedKey.ABSENT, 4))
        .isViolation("a read saw a store older than revision 5");
  }

  @Test
  void aStaleReadMaySeeAnEarlierState() {
    history().add(20, 21, staleGet(0), read("a", 1)).isLinearizable();
    history().add(20, 21, staleGet(0), read("b", 3)).isLinearizable();
    history().add(20, 21, staleGet(0), new Response.Read(ObservedKey.ABSENT)).isLinearizable();
  }

  @Test
  void aStaleReadMayNotSeeWhatWasNeverWritten() {
    history().add(20, 21, staleGet(0), read("x", 2)).isViolation("never written");
  }

  @Test
  void aStaleReadMayNotSeeAValueAtAnotherRevision() {
    history()
        .add(20, 21, staleGet(0), read("a", 3))
        .isViolation("two different changes at revision 3");
  }

  @Test
  void aStaleReadMayNotSeeTheFuture() {
    Scenario early = new Scenario();
    early.add(1, 2, staleGet(0), read("a", 1)).put(3, 4, "a", 1).isViolation("never written");
  }

  @Test
  void aStaleReadMaySeeAWriteOfUnknownOutcome() {
    history().openPut(7, "x", NONE).add(20, 21, staleGet(0), read("x", 9)).isLinearizable();
  }

  @Test
  void aReadWithMinRevisionMayNotSeeAnOlderState() {
    history()
        .add(20, 21, staleGet(3), read("a", 1))
        .isViolation("missed what happened at revision 3");
    history()
        .add(20, 21, staleGet(3), new Response.Read(ObservedKey.ABSENT))
        .isViolation("missed what happened at revision 3");
  }

  @Test
  void aReadWithMinRevisionMaySeeANewerState() {
    history().add(20, 21, staleGet(1), read("b", 3)).isLinearizable();
    history().add(20, 21, staleGet(2), read("a", 1)).isLinearizable();
  }

  @Test
  void aReadWithMinRevisionMaySeeALaterDeletion() {
    history()
        .add(10, 11, scenario.deleting(NONE), new Response.Applied(5))
        .add(20, 21, staleGet(3), new Response.Read(ObservedKey.ABSENT))
        .isLinearizable();
    history()
        .add(10, 11, scenario.deleting(NONE), new Response.Unknown("timed out"))
        .add(20, 21, staleGet(3), new Response.Read(ObservedKey.ABSENT))
        .isLinearizable();
  }

  @Test
  void aReadThatReportsTheStoresRevisionSeesTheKeyAsItWasThen() {
    history().add(20, 21, staleGet(0), read("a", 1, 2)).isLinearizable();
    history()
        .add(20, 21, staleGet(0), read("a", 1, 3))
        .isViolation("missed what happened at revision 3");
    history().add(20, 21, staleGet(0), read("b", 3, 2)).isViolation("that is impossible");
    history().add(20, 21, staleGet(3), read("a", 1, 2)).isViolation("that is impossible");
  }

  @Test
  void aReportedRevisionLeavesNoRoomForALaterDeletion() {
    history()
        .add(10, 11, scenario.deleting(NONE), new Response.Applied(5))
        .add(20, 21, staleGet(0), new Response.Read(ObservedKey.ABSENT, 4))
        .isViolation("missed what happened at revision 3");
  }

  /** Returns a history in which the key is written at revisions 1 and 3. */
  private static Scenario history() {
    return new Scenario().put(1, 2, "a", 1).put(3, 4, "b", 3);
  }

  private static Invocation staleGet(long minRevision) {
    return new Invocation.StaleGet(Scenario.KEY, minRevision);
  }

  private static Response read(String value, long revision) {
    return new Response.Read(new ObservedKey(Bytes.utf8(value), revision));
  }

  private static Response read(String value, long revision, long storeRevision) {
    return new Response.Read(new ObservedKey(Bytes.utf8(value), revision), storeRevision);
  }
}
