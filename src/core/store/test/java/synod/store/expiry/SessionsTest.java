package synod.store.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;
import static synod.store.InMemoryReplica.keyValue;
import static synod.store.InMemoryReplica.opening;
import static synod.store.InMemoryReplica.put;
import static synod.store.InMemoryReplica.sent;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.InMemoryReplica;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.LogClock;
import synod.store.log.SessionCommand;

class SessionsTest {
  private static final Result EXPIRED = new Result.SessionExpired();
  private static final Result ACKNOWLEDGED = new Result.AlreadyAcknowledged();
  private static final Result OUTSIDE = new Result.OutsideWindow();
  private static final Result DONE = new Result.Done();
  private static final long TTL = 60_000;

  private final InMemoryReplica replica = new InMemoryReplica();

  @Test
  void aSessionIsNamedAfterThePlaceThatOpenedIt() {
    replica.apply(new byte[0]);
    List<byte[]> batches =
        List.of(
            BatchCodec.encode(1, "n1", List.of(opening(TTL), opening(TTL))),
            BatchCodec.encode(1, "n2", List.of(opening(TTL))));

    assertThat(replica.apply(EntryCodec.encode(replica.time, batches)))
        .containsExactly(
            new Result.SessionOpened(new SessionId(2, 0), TTL),
            new Result.SessionOpened(new SessionId(2, 1), TTL),
            new Result.SessionOpened(new SessionId(2, 2), TTL));
  }

  @Test
  void aTtlOutOfBoundsIsBroughtToTheNearestBound() {
    SessionId first = new SessionId(1, 0);
    SessionId second = new SessionId(1, 1);
    assertThat(replica.apply(opening(Long.MIN_VALUE), opening(Long.MAX_VALUE)))
        .containsExactly(
            new Result.SessionOpened(first, KvLimits.MIN_TTL_MILLIS),
            new Result.SessionOpened(second, KvLimits.MAX_TTL_MILLIS));
  }

  @Test
  void aRetryGetsTheFirstResultAndIsNotApplied() {
    SessionId id = replica.open(TTL);
    Command first = new Command.Put(bytes("a"), bytes("1"), Command.Condition.ABSENT, false);
    Result result = replica.applyOne(sent(id, 1, 0, first));
    replica.applyOne(sent(id, 2, 0, put("a", "2")));

    assertThat(replica.applyOne(sent(id, 1, 0, first))).isEqualTo(result);
    assertThat(replica.get("a")).isEqualTo(keyValue("a", "2", 2, 3, 2));
  }

  @Test
  void aRetryInTheSameEntryIsAnsweredToo() {
    SessionId id = replica.open(TTL);
    assertThat(replica.apply(sent(id, 1, 0, put("a", "1")), sent(id, 1, 0, put("a", "1"))))
        .containsExactly(new Result.Applied(2, 1, null), new Result.Applied(2, 1, null));
    assertThat(replica.get("a").version()).isEqualTo(1);
  }

  @Test
  void everyKindOfResultIsRepeated() {
    SessionId id = replica.open(TTL);
    Command deleteNothing = InMemoryReplica.delete("none");
    Command failing =
        new Command.Put(bytes("a"), bytes("x"), new Command.Condition.ModRevision(9), false);
    Command withPrevious = new Command.Put(bytes("a"), bytes("2"), Command.Condition.NONE, true);
    SessionCommand[] commands = {
      sent(id, 1, 0, put("a", "1")),
      sent(id, 2, 0, deleteNothing),
      sent(id, 3, 0, failing),
      sent(id, 4, 0, withPrevious),
      sent(id, 5, 0, new Command.KeepAlive())
    };
    List<Result> results = replica.apply(commands);
    replica.restart();

    assertThat(results)
        .containsExactly(
            new Result.Applied(2, 1, null),
            new Result.NotFound(),
            new Result.ConditionFailed(2),
            new Result.Applied(3, 2, keyValue("a", "1", 2, 2, 1)),
            DONE);
    assertThat(replica.apply(commands)).isEqualTo(results);
  }

  @Test
  void commandsMayComeOutOfOrder() {
    SessionId id = replica.open(TTL);
    List<Long> sequences = new ArrayList<>();
    for (long sequence = 1; sequence <= KvLimits.SESSION_WINDOW; sequence++) {
      sequences.add(sequence);
    }
    Collections.reverse(sequences);
    for (long sequence : sequences) {
      Result result = replica.applyOne(sent(id, sequence, 0, put("k" + sequence, "1")));
      assertThat(result).isInstanceOf(Result.Applied.class);
    }
    for (long sequence : sequences) {
      long revision = KvLimits.SESSION_WINDOW + 2 - sequence;
      assertThat(replica.machine.lookup(id, sequence))
          .contains(new Result.Applied(revision, 1, null));
    }
  }

