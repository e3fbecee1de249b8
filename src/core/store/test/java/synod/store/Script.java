package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * A random log together with the results that the {@link Model} expects. Sessions, sequence numbers
 * and revisions are generated relative to the model's current state, so that most commands refer to
 * something that exists.
 */
final class Script {
  /** A value that is large enough to be stored in a separate record. */
  private static final String LARGE = "large".repeat(256);

  private static final Transaction READS_THE_FUTURE =
      new Transaction(
          List.of(),
          List.of(
              new Transaction.Read(Selection.all(KeyRange.of(InMemoryReplica.bytes("a"))), 1_000)),
          List.of());

  /**
   * The log entry that starts half of the generated logs, to ensure that leases are exercised often
   * enough.
   */
  private static final Part LEASES =
      new Part(
          0,
          List.of(
              Stream.of(
                      new Command.GrantLease(1, 5_000),
                      new Command.GrantLease(2, 15_000),
                      new Command.GrantLease(3, 600_000))
                  .map(command -> new Step(0, 1, 0, command))
                  .toList()));

  /**
   * Returns the first entry of some logs, which ensures that enough commands are sent by
   * authenticated users.
   */
  private static Part withUsers(AccessControl access) {
    return new Part(
        0,
        List.of(
            Stream.of(new Command.SetAccess(access))
                .map(command -> new Step(0, 1, 0, command))
                .toList()));
  }

  /** A placeholder for the key's revision when the command is applied. */
  private static final Condition CURRENT = new Condition.ModRevision(-1);

  /** A placeholder for the epoch in which the command is applied. */
  private static final long CURRENT_EPOCH = -1;

  final Model model = new Model();
  final List<byte[]> entries = new ArrayList<>();

  /** For each entry, the results of its commands. */
  final List<List<AppliedCommand>> expected = new ArrayList<>();

  /**
   * The sequence numbers used with each session ID, including IDs of sessions that were never
   * opened.
   */
  final Map<SessionId, Set<Long>> used = new TreeMap<>();

  private final List<SessionId> sessions = new ArrayList<>();
  private final Map<SessionId, Long> lastSequence = new HashMap<>();
  private long clock = 1_000_000;
  private long tag;

  /**
   * A template for a generated command.
   *
   * @param session selects one of the sessions opened so far, counting from the newest
   * @param ahead the offset from the session's last sequence number: 1 for a new command, less for
   *     a retry
   * @param unacknowledged the number of immediately preceding sequence numbers that are not
   *     acknowledged
   */
  record Step(int session, int ahead, int unacknowledged, Command command) {}

  /**
   * A template for a generated log entry. An entry without batches is a no-op.
   *
   * @param millisLater the change of the leader's clock since the last entry, which may be negative
   */
  record Part(long millisLater, List<List<Step>> batches) {}

  /** Builds a log that opens a few sessions and then continues with the given random entries. */
  Script(List<Part> parts) {
    Command open = new Command.OpenSession(600_000);
    add(new Part(0, List.of(Collections.nCopies(3, new Step(0, 1, 0, open)))));
    for (Part part : parts) {
      add(part);
    }
  }

  private void add(Part part) {
    clock = Math.max(0, clock + part.millisLater());
    List<AppliedCommand> results = new ArrayList<>();
    List<byte[]> batches = new ArrayList<>();
    if (part.batches().isEmpty()) {
      model.applyNoOp();
    } else {
      model.beginEntry(clock);
      for (List<Step> batch : part.batches()) {
        // Send batches from the second node only rarely, because that node is not allowed to use
        // the first node's sessions.
        String origin = part.millisLater() < 0 && !batches.isEmpty() ? "n1" : "n0";
        batches.add(add(batch, origin, results));
      }
      model.endEntry();
    }
    entries.add(batches.isEmpty() ? new byte[0] : EntryCodec.encode(clock, batches));
    expected.add(results);
  }

  private byte[] add(List<Step> batch, String origin, List<AppliedCommand> results) {
    List<SessionCommand> commands = new ArrayList<>();
    for (Step step : batch) {
      SessionCommand sent = concrete(step);
      Result result = model.apply(sent, results.size(), origin);
      if (result instanceof Result.SessionOpened opened) {
        sessions.add(opened.session());
      }
      commands.add(sent);
      results.add(new AppliedCommand(origin, model.slot / 3, sent.tag(), model.slot, result));
    }
    return BatchCodec.encode(model.slot / 3, origin, commands);
  }

  private SessionCommand concrete(Step step) {
    if (step.command().unwrap() instanceof Command.OpenSession) {
      return new SessionCommand(tag++, null, 0, 0, step.command());
    }
    if (step.command() instanceof Command.ChangeMembers) {
      return new SessionCommand(tag++, null, 0, 0, withRevision(step.command()));
    }
    int index = sessions.size() - 1 - step.session();
    SessionId session = index < 0 ? new SessionId(1_000_000, 0) : sessions.get(index);
    long last = lastSequence.getOrDefault(session, 0L);
    long sequence = last + step.ahead();
    long acknowledged = Math.max(0, sequence - 1 - step.unacknowledged());
    lastSequence.put(session, Math.max(last, sequence));
    used.computeIfAbsent(session, id -> new TreeSet<>()).add(sequence);
    Command command = withRevision(step.command());
    return new SessionCommand(tag++, session, sequence, acknowledged, command);
  }

