package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.opening;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.TransactionAnalysis;
import synod.store.Script.Part;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.AppliedCommand;
import synod.store.log.SessionCommand;

/**
 * Property-based tests that run the state machine on random logs and compare it with a simple
 * model.
 */
@PropertyDefaults(tries = 400, edgeCases = EdgeCasesMode.NONE)
@Tag("slow")
class KvStateMachinePropertiesTest {
  private static final long DAY = KvLimits.MAX_TTL_MILLIS;

  @Property
  @StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
  void theStateMachineDoesWhatTheModelSays(@ForAll("logs") List<Part> parts) {
    Script script = new Script(parts);
    InMemoryReplica replica = new InMemoryReplica();
    for (int i = 0; i < script.entries.size(); i++) {
      assertResults(replica, List.of(script.entries.get(i)), script.expected.get(i));
    }
    assertThatStateIs(script, replica);
    collect(script.expected);
  }

  /** Repeats each transaction's reads long after the transaction was applied, as a retry would. */
  @Property
  void whatATransactionReadIsReadAgainUntilItIsCompacted(@ForAll("logs") List<Part> parts) {
    Script script = new Script(parts);
    InMemoryReplica replica = new InMemoryReplica();
    replica.machine.apply(1, script.entries);
    for (Model.Seen seen : script.model.seen) {
      List<Query.Range> queries = TransactionAnalysis.reads(seen.transaction(), seen.outcome());
      assertThat(queries).hasSameSizeAs(seen.answers());
      for (int i = 0; i < queries.size(); i++) {
        Query.Answer answer = replica.read(queries.get(i));
        Statistics.collect(answer.getClass());
        if (answer instanceof Query.RangeAnswer again) {
          Query.RangeAnswer first = seen.answers().get(i);
          assertThat(again.entries()).isEqualTo(first.entries());
          assertThat(again.count()).isEqualTo(first.count());
          assertThat(again.more()).isEqualTo(first.more());
        } else {
          assertThat(queries.get(i).revision()).isLessThanOrEqualTo(script.model.compactedThrough);
        }
      }
    }
    Statistics.coverage(
        coverage -> coverage.check(Query.RangeAnswer.class).percentage(read -> read > 30));
  }

  /** Checks that the random logs are useful: every kind of result occurs often enough. */
  private static void collect(List<List<AppliedCommand>> results) {
    flat(results).forEach(applied -> Statistics.collect(applied.result().getClass()));
    Statistics.coverage(
        coverage -> {
          Set<Class<?>> needMuch =
              Set.of(
                  Result.TooManySessions.class,
                  Result.TooManyLeases.class,
                  Result.TooExpensive.class);
          for (Class<?> kind : Result.class.getPermittedSubclasses()) {
            if (!needMuch.contains(kind)) {
              coverage.check(kind).percentage(percentage -> percentage > 0.5);
            }
          }
        });
  }

  @Property
  void rangesAreWhatTheModelSaysAsOfEveryRevision(
      @ForAll("logs") List<Part> parts,
      @ForAll("selections") @Size(10) List<Selection> selections) {
    Script script = new Script(parts);
    InMemoryReplica replica = new InMemoryReplica();
    replica.machine.apply(1, script.entries);
    for (long revision = -1; revision <= script.model.revision + 1; revision++) {
      for (Selection selection : selections) {
        Query.Range query = new Query.Range(selection, revision);
        Query.Answer answer = replica.read(query);
        assertThat(answer).isEqualTo(script.model.read(query));
        Statistics.collect(
            answer instanceof Query.RangeAnswer part && part.readAt() < part.revision());
      }
    }
    Statistics.coverage(coverage -> coverage.check(true).percentage(past -> past > 10));
  }