  @Test
  void anAcknowledgedResultIsForgottenAndItsCommandNotAppliedAgain() {
    SessionId id = replica.open(TTL);
    replica.apply(
        sent(id, 1, 0, put("a", "1")),
        sent(id, 2, 0, put("a", "2")),
        sent(id, 3, 0, put("a", "3")));
    long records = sessionRecords();
    replica.applyOne(sent(id, 4, 2, put("a", "4")));

    assertThat(replica.applyOne(sent(id, 1, 0, put("a", "1")))).isEqualTo(ACKNOWLEDGED);
    assertThat(replica.applyOne(sent(id, 2, 0, put("a", "2")))).isEqualTo(ACKNOWLEDGED);
    assertThat(replica.applyOne(sent(id, 3, 0, put("a", "3"))))
        .isEqualTo(new Result.Applied(4, 3, null));
    assertThat(replica.get("a").version()).isEqualTo(4);
    assertThat(sessionRecords()).isEqualTo(records + 1);
  }

  @Test
  void aCommandThatNeverCameIsRefusedOnceItIsAcknowledged() {
    SessionId id = replica.open(TTL);
    replica.applyOne(sent(id, 5, 4, put("a", "5")));
    assertThat(replica.applyOne(sent(id, 3, 0, put("a", "3")))).isEqualTo(ACKNOWLEDGED);
    assertThat(replica.get("a").version()).isEqualTo(1);
  }

  @Test
  void theAcknowledgedSequenceNeverGoesBack() {
    SessionId id = replica.open(TTL);
    replica.applyOne(sent(id, 5, 4, put("a", "5")));
    replica.applyOne(sent(id, 6, 0, put("a", "6")));
    assertThat(replica.machine.lookup(id, 4)).contains(ACKNOWLEDGED);
    replica.restart();
    assertThat(replica.machine.lookup(id, 4)).contains(ACKNOWLEDGED);
  }

  @Test
  void theWindowIsJudgedByTheCommandAlone() {
    SessionId id = replica.open(TTL);
    int window = KvLimits.SESSION_WINDOW;
    assertThat(replica.applyOne(sent(id, window, 0, put("a", "1"))))
        .isInstanceOf(Result.Applied.class);
    SessionCommand outside = sent(id, window + 1, 0, put("a", "2"));
    assertThat(replica.applyOne(outside)).isEqualTo(OUTSIDE);
    replica.applyOne(sent(id, window + 2, window, put("a", "3")));
    // If the check depended on the session's state, the retry would now be inside the window.
    assertThat(replica.applyOne(outside)).isEqualTo(OUTSIDE);
    assertThat(replica.get("a").version()).isEqualTo(2);
  }

  @Test
  void numbersThatMakeNoSenseAreRefused() {
    SessionId id = replica.open(TTL);
    long[][] wrong = {{0, 0}, {-1, -2}, {1, 1}, {1, 2}, {5, -1}, {1, Long.MIN_VALUE}};
    for (long[] numbers : wrong) {
      assertThat(replica.applyOne(sent(id, numbers[0], numbers[1], put("a", "1"))))
          .isEqualTo(OUTSIDE);
    }
    assertThat(replica.keys()).isEmpty();
  }

  @Test
  void theHighestSequencesWorkLikeAnyOther() {
    SessionId id = replica.open(TTL);
    long max = Long.MAX_VALUE;
    replica.applyOne(sent(id, max - 2, max - 3, put("a", "1")));
    replica.applyOne(sent(id, max - 1, max - 3, put("a", "2")));
    replica.applyOne(sent(id, max, max - 2, put("a", "3")));

    assertThat(replica.machine.lookup(id, max - 2)).contains(ACKNOWLEDGED);
    assertThat(replica.machine.lookup(id, max - 1)).contains(new Result.Applied(3, 2, null));
    assertThat(replica.machine.lookup(id, max)).contains(new Result.Applied(4, 3, null));
    replica.restart();
    assertThat(replica.applyOne(sent(id, max, max - 1, put("a", "3"))))
        .isEqualTo(new Result.Applied(4, 3, null));
    assertThat(sessionRecords()).isEqualTo(2);
  }

