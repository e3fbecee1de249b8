package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.backend.MemoryStore;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * A state machine on its own in-memory store, for tests and simulations. It applies one entry at a
 * time and can be restarted.
 */
public final class InMemoryReplica {
  public final MemoryStore store;
  public ReadViews views = new ReadViews();
  public KvStateMachine machine;
  public long time = 1_000_000;

  /** The entry that was applied last. */
  public byte[] lastEntry = {};

  public InMemoryReplica() {
    this(new MemoryStore());
  }

  public InMemoryReplica(MemoryStore store) {
    this.store = store;
    restart();
  }

  /** Applies the commands as one entry with a single batch, and returns their results. */
  public List<Result> apply(SessionCommand... commands) {
    return apply(entry(time, commands));
  }

  public List<Result> apply(byte[] entry) {
    lastEntry = entry;
    return applyWithPrevious(machine, views, List.of(entry)).stream()
        .map(AppliedCommand::result)
        .toList();
  }

  /** Applies entries, and adds the previous values that their commands ask for, as a node does. */
  public static List<AppliedCommand> applyWithPrevious(
      KvStateMachine machine, ReadViews views, List<byte[]> entries) {
    Iterator<SessionCommand> commands =
        entries.stream()
            .filter(entry -> !EntryCodec.isNoOp(entry))
            .flatMap(entry -> EntryCodec.decode(entry).batches().stream())
            .flatMap(batch -> batch.commands().stream())
            .iterator();
    List<AppliedCommand> results = new ArrayList<>();
    try (ReadViews.Reservation reservation = views.reserve()) {
      for (AppliedCommand done : machine.apply(machine.applied() + 1, entries)) {
        Result result = done.result();
        if (commands.next().command().wantPrevious() && result instanceof Result.Applied applied) {
          try (ReadView view = requireNonNull(reservation.pin(done.slot()))) {
            result = view.withPrevious(applied).orElse(applied);
          }
        }
        results.add(
            new AppliedCommand(
                done.gateway(), done.incarnation(), done.tag(), done.slot(), result));
      }
    }
    return results;
  }

  public boolean wasSkippedByRestore(long revision) {
    return Objects.requireNonNull(views.position()).wasSkippedByRestore(revision);
  }

  public Result applyOne(SessionCommand command) {
    return apply(command).get(0);
  }

  public SessionId open(long ttlMillis) {
    return ((Result.SessionOpened) applyOne(opening(ttlMillis))).session();
  }

  /**
   * Returns a client with its own session, which acknowledges each command before sending the next.
   */
  public Client client() {
    return new Client(open(KvLimits.MAX_TTL_MILLIS));
  }

  public void restart() {
    machine = new KvStateMachine(store, FeatureLevel.LATEST, views);
  }

  /** Loses some unflushed commits, and starts again as a new process, which has no views. */
  public void crash(IntUnaryOperator random) {
    store.crash(random);
    views = new ReadViews();
    restart();
  }

  public @Nullable KeyValue get(String key) {
    return ((Query.KeyAnswer) machine.read(new Query.Get(bytes(key)))).found();
  }