  @Property
  void groupingIsInvisible(@ForAll("logs") List<Part> parts, @ForAll Random random) {
    Script script = new Script(parts);
    InMemoryReplica oneByOne = new InMemoryReplica();
    InMemoryReplica grouped = new InMemoryReplica();
    for (int from = 0; from < script.entries.size(); ) {
      int to = from + 1 + random.nextInt(script.entries.size() - from);
      for (int i = from; i < to; i++) {
        oneByOne.machine.apply(i + 1, List.of(script.entries.get(i)));
      }
      assertResults(
          grouped, script.entries.subList(from, to), flat(script.expected.subList(from, to)));
      assertThat(grouped.machine.digest()).isEqualTo(oneByOne.machine.digest());
      assertThat(grouped.machine.report()).isEqualTo(oneByOne.machine.report());
      from = to;
    }
    assertThatStateIs(script, grouped);
  }

  @Property
  void restartsAndCrashesAreInvisible(@ForAll("logs") List<Part> parts, @ForAll Random random) {
    Script script = new Script(parts);
    InMemoryReplica steady = new InMemoryReplica();
    steady.machine.apply(1, script.entries);
    InMemoryReplica crashing = new InMemoryReplica();
    int last = script.entries.size();
    while (crashing.machine.applied() < last) {
      int from = (int) crashing.machine.applied();
      int to = from + 1 + random.nextInt(Math.min(4, last - from));
      assertResults(
          crashing, script.entries.subList(from, to), flat(script.expected.subList(from, to)));
      if (random.nextInt(3) == 0) {
        crashing.store.flush();
      }
      if (random.nextInt(3) == 0) {
        crashing.crash(random::nextInt);
      }
    }
    assertThat(crashing.machine.digest()).isEqualTo(steady.machine.digest());
    assertThat(crashing.machine.report()).isEqualTo(steady.machine.report());
    assertThat(crashing.isIntact(random.nextInt(200))).isTrue();
    assertThatStateIs(script, crashing);
    crashing.restart();
    assertThatStateIs(script, crashing);
  }

  /**
   * A failed commit may or may not reach the store, and the reopened store loses its unflushed
   * commits.
   */
  @Property
  void aStoreThatIsOpenedAnewAfterFailedCommitsIsSound(
      @ForAll("logs") List<Part> parts, @ForAll Random random) {
    Script script = new Script(parts);
    InMemoryReplica steady = new InMemoryReplica();
    steady.machine.apply(1, script.entries);
    MemoryStore flaky =
        new MemoryStore() {
          @Override
          public void commit(List<OrderedStore.Change> changes) {
            if (random.nextInt(3) == 0) {
              if (random.nextBoolean()) {
                super.commit(changes);
              }
              throw new IllegalStateException("no files");
            }
            super.commit(changes);
          }
        };
    KvStateMachine machine = new KvStateMachine(flaky);
    int last = script.entries.size();
    while (machine.applied() < last) {
      int from = (int) machine.applied();
      int to = from + 1 + random.nextInt(Math.min(4, last - from));
      try {
        machine.apply(from + 1, script.entries.subList(from, to));
        if (machine.wantsWrite()) {
          machine.write();
        }
        if (random.nextInt(4) == 0) {
          flaky.flush();
        }
      } catch (IllegalStateException e) {
        flaky.crash(random::nextInt);
        machine = new KvStateMachine(flaky);
      }
    }
    assertThat(machine.digest()).isEqualTo(steady.machine.digest());
    Optional<Boolean> sound = machine.scrub(100);
    while (sound.isEmpty()) {
      sound = machine.scrub(100);
    }
    assertThat(sound).contains(true);
  }