  @Test
  void anUnknownSessionAppliesNothing() {
    SessionId unknown = new SessionId(1, 7);
    replica.open(TTL);
    assertThat(replica.applyOne(sent(unknown, 1, 0, put("a", "1")))).isEqualTo(EXPIRED);
    assertThat(replica.keys()).isEmpty();
  }

  @Test
  void aSessionExpiresWhenItWasNotUsedForLongerThanItsTtl() {
    SessionId id = replica.open(5_000);
    replica.time += 5_000;
    assertThat(replica.applyOne(sent(id, 1, 0, put("a", "1"))))
        .isEqualTo(new Result.Applied(2, 1, null));
    replica.time += 5_001;
    assertThat(replica.applyOne(sent(id, 2, 0, put("a", "2")))).isEqualTo(EXPIRED);
    assertThat(replica.get("a")).isEqualTo(keyValue("a", "1", 2, 2, 1));
  }

  @Test
  void theTtlCountsFromTheLatestUseToTheMillisecond() {
    SessionId id = replica.open(5_000);
    replica.time += 1;
    replica.applyOne(sent(id, 1, 0, new Command.KeepAlive()));
    replica.time += 5_000;
    replica.apply();
    assertThat(replica.machine.lookup(id, 2)).isEmpty();
    replica.time += 1;
    replica.apply();
    assertThat(replica.machine.lookup(id, 2)).contains(EXPIRED);
  }

  @Test
  void aRetryInAnExpiredSessionIsNotApplied() {
    SessionId id = replica.open(5_000);
    replica.applyOne(sent(id, 1, 0, put("a", "1")));
    InMemoryReplica.Client other = replica.client();
    other.put("a", "2");
    replica.time += 6_000;
    other.put("b", "1");

    assertThat(replica.machine.lookup(id, 1)).contains(EXPIRED);
    assertThat(replica.applyOne(sent(id, 1, 0, put("a", "1")))).isEqualTo(EXPIRED);
    replica.restart();
    assertThat(replica.applyOne(sent(id, 1, 0, put("a", "1")))).isEqualTo(EXPIRED);
    assertThat(replica.get("a").value()).isEqualTo(bytes("2"));
  }

  @Test
  void anExpiredSessionLeavesNothingBehind() {
    SessionId id = replica.open(5_000);
    replica.apply(sent(id, 1, 0, put("a", "1")), sent(id, 2, 0, put("a", "2")));
    replica.time += 6_000;
    replica.apply();
    assertThat(sessionRecords()).isZero();
  }

  @Test
  void everyUseKeepsASessionOpen() {
    List<SessionId> ids = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ids.add(replica.open(5_000));
    }
    replica.apply(sent(ids.get(1), 1, 0, put("a", "1")), sent(ids.get(2), 2, 1, put("a", "2")));
    replica.time += 4_000;
    replica.apply(
        sent(ids.get(0), 1, 0, new Command.KeepAlive()),
        sent(ids.get(1), 1, 0, put("a", "1")),
        sent(ids.get(2), 1, 0, put("a", "2")));
    replica.time += 4_000;
    replica.apply();