  public List<KeyValue> keys() {
    Query.Range all = new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST);
    return ((Query.RangeAnswer) read(all)).entries();
  }

  /** Runs a range query and merges all parts of the answer. */
  public Query.Answer read(Query.Range query) {
    Selection selection = query.selection();
    List<KeyValue> entries = new ArrayList<>();
    long count = 0;
    boolean more = false;
    Query.Range next = query;
    while (true) {
      if (!(machine.read(next) instanceof Query.RangeAnswer part)) {
        return machine.read(next);
      }
      entries.addAll(part.entries());
      count += part.count();
      more |= part.more();
      if (part.next() == null) {
        entries.sort(selection.comparator());
        if (selection.limit() > 0 && entries.size() > selection.limit()) {
          entries = entries.subList(0, selection.limit());
          more = true;
        }
        return new Query.RangeAnswer(entries, more, count, null, part.readAt(), part.revision());
      }
      KeyRange rest = new KeyRange(part.next(), selection.range().end());
      next =
          new Query.Range(
              new Selection(
                  rest,
                  selection.limit(),
                  selection.sortTarget(),
                  selection.descending(),
                  selection.modified(),
                  selection.created(),
                  selection.content()),
              part.readAt(),
              query.changes());
    }
  }

  /**
   * Returns all available changes starting at a revision, read in pages of at most {@code limit}
   * changes.
   */
  public List<KeyChange> changes(String prefix, long from, int limit) {
    List<KeyChange> all = new ArrayList<>();
    Query.ListChanges query = new Query.ListChanges(bytes(prefix), from, limit);
    while (query.from() <= machine.revision()) {
      Query.ChangesAnswer page = (Query.ChangesAnswer) machine.read(query);
      all.addAll(page.changes());
      query = query.after(page);
    }
    return all;
  }

  public Query.ChangesAnswer page(String prefix, long from, int limit) {
    return (Query.ChangesAnswer) machine.read(new Query.ListChanges(bytes(prefix), from, limit));
  }

  /** Whether a complete scrub finds the store intact. */
  public boolean isIntact(long stepBytes) {
    while (true) {
      Optional<Boolean> sound = machine.scrub(stepBytes);
      if (sound.isPresent()) {
        return sound.get();
      }
    }
  }

  public final class Client {
    public final SessionId session;
    private long sequence;

    private Client(SessionId session) {
      this.session = session;
    }

    public Result apply(Command command) {
      sequence++;
      return applyOne(sent(session, sequence, sequence - 1, command));
    }

    public Result put(String key, String value) {
      return apply(InMemoryReplica.put(key, value));
    }

    public void putMany(int keys) {
      applyMany(keys, key -> InMemoryReplica.put("many" + key, ""));
    }

    /** Applies {@code count} commands, 1,000 per entry, and returns their results. */
    public List<Result> applyMany(int count, IntFunction<Command> commands) {
      List<Result> results = new ArrayList<>();
      while (results.size() < count) {
        int first = results.size();
        long acknowledged = sequence;
        SessionCommand[] together = new SessionCommand[Math.min(1_000, count - first)];
        for (int i = 0; i < together.length; i++) {
          sequence++;
          together[i] = sent(session, sequence, acknowledged, commands.apply(first + i));
        }
        results.addAll(InMemoryReplica.this.apply(together));
      }
      return results;
    }

    public Result delete(String key) {
      return apply(InMemoryReplica.delete(key));
    }
  }

  public static byte[] entry(long timestamp, SessionCommand... commands) {
    return EntryCodec.encode(timestamp, List.of(BatchCodec.encode(7, "n1", List.of(commands))));
  }

  public static SessionCommand opening(long ttlMillis) {
    return new SessionCommand(0, null, 0, 0, new Command.OpenSession(ttlMillis));
  }

  public static SessionCommand sent(
      SessionId id, long sequence, long acknowledged, Command command) {
    return new SessionCommand(sequence, id, sequence, acknowledged, command);
  }

  public static Command.Put put(String key, String value) {
    return new Command.Put(bytes(key), bytes(value), Command.Condition.NONE, false);
  }

  public static Command.Delete delete(String key) {
    return new Command.Delete(bytes(key), Command.Condition.NONE, false);
  }

  /** Returns a transaction step that puts a value, or keeps the current value if it is null. */
  static Transaction.Step putStep(
      byte[] key, byte @Nullable [] value, long lease, boolean wantPrevious) {
    return new Transaction.Put(
        key, value == null ? new byte[0] : value, value == null, lease, wantPrevious);
  }

  public static KeyValue keyValue(
      String key, String value, long created, long modified, long version) {
    return new KeyValue(bytes(key), bytes(value), created, modified, version, 0);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