  private Command withRevision(Command command) {
    if (command instanceof Command.Put put && put.condition() == CURRENT) {
      return new Command.Put(
          put.key(), put.value(), current(put.key()), put.wantPrevious(), put.lease());
    }
    if (command instanceof Command.Delete delete && delete.condition() == CURRENT) {
      return new Command.Delete(delete.key(), current(delete.key()), delete.wantPrevious());
    }
    if (command instanceof Command.ChangeMembers change
        && change.expectedEpoch() == CURRENT_EPOCH) {
      return new Command.ChangeMembers(model.epoch, change.members());
    }
    // Revision 0 is a placeholder for the next access control revision.
    return command instanceof Command.SetAccess change && change.access().revision() == 0
        ? new Command.SetAccess(
            UsersModel.withRevision(change.access(), model.users.access.revision() + 1))
        : command;
  }

  private Condition current(byte[] key) {
    KeyValue found = model.keys.get(new String(key, UTF_8));
    return new Condition.ModRevision(found == null ? 0 : found.modRevision());
  }

  static Arbitrary<List<Part>> parts() {
    Arbitrary<Long> millisLater =
        Arbitraries.of(0L, 0L, 0L, 1L, 1L, 700L, 700L, 4_000L, 9_999L, 1_000_000L, -5_000L);
    Arbitrary<List<List<Step>>> batches = steps().list().ofMaxSize(6).list().ofMaxSize(3);
    Arbitrary<List<Part>> random =
        Combinators.combine(millisLater, batches).as(Part::new).list().ofMaxSize(25);
    Arbitrary<AccessControl> users =
        UsersModel.some(keyRanges(), Arbitraries.just(true)).injectNull(0.7);
    return Combinators.combine(Arbitraries.of(true, false), users, random)
        .as(
            (withLeases, access, parts) -> {
              List<Part> all = new ArrayList<>(withLeases ? List.of(LEASES) : List.of());
              all.addAll(access == null ? List.of() : List.of(withUsers(access)));
              all.addAll(parts);
              return all;
            });
  }

  private static Arbitrary<Step> steps() {
    Arbitrary<Integer> session = Arbitraries.of(0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 50);
    Arbitrary<Integer> ahead =
        Arbitraries.of(1, 1, 1, 1, 1, 1, 1, 1, 0, 0, -1, -2, -2, -5, -5, 2, 3, 40, 1_020);
    Arbitrary<Integer> unacknowledged =
        Arbitraries.of(0, 0, 0, 0, 1, 2, 3, 5, 10, 10, 20, 20, 30, 1_022, 1_023, 1_024, -1);
    return Combinators.combine(session, ahead, unacknowledged, commands()).as(Step::new);
  }

  static Arbitrary<Selection> selections() {
    Arbitrary<Selection.Bounds> bounds =
        Arbitraries.frequencyOf(
            Tuple.of(3, Arbitraries.just(Selection.Bounds.NONE)),
            Tuple.of(
                1,
                Combinators.combine(
                        Arbitraries.longs().between(0, 9), Arbitraries.longs().between(0, 20))
                    .as(Selection.Bounds::new)));
    return Combinators.combine(
            keyRanges(),
            Arbitraries.of(0, 0, 1, 1, 2, 3),
            Arbitraries.of(Selection.SortTarget.values()),
            Arbitraries.of(true, false),
            bounds,
            bounds,
            Arbitraries.of(Selection.Content.values()))
        .as(Selection::new);
  }

  private static Arbitrary<KeyRange> keyRanges() {
    return Combinators.combine(
            Arbitraries.of("a", "b", "ba", "c", "\0").map(InMemoryReplica::bytes),
            Arbitraries.of("", "\0", "\0", "a", "b", "bb", "c", "d").map(InMemoryReplica::bytes))
        .as(KeyRange::new);
  }

  /** Generates transactions that pass the gateway's validation. */
  private static Arbitrary<Command> transactions() {
    return transactions(2)
        .<Command>map(Command.Transact::new)
        .filter(command -> KvLimits.check(command).isEmpty());
  }