    Optional<Result> expired = Optional.of(EXPIRED);
    assertThat(ids.stream().map(id -> replica.machine.lookup(id, 9)))
        .containsExactly(Optional.empty(), Optional.empty(), Optional.empty(), expired);
  }

  @Test
  void theLogsTimeFollowsTheLeadersClockInBoundedStepsAndNeverBack() {
    SessionId id = replica.open(3 * LogClock.MAX_STEP_MILLIS - 1);
    replica.time += 1_000_000_000;
    replica.apply();
    replica.apply();
    assertThat(replica.machine.lookup(id, 1)).isEmpty();
    replica.time = 0;
    replica.apply();
    assertThat(replica.machine.lookup(id, 1)).isEmpty();
    replica.time += 1_000_000_000;
    replica.apply();
    assertThat(replica.machine.lookup(id, 1)).contains(EXPIRED);
  }

  @Test
  void theFirstEntryMaySetAnyTimeEvenTheEarliest() {
    replica.time = 0;
    SessionId id = replica.open(LogClock.MAX_STEP_MILLIS);
    replica.time = 1_000_000_000;
    replica.apply();
    // The jump in log time is capped even though the first timestamp was 0.
    assertThat(replica.machine.lookup(id, 1)).isEmpty();
  }

  @Test
  void aNoOpDoesNotMoveTheLogsTime() {
    SessionId id = replica.open(5_000);
    for (int i = 0; i < 100; i++) {
      replica.apply(new byte[0]);
    }
    assertThat(replica.machine.lookup(id, 1)).isEmpty();
  }

  @Test
  void aClosedSessionIsGoneWithItsResults() {
    SessionId id = replica.open(TTL);
    replica.applyOne(sent(id, 1, 0, put("a", "1")));
    SessionCommand close = sent(id, 2, 0, new Command.CloseSession());

    assertThat(replica.applyOne(close)).isEqualTo(DONE);
    assertThat(replica.applyOne(close)).isEqualTo(EXPIRED);
    assertThat(replica.applyOne(sent(id, 1, 0, put("a", "1")))).isEqualTo(EXPIRED);
    assertThat(sessionRecords()).isZero();
  }

  @Test
  void aSessionMayOpenAndCloseInOneCommit() {
    SessionId id = new SessionId(1, 0);
    List<Result> results =
        replica.apply(
            opening(TTL),
            sent(id, 1, 0, put("a", "1")),
            sent(id, 2, 0, new Command.CloseSession()),
            sent(id, 3, 0, put("a", "2")));
    assertThat(results.subList(1, 4))
        .containsExactly(new Result.Applied(2, 1, null), DONE, EXPIRED);
    assertThat(sessionRecords()).isZero();
  }

  @Test
  void noMoreSessionsAreOpenedThanTheLimitUntilOneIsGone() {
    SessionCommand[] openings = new SessionCommand[Sessions.MAX_OPEN];
    Arrays.fill(openings, opening(TTL));
    assertThat(replica.apply(openings)).allMatch(Result.SessionOpened.class::isInstance);

    assertThat(replica.applyOne(opening(TTL))).isEqualTo(new Result.TooManySessions());
    replica.applyOne(sent(new SessionId(1, 17), 1, 0, new Command.CloseSession()));
    assertThat(replica.applyOne(opening(TTL))).isInstanceOf(Result.SessionOpened.class);
    assertThat(replica.applyOne(opening(TTL))).isEqualTo(new Result.TooManySessions());
    replica.restart();
    assertThat(replica.applyOne(opening(TTL))).isEqualTo(new Result.TooManySessions());
  }

  @Test
  void noClientTakesTheSessionsThatOthersNeed() {
    int opened = 0;
    for (int client = 0; client < 6; client++) {
      SessionCommand[] openings = new SessionCommand[Sessions.MAX_OF_CLIENT + 1];
      Arrays.fill(openings, openingOf("10.0.0." + client));
      List<Result> results = replica.apply(openings);
      assertThat(results.get(Sessions.MAX_OF_CLIENT)).isEqualTo(new Result.TooManySessions());
      opened += (int) results.stream().filter(Result.SessionOpened.class::isInstance).count();
    }
    assertThat(opened).isEqualTo(Sessions.MAX_OPEN - Sessions.RESERVED);
    replica.restart();

    assertThat(replica.applyOne(openingOf("10.0.0.9"))).isEqualTo(new Result.TooManySessions());
    SessionId ofGateway = replica.open(TTL);
    assertThat(replica.applyOne(sent(ofGateway, 1, 0, put("a", "1"))))
        .isEqualTo(new Result.Applied(2, 1, null));
  }

  @Test
  void theListCountsTheResultsThatASessionKeeps() {
    SessionId session = replica.open(TTL);
    for (int sequence = 1; sequence <= 70; sequence++) {
      replica.applyOne(sent(session, sequence, sequence < 70 ? 0 : 3, put("a", "1")));
    }
    assertThat(list("", null, 1).sessions().get(0).results()).isEqualTo(67);
    replica.restart();
    assertThat(list("", null, 1).sessions().get(0).results()).isEqualTo(67);
  }

  @Test
  void theHolderOfASessionIsStored() {
    SessionId first = replica.open(TTL);
    SessionId ofGateway = replica.open(TTL);
    replica.time += 3_000;
    SessionId ofClient = ((Result.SessionOpened) replica.applyOne(openingOf("10.0.0.1"))).session();
    replica.restart();

    Query.OpenSession firsts = new Query.OpenSession(first, "", "n1", TTL, 3_000, 0);
    Query.OpenSession gateways = new Query.OpenSession(ofGateway, "", "n1", TTL, 3_000, 0);
    Query.OpenSession clients = new Query.OpenSession(ofClient, "10.0.0.1", "n1", TTL, 0, 0);
    assertThat(list("", null, 2))
        .isEqualTo(new Query.SessionsAnswer(List.of(firsts, gateways), true, 1));
    assertThat(list("", ofGateway, 2))
        .isEqualTo(new Query.SessionsAnswer(List.of(clients), false, 1));
    assertThat(list("10.0.0.1", null, 10).sessions()).containsExactly(clients);
    assertThat(list("10.0.0.2", null, 10).sessions()).isEmpty();
  }

  @Test
  void sessionsThatEndTogetherEndAtOnceAndAreDeletedLittleByLittle() {
    InMemoryReplica restarting = replica;
    InMemoryReplica steady = new InMemoryReplica(replica.store.copy());
    int results = 3 * ObsoleteResults.RECORDS;
    for (InMemoryReplica each : List.of(restarting, steady)) {
      SessionId expiring = each.open(5_000);
      SessionId closing = each.open(TTL);
      SessionId acknowledging = each.open(TTL);
      for (SessionId id : List.of(expiring, closing, acknowledging)) {
        SessionCommand[] writes = new SessionCommand[results];
        // Use descending sequence numbers, so that each result is stored in a separate record.
        Arrays.setAll(writes, i -> sent(id, results - i, 0, put("a", "1")));
        each.apply(writes);
      }
      long before = sessionRecords(each);
      each.time += 6_000;
      each.apply(
          sent(closing, results + 1, 0, new Command.CloseSession()),
          sent(acknowledging, results + 1, results, new Command.KeepAlive()));

      assertThat(each.machine.lookup(expiring, 1)).contains(EXPIRED);
      assertThat(each.machine.lookup(closing, 1)).contains(EXPIRED);
      assertThat(each.machine.lookup(acknowledging, 1)).contains(ACKNOWLEDGED);
      assertThat(before - sessionRecords(each)).isBetween(200L, ObsoleteResults.RECORDS + 10L);
    }
    int entries = 0;
    while (sessionRecords(steady) > 2) {
      restarting.restart();
      restarting.apply();
      steady.apply();
      assertThat(restarting.machine.digest()).isEqualTo(steady.machine.digest());
      assertThat(++entries).isLessThan(12);
    }
    assertThat(entries).isGreaterThan(7);
    assertThat(restarting.isIntact(1_000)).isTrue();
  }

  @Test
  void resultsAreCountedApartFromTheDataUntilTheyAreDeleted() {
    SessionId id = replica.open(TTL);
    long data = replica.machine.dataBytes();
    int results = 2 * ObsoleteResults.RECORDS;
    for (long sequence = 1; sequence <= results; sequence++) {
      replica.applyOne(sent(id, sequence, 0, new Command.KeepAlive()));
    }
    long bytes = results * (StoreKeys.result(id, 1).length + 3L);
    assertThat(replica.machine.resultBytes()).isEqualTo(bytes);
    assertThat(replica.machine.dataBytes()).isEqualTo(data);

    replica.applyOne(sent(id, results + 1, results, new Command.CloseSession()));
    replica.restart();
    assertThat(replica.machine.resultBytes()).isEqualTo(bytes / 2);
    assertThat(replica.machine.hasObsoleteResults()).isTrue();

    replica.open(TTL);
    assertThat(replica.machine.resultBytes()).isZero();
    assertThat(replica.machine.hasObsoleteResults()).isFalse();
  }

  @Test
  void theResultsOfAnEntryAreStoredTogetherAndForgottenTogether() {
    SessionId id = replica.open(TTL);
    replica.apply(puts(id, 1, 4, 0));

    replica.apply(puts(id, 5, 40, 0));
    replica.apply(puts(id, 41, 41, 0));
    assertThat(sessionRecords()).isEqualTo(1 + 3);

    for (int acknowledged : new int[] {0, 2, 20, 40, 41}) {
      replica.apply(sent(id, 42 + acknowledged, acknowledged, new Command.KeepAlive()));
      for (int opening = 0; opening < 2; opening++) {
        for (int i = 1; i <= 41; i++) {
          assertThat(replica.machine.lookup(id, i))
              .contains(i <= acknowledged ? ACKNOWLEDGED : new Result.Applied(i + 1, i, null));
        }
        assertThat(replica.apply(puts(id, 41, 41, acknowledged == 41 ? 40 : acknowledged)))
            .containsExactly(acknowledged == 41 ? ACKNOWLEDGED : new Result.Applied(42, 41, null));
        replica.restart();
      }
    }
    assertThat(sessionRecords()).as("those of the last commands are left").isEqualTo(1 + 5);
    assertThat(replica.isIntact(100)).isTrue();
  }

  @Test
  void aRetryInTheSameEntryGetsTheResultThatIsNotStoredYet() {
    SessionId id = replica.open(TTL);
    SessionCommand[] writes = puts(id, 1, 3, 0);
    SessionCommand next = sent(id, 5, 2, put("a", "1"));
    assertThat(replica.apply(writes[0], writes[1], writes[2], writes[1], next, writes[0], next))
        .containsExactly(
            new Result.Applied(2, 1, null),
            new Result.Applied(3, 2, null),
            new Result.Applied(4, 3, null),
            new Result.Applied(3, 2, null),
            new Result.Applied(5, 4, null),
            ACKNOWLEDGED,
            new Result.Applied(5, 4, null));
  }

  /** Stored results must stay small, because a retry reads the whole result record. */
  @Test
  void previousValuesAreNotStoredWithResults() {
    SessionId id = replica.open(TTL);
    long before = sessionRecords();
    Command.Condition any = Command.Condition.NONE;
    byte[] value = new byte[Sessions.RECORD_BYTES / 3];
    SessionCommand[] writes = new SessionCommand[21];
    Arrays.setAll(
        writes, i -> sent(id, i + 1, 0, new Command.Put(new byte[] {1}, value, any, true)));
    List<Result> results = replica.apply(writes);

    assertThat(sessionRecords() - before).isEqualTo(1);
    replica.restart();
    assertThat(replica.apply(writes)).isEqualTo(results);
  }

  @Test
  void listsInResultsCountForTheSizeOfRecords() {
    SessionId id = replica.open(TTL);
    long before = sessionRecords();
    Transaction.Step delete = new Transaction.Delete(KeyRange.of(new byte[] {1}), false);
    List<Transaction.Step> steps = Collections.nCopies(RequestLimits.DEFAULT_OPERATIONS, delete);
    Command transact = new Command.Transact(new Transaction(List.of(), steps, List.of()));
    SessionCommand[] commands = new SessionCommand[100];
    Arrays.setAll(commands, i -> sent(id, i + 1, 0, transact));
    replica.apply(commands);

    int listed = commands.length * steps.size() * Integer.BYTES;
    assertThat(sessionRecords() - before).isEqualTo(listed / Sessions.RECORD_BYTES + 1);
  }

  /** Returns puts of the same key, with sequence numbers from {@code first} to {@code last}. */
  private static SessionCommand[] puts(SessionId id, int first, int last, long acknowledged) {
    SessionCommand[] puts = new SessionCommand[last - first + 1];
    Arrays.setAll(puts, i -> sent(id, first + i, acknowledged, put("a", "1")));
    return puts;
  }

  private static SessionCommand openingOf(String client) {
    return new SessionCommand(0, null, 0, 0, new Command.OpenSession(TTL, client));
  }

  private Query.SessionsAnswer list(String client, SessionId after, int limit) {
    return (Query.SessionsAnswer)
        replica.machine.read(new Query.ListSessions(client, after, limit));
  }

  @Test
  void lookupReturnsACommandsResultIfItIsKnown() {
    SessionId id = replica.open(5_000);
    replica.apply(sent(id, 2, 1, put("a", "1")));

    assertThat(replica.machine.lookup(id, 1)).contains(ACKNOWLEDGED);
    assertThat(replica.machine.lookup(id, 2)).contains(new Result.Applied(2, 1, null));
    assertThat(replica.machine.lookup(id, 3)).isEmpty();
    assertThat(replica.machine.lookup(id, 2 + KvLimits.SESSION_WINDOW)).isEmpty();
    assertThat(replica.machine.lookup(new SessionId(1, 1), 1)).contains(EXPIRED);
    // The session might still be opened by an entry that this replica has not applied yet.
    assertThat(replica.machine.lookup(new SessionId(3, 0), 1)).isEmpty();
  }

  private long sessionRecords() {
    return sessionRecords(replica);
  }

  private static long sessionRecords(InMemoryReplica replica) {
    long records = 0;
    try (OrderedStore.Cursor cursor =
        replica.store.scan(StoreKeys.start(StoreKeys.SESSIONS), StoreKeys.end(StoreKeys.RESULTS))) {
      while (cursor.next()) {
        records++;
      }
    }
    return records;
  }
}
