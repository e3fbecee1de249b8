package synod.testsupport;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;

/** A minimal fake store for checking that requests arrive as intended. */
public final class FakeStore implements Function<Request, Outcome> {
  private final TreeMap<String, KeyValue> keys = new TreeMap<>();
  private long revision;

  @Override
  public synchronized Outcome apply(Request request) {
    if (request.operation() instanceof Operation.Write write) {
      return new Outcome.Written(change(write.command()), 17);
    }
    Query query = ((Operation.Read) request.operation()).query();
    return new Outcome.Answered(read(query), revision);
  }

  private Result change(Command command) {
    if (command instanceof Command.OpenSession open) {
      return new Result.SessionOpened(new SessionId(1, 0), open.ttlMillis());
    }
    if (command instanceof Command.Put put) {
      KeyValue old = keys.get(text(put.key()));
      if (!holds(put.condition(), old)) {
        return new Result.ConditionFailed(old == null ? 0 : old.modRevision());
      }
      revision++;
      long created = old == null ? revision : old.createRevision();
      long version = old == null ? 1 : old.version() + 1;
      keys.put(
          text(put.key()), new KeyValue(put.key(), put.value(), created, revision, version, 0));
      return new Result.Applied(revision, version, put.wantPrevious() ? old : null);
    }
    if (command instanceof Command.Delete delete) {
      KeyValue old = keys.remove(text(delete.key()));
      return old == null ? new Result.NotFound() : new Result.Applied(++revision, 0, null);
    }
    if (command instanceof Command.KeyWrite) {
      throw new UnsupportedOperationException("add " + command.kind() + " to FakeStore");
    }
    return new Result.Done();
  }

  private static boolean holds(Command.Condition condition, KeyValue old) {
    if (condition instanceof Command.Condition.ModRevision expected) {
      return old != null && old.modRevision() == expected.revision();
    }
    return !(condition instanceof Command.Condition.Absent) || old == null;
  }

  private Query.Answer read(Query query) {
    if (query instanceof Query.Get get) {
      return new Query.KeyAnswer(keys.get(text(get.key())), revision);
    }
    Selection selection = ((Query.Range) query).selection();
    List<KeyValue> found =
        keys.values().stream().filter(entry -> selection.range().contains(entry.key())).toList();
    boolean more = selection.limit() > 0 && found.size() > selection.limit();
    List<KeyValue> page = more ? found.subList(0, selection.limit()) : found;
    return new Query.RangeAnswer(page, more, found.size(), null, revision, revision);
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }
}