  /**
   * Applies a log in which three sessions send each command once, and then the same log with
   * duplicates inserted at random later positions.
   */
  @Property
  void retriesAreAnsweredTheSameAndChangeNothing(
      @ForAll("commandLists") @Size(max = 20) List<List<Command>> commands, @ForAll Random random) {
    InMemoryReplica once = new InMemoryReplica();
    InMemoryReplica repeating = new InMemoryReplica();
    SessionCommand[] openings = {opening(DAY), opening(DAY), opening(DAY)};
    once.apply(openings);
    repeating.apply(openings);
    Map<SessionId, Long> acknowledged = new HashMap<>();
    long[] sequences = new long[openings.length];
    List<SessionCommand> sent = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (List<Command> together : commands) {
      List<SessionCommand> fresh = new ArrayList<>();
      for (Command command : together) {
        int session = random.nextInt(openings.length);
        SessionId id = new SessionId(1, session);
        long sequence = ++sequences[session];
        long known = Math.max(0, sequence - 1 - random.nextInt(20));
        acknowledged.merge(id, known, Math::max);
        fresh.add(InMemoryReplica.sent(id, sequence, known, command));
      }
      sent.addAll(fresh);
      results.addAll(once.apply(fresh.toArray(SessionCommand[]::new)));

      List<SessionCommand> withCopies = new ArrayList<>(fresh);
      List<Result> expected =
          new ArrayList<>(results.subList(results.size() - fresh.size(), results.size()));
      for (int copies = random.nextInt(10); copies > 0 && !sent.isEmpty(); copies--) {
        int which = random.nextInt(sent.size());
        SessionCommand copy = sent.get(which);
        boolean forgotten = copy.sequence() <= acknowledged.get(copy.session());
        withCopies.add(copy);
        expected.add(forgotten ? new Result.AlreadyAcknowledged() : results.get(which));
      }
      assertThat(repeating.apply(withCopies.toArray(SessionCommand[]::new))).isEqualTo(expected);
      assertThat(repeating.machine.digest()).isEqualTo(once.machine.digest());
      if (random.nextInt(4) == 0) {
        repeating.restart();
      }
    }
  }

  /**
   * The scrub advances between log entries, so that records change before, after and at the scrub's
   * current position.
   */
  @Property
  void theSumIsThatOfTheRecordsWhereverTheWalkStands(
      @ForAll("logs") List<Part> parts, @ForAll Random random) {
    Script script = new Script(parts);
    InMemoryReplica replica = new InMemoryReplica();
    for (int i = 0; i < script.entries.size(); i++) {
      replica.machine.apply(i + 1, List.of(script.entries.get(i)));
      assertThat(replica.machine.scrub(random.nextInt(300)).orElse(true)).isTrue();
    }
    assertThat(replica.isIntact(100)).isTrue();
    assertThat(replica.isIntact(Long.MAX_VALUE)).isTrue();
  }

  @Property
  void aRecordChangedByAnythingButTheLogIsFound(
      @ForAll("logs") List<Part> parts, @ForAll Random random) {
    Script script = new Script(parts);
    InMemoryReplica replica = new InMemoryReplica();
    replica.machine.apply(1, script.entries);
    List<OrderedStore.Change> records = new ArrayList<>();
    for (byte space : StoreKeys.replicated()) {
      try (OrderedStore.Cursor cursor =
          replica.store.scan(StoreKeys.start(space), StoreKeys.end(space))) {
        while (cursor.next()) {
          records.add(new OrderedStore.Change(cursor.key(), cursor.value()));
        }
      }
    }
    // Skip logs that leave no record to corrupt.
    Assume.that(!records.isEmpty());
    OrderedStore.Change record = records.get(random.nextInt(records.size()));
    byte[] damaged = Arrays.copyOf(record.value(), Math.max(1, record.value().length));
    damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
    boolean isLost = random.nextInt(4) == 0;
    replica.store.commit(List.of(new OrderedStore.Change(record.key(), isLost ? null : damaged)));
    assertThat(replica.isIntact(200)).isFalse();
  }