  private static Arbitrary<Transaction> transactions(int depth) {
    Arbitrary<byte[]> values =
        Arbitraries.of("", "1", "2", "longer", LARGE).map(InMemoryReplica::bytes);
    Arbitrary<Transaction.Comparison> comparisons =
        Combinators.combine(
                keyRanges(),
                Arbitraries.of(Transaction.CompareTarget.values()),
                Arbitraries.of(Transaction.Relation.values()),
                Arbitraries.of(0L, 0L, 1L, 2L, 5L),
                values)
            .as(Transaction.Comparison::new);
    Arbitrary<byte[]> keys = Arbitraries.of("a", "b", "ba", "c").map(InMemoryReplica::bytes);
    Arbitrary<Boolean> previous = Arbitraries.of(true, false);
    Arbitrary<Transaction.Step> steps =
        Arbitraries.frequencyOf(
            Tuple.of(
                4,
                Combinators.combine(
                        keys,
                        values.injectNull(0.1),
                        Arbitraries.of(0L, 0L, 1L, 1L, 2L, 3L, -1L),
                        previous)
                    .as(InMemoryReplica::putStep)),
            Tuple.of(2, Combinators.combine(keyRanges(), previous).as(Transaction.Delete::new)),
            Tuple.of(
                2,
                Combinators.combine(selections(), Arbitraries.of(0L, 0L, 0L, 0L, 7L))
                    .as(Transaction.Read::new)),
            Tuple.of(
                depth == 0 ? 0 : 1,
                Arbitraries.lazy(() -> transactions(depth - 1))
                    .map(Transaction.NestedTransaction::new)));
    Arbitrary<List<Transaction.Step>> branches = steps.list().ofMaxSize(3);
    return Combinators.combine(comparisons.list().ofMaxSize(2), branches, branches)
        .as(Transaction::new);
  }

  private static Command putWithLease(byte[] key, byte[] value, long lease) {
    Transaction.Step put = new Transaction.Put(key, value, lease, false);
    return new Command.Transact(new Transaction(List.of(), List.of(put), List.of()));
  }

  static Arbitrary<Command> commands() {
    Arbitrary<Command> changes =
        UsersModel.some(keyRanges(), Arbitraries.of(true, false)).map(Command.SetAccess::new);
    Arbitrary<Command> ofClients = clientCommands();
    return Arbitraries.frequencyOf(
        Tuple.of(60, ofClients),
        Tuple.of(
            15,
            Combinators.combine(
                    UsersModel.principals(),
                    Arbitraries.of(false, false, false, false, false, false, true),
                    ofClients.filter(command -> !(command instanceof Command.Internal)))
                .as(Command.Authorized::new)),
        Tuple.of(1, changes));
  }

  private static Arbitrary<Command> clientCommands() {
    Arbitrary<byte[]> keys = Arbitraries.of("a", "b", "ba", "c").map(InMemoryReplica::bytes);
    Arbitrary<byte[]> values =
        Arbitraries.of("", "1", "2", "longer", LARGE).map(InMemoryReplica::bytes);
    Arbitrary<Condition> conditions =
        Arbitraries.of(
            Condition.NONE,
            Condition.NONE,
            Condition.ABSENT,
            Condition.PRESENT,
            CURRENT,
            new Condition.ModRevision(3));
    Arbitrary<Boolean> previous = Arbitraries.of(true, false);
    Arbitrary<Long> ttls = Arbitraries.of(0L, 1_000L, 5_000L, 15_000L, 600_000L, Long.MAX_VALUE);
    Arbitrary<Long> leases = Arbitraries.of(1L, 2L, 3L);
    return Arbitraries.frequencyOf(
        Tuple.of(16, Combinators.combine(keys, values, conditions, previous).as(Command.Put::new)),
        Tuple.of(8, Combinators.combine(keys, conditions, previous).as(Command.Delete::new)),
        Tuple.of(8, transactions()),
        Tuple.of(6, Arbitraries.just(new Command.Transact(READS_THE_FUTURE))),
        Tuple.of(3, Combinators.combine(keys, values, leases).as(Script::putWithLease)),
        Tuple.of(
            4,
            Combinators.combine(keys, values, conditions, previous, leases).as(Command.Put::new)),
        Tuple.of(2, ttls.map(Command.OpenSession::new)),
        Tuple.of(1, ttls.map(ttl -> new Command.OpenSession(ttl, "10.0.0.1"))),
        Tuple.of(2, Arbitraries.just(new Command.KeepAlive())),
        Tuple.of(8, Arbitraries.of(1L, 1L, 3L, 3L, 10L, 30L, 1_000L).map(Command.Compact::new)),
        Tuple.of(1, Arbitraries.just(new Command.RaiseVersion(1, 0))),
        Tuple.of(1, Arbitraries.just(new Command.ReportState(1, 1))),
        Tuple.of(9, Combinators.combine(leases, ttls).as(Command.GrantLease::new)),
        Tuple.of(
            6, Arbitraries.of(1L, 2L, 3L, 9L).list().ofMaxSize(3).map(Command.RenewLeases::new)),
        Tuple.of(9, leases.map(Command.RevokeLease::new)),
        Tuple.of(1, Arbitraries.just(new Command.Tick())),
        Tuple.of(
            8,
            Combinators.combine(Arbitraries.of(CURRENT_EPOCH, 0L, 1L), values)
                .as(Command.ChangeMembers::new)),
        Tuple.of(1, Arbitraries.just(new Command.CloseSession())));
  }
}
