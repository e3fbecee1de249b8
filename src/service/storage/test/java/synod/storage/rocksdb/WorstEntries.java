package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.InMemoryReplica;
import synod.store.expiry.Sessions;
import synod.store.log.LogClock;
import synod.store.log.SessionCommand;

/**
 * Generates valid entries that touch far more data than fits in the heap, and applies them to a
 * {@link MeasuredReplica} in random order. The session and lease tables are full throughout.
 */
final class WorstEntries {
  private static final int LARGE_VALUES = 160;
  private static final int LARGE_BYTES = 1_400_000;
  private static final int SMALL_KEYS = 100_000;
  private static final int STEPS = 128;
  private static final int HUGE_LEASES = 4;
  private static final long LONG_TTL = KvLimits.MAX_TTL_MILLIS;

  private final MeasuredReplica replica;
  private final Random random;
  private final SessionId session;
  private long sequence;
  private long time = 1_000_000;

  private WorstEntries(Path directory, long seed) {
    replica = new MeasuredReplica(directory);
    random = new Random(seed);
    Result opened =
        replica.apply(InMemoryReplica.entry(time, InMemoryReplica.opening(LONG_TTL))).get(0);
    session = ((Result.SessionOpened) opened).session();
  }

  /** The arguments are the directory for the state and the seed. */
  public static void main(String[] arguments) {
    new WorstEntries(Path.of(arguments[0]), Long.parseLong(arguments[1])).run();
  }

  private void run() {
    fillTables();
    List<Runnable> cases =
        new ArrayList<>(
            List.of(this::largeValues, this::rangeDeletes, this::hugeLeases, this::retries));
    Collections.shuffle(cases, random);
    cases.forEach(Runnable::run);
    manySessionsExpire();
    assertThat(replica.machine().scrub(Long.MAX_VALUE)).contains(true);
  }

  /**
   * Fills the tables. Every session belongs to a different client, whose address has the maximum
   * length.
   */
  private void fillTables() {
    long before = MeasuredReplica.liveBytes();
    long estimateBefore = replica.machine().indexBytes();
    SessionCommand[] openings =
        IntStream.range(1, Sessions.MAX_OPEN - Sessions.RESERVED)
            .mapToObj(i -> new Command.OpenSession(100 * LogClock.MAX_STEP_MILLIS, address(i)))
            .map(open -> new SessionCommand(0, null, 0, 0, open))
            .toArray(SessionCommand[]::new);
    replica.measure("sessions open", InMemoryReplica.entry(time, openings), 0);
    applyAll(120_000, i -> new Command.GrantLease(100 + i, LONG_TTL));
    long tables = MeasuredReplica.liveBytes() - before;
    System.out.printf("full tables of sessions and leases: %,d B%n", tables);
    assertThat(tables).isLessThan(replica.machine().indexBytes() - estimateBefore);
  }

  private static String address(int number) {
    return "%064d".formatted(number);
  }

  private void largeValues() {
    byte[] value = new byte[LARGE_BYTES];
    random.nextBytes(value);
    for (int i = 0; i < LARGE_VALUES; i++) {
      Command put = new Command.Put(key("L", i), value, Command.Condition.NONE, false);
      replica.apply(entry(1, any -> put));
    }
    IntFunction<Command> keep =
        i -> steps(1, any -> new Transaction.Put(key("L", i), new byte[0], true, 0, true));
    measure("puts that keep large values", LARGE_VALUES, keep, 0);
    Transaction.Comparison differs =
        new Transaction.Comparison(
            KeyRange.withPrefix(bytes("L")),
            Transaction.CompareTarget.VALUE,
            Transaction.Relation.GREATER,
            0,
            new byte[1]);
    Transaction compares = new Transaction(List.of(differs, differs), List.of(), List.of());
    measure("comparisons of large values", 1, i -> new Command.Transact(compares), 0);
    IntFunction<Command> replace =
        i -> new Command.Put(key("L", i), new byte[1], Command.Condition.NONE, true);
    IntFunction<Command> delete =
        i -> new Command.Delete(key("L", i), Command.Condition.NONE, true);
    byte[] ends = entry(LARGE_VALUES, i -> (random.nextInt(8) == 0 ? replace : delete).apply(i));
    assertThat(replica.measure("deletes of large values", ends, 0))
        .hasOnlyElementsOfType(Result.Applied.class);
    replica.measure("retries of these deletes", ends, 0);
    sweep("sweep of large values");
  }