  private static void assertThatStateIs(Script script, InMemoryReplica replica) {
    Model model = script.model;
    assertThat(replica.machine.applied()).isEqualTo(model.slot);
    assertThat(replica.machine.revision()).isEqualTo(model.revision);
    assertThat(replica.machine.version()).isEqualTo(model.version);
    assertThat(replica.machine.epoch().number()).isEqualTo(model.epoch);
    assertThat(replica.machine.epoch().members()).asString(UTF_8).isEqualTo(model.members);
    assertThat(replica.keys()).isEqualTo(model.allKeys());
    assertThat(replica.machine.access()).isEqualTo(model.users.access);
    assertThat(replica.machine.compactedThrough()).isEqualTo(model.compactedThrough);
    for (int limit : new int[] {1, 3, 1_000}) {
      assertThat(replica.changes("", model.compactedThrough + 1, limit)).isEqualTo(model.changes);
    }
    for (long from = 1; from <= model.revision + 2; from += 3) {
      long first = from;
      boolean isCompacted = from <= model.compactedThrough;
      assertThat(replica.page("b", from, 1_000).changes())
          .isEqualTo(
              model.changes.stream()
                  .filter(change -> !isCompacted && change.revision() >= first)
                  .filter(change -> change.key()[0] == 'b')
                  .toList());
      assertThat(replica.page("b", from, 1).compacted()).isEqualTo(model.compactedThrough);
    }
    for (long id = 1; id <= 3; id++) {
      assertThat(replica.machine.read(new Query.GetLease(id, new byte[0], 10)))
          .usingRecursiveComparison()
          .isEqualTo(model.lease(id));
    }
    script.used.forEach(
        (id, sequences) -> {
          Set<Long> around = new TreeSet<>(sequences);
          sequences.forEach(sequence -> around.add(sequence + KvLimits.SESSION_WINDOW));
          for (long sequence : around) {
            assertThat(replica.machine.lookup(id, sequence))
                .isEqualTo(
                    known(model, id, sequence).map(KvStateMachinePropertiesTest::withoutPrevious));
          }
        });
  }

  private static Optional<Result> known(Model model, SessionId id, long sequence) {
    if (id.slot() > model.slot) {
      return Optional.empty();
    }
    Model.OpenSession session = model.sessions.get(id);
    if (session == null) {
      return Optional.of(new Result.SessionExpired());
    }
    if (sequence <= session.acknowledged) {
      return Optional.of(new Result.AlreadyAcknowledged());
    }
    return Optional.ofNullable(session.results.get(sequence));
  }

  private static List<AppliedCommand> flat(List<List<AppliedCommand>> results) {
    return results.stream().flatMap(List::stream).toList();
  }

  @Provide
  Arbitrary<List<Part>> logs() {
    return Script.parts();
  }

  @Provide
  Arbitrary<List<Selection>> selections() {
    return Script.selections().list();
  }

  @Provide
  Arbitrary<List<List<Command>>> commandLists() {
    return Script.commands()
        .filter(command -> command instanceof Command.Put || command instanceof Command.Delete)
        .list()
        .ofMaxSize(8)
        .list()
        .ofMaxSize(20);
  }

  /**
   * Compares results with the expected results. Previous values are compared only for first
   * attempts, because stored results omit them.
   */
  private static void assertResults(
      InMemoryReplica replica, List<byte[]> entries, List<AppliedCommand> expected) {
    long revision = replica.machine.revision();
    List<AppliedCommand> results =
        InMemoryReplica.applyWithPrevious(replica.machine, replica.views, entries);
    assertThat(results).hasSameSizeAs(expected);
    for (int i = 0; i < results.size(); i++) {
      AppliedCommand result = results.get(i);
      if (result.result() instanceof Result.Applied applied && applied.revision() <= revision) {
        assertThat(withoutPrevious(result)).isEqualTo(withoutPrevious(expected.get(i)));
      } else {
        assertThat(result).isEqualTo(expected.get(i));
        revision =
            result.result() instanceof Result.Applied applied ? applied.revision() : revision;
      }
    }
  }

  private static AppliedCommand withoutPrevious(AppliedCommand done) {
    return new AppliedCommand(
        done.gateway(),
        done.incarnation(),
        done.tag(),
        done.slot(),
        withoutPrevious(done.result()));
  }

  private static Result withoutPrevious(Result result) {
    return result instanceof Result.Applied applied
        ? new Result.Applied(applied.revision(), applied.version(), null)
        : result;
  }
}