  private void rangeDeletes() {
    byte[] value = new byte[200];
    putSmallKeys(i -> new Transaction.Put(key("R", i), value, 0, false));
    // One delete covers all keys. Each of the other deletes sees only the keys that earlier deletes
    // have left.
    int whole = random.nextInt(500);
    IntFunction<Transaction.Step> part =
        any -> {
          int from = random.nextInt(SMALL_KEYS);
          int to = from + random.nextInt(2_000);
          return new Transaction.Delete(new KeyRange(key("R", from), key("R", to)), true);
        };
    Transaction.Step all = new Transaction.Delete(KeyRange.withPrefix(bytes("R")), true);
    measure(
        "500 times 128 range deletes",
        500,
        i -> steps(STEPS, i == whole ? any -> all : part),
        SMALL_KEYS);
    sweep("sweep of range deletes");
  }

  private void hugeLeases() {
    applyAll(HUGE_LEASES, i -> new Command.GrantLease(1 + i, KvLimits.MIN_TTL_MILLIS));
    putSmallKeys(i -> new Transaction.Put(key("E", i), new byte[9], 1 + i % HUGE_LEASES, false));
    time += LogClock.MAX_STEP_MILLIS;
    long revision = replica.machine().revision();
    // Granting an expired lease again ends the old lease immediately, so all these leases end in
    // one entry.
    measure(
        "huge leases end together",
        HUGE_LEASES,
        i -> new Command.GrantLease(1 + i, LONG_TTL),
        SMALL_KEYS);
    assertThat(replica.machine().revision()).isEqualTo(revision + HUGE_LEASES);
    sweep("sweep of leased keys");
  }

  /**
   * Measures retries of lease renewals, which have the largest results. A retry may be a much
   * smaller command than the original.
   */
  private void retries() {
    List<Long> ids = LongStream.range(200, 200 + KvLimits.MAX_RENEWALS).boxed().toList();
    long first = sequence;
    time++;
    measure("renewals", 250, i -> new Command.RenewLeases(ids), 0);
    SessionCommand[] retries =
        IntStream.range(0, 20_000)
            .mapToObj(
                i ->
                    InMemoryReplica.sent(
                        session, first + 1 + i % 250, first, new Command.KeepAlive()))
            .toArray(SessionCommand[]::new);
    replica.measure("retries with large results", InMemoryReplica.entry(time, retries), 0);
  }

  private void manySessionsExpire() {
    long end = 1_000_000 + 100 * LogClock.MAX_STEP_MILLIS;
    while (time < end) {
      time = Math.min(end, time + LogClock.MAX_STEP_MILLIS);
      applyAll(1, i -> new Command.Tick());
    }
    time++;
    measure("sessions expire", 1, i -> new Command.Tick(), 0);
  }

  private void sweep(String name) {
    applyAll(1, i -> new Command.Compact(replica.machine().revision()));
    measure(name, 1_000, i -> new Command.Tick(), 0);
    assertThat(replica.machine().historyBytes()).isZero();
  }

  private void putSmallKeys(IntFunction<Transaction.Step> put) {
    for (int first = 0; first < SMALL_KEYS; first += 2_000) {
      int base = first;
      applyAll(20, i -> steps(100, step -> put.apply(base + 100 * i + step)));
    }
  }

  private void applyAll(int count, IntFunction<Command> commands) {
    for (int first = 0; first < count; first += 1_000) {
      int base = first;
      replica.apply(entry(Math.min(1_000, count - first), i -> commands.apply(base + i)));
    }
  }

  private void measure(String name, int count, IntFunction<Command> commands, long changedKeys) {
    replica.measure(name, entry(count, commands), changedKeys);
  }

  private byte[] entry(int count, IntFunction<Command> commands) {
    long acknowledged = sequence;
    SessionCommand[] sent = new SessionCommand[count];
    for (int i = 0; i < count; i++) {
      Command command = commands.apply(i);
      assertThat(KvLimits.check(command)).isEmpty();
      sent[i] = InMemoryReplica.sent(session, ++sequence, acknowledged, command);
    }
    return InMemoryReplica.entry(time, sent);
  }

  private static Command steps(int count, IntFunction<Transaction.Step> step) {
    List<Transaction.Step> steps = IntStream.range(0, count).mapToObj(step).toList();
    return new Command.Transact(new Transaction(List.of(), steps, List.of()));
  }

  private static byte[] key(String prefix, int number) {
    return bytes(prefix + (1_000_000 + number));
  }
}
