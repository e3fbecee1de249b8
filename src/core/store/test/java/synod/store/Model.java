package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.log.SessionCommand;

/**
 * A minimal reference model of the state machine. It uses in-memory maps and full scans instead of
 * a store and binary encodings. It shares only the command and result types with the real
 * implementation.
 */
final class Model {
  final TreeMap<String, KeyValue> keys = new TreeMap<>();
  final Map<SessionId, OpenSession> sessions = new HashMap<>();
  final TreeMap<Long, OpenLease> leases = new TreeMap<>();
  final List<KeyChange> changes = new ArrayList<>();
  final UsersModel users = new UsersModel();
  private Principal sender;

  /** The complete set of keys as of each revision. */
  private final Map<Long, List<KeyValue>> past = new HashMap<>(Map.of(1L, List.of()));

  long revision = 1;
  long compactedThrough;

  int version = 1;
  long epoch;
  String members = "";
  private String nextMembers;
  long slot;
  private long time = -1;

  /** The reads of all transactions. */
  final List<Seen> seen = new ArrayList<>();

  record Seen(
      Transaction transaction, Result.Transacted outcome, List<Query.RangeAnswer> answers) {}

  static final class OpenSession {
    final Map<Long, Result> results = new HashMap<>();
    long ttl;
    long lastUsed;
    long acknowledged;

    String node;
    String client;
    Principal user;
  }

  static final class OpenLease {
    long ttl;
    long renewed;
  }

  void applyNoOp() {
    slot++;
  }

  /** Begins a log entry. The entry's commands are then passed to {@link #apply}. */
  void beginEntry(long timestamp) {
    slot++;
    if (time == -1) {
      time = timestamp;
    } else if (timestamp > time) {
      time = Math.min(timestamp, time + 10_000);
    }
    sessions.values().removeIf(session -> time - session.lastUsed > session.ttl);
    leases.entrySet().stream()
        .filter(lease -> time - lease.getValue().renewed > lease.getValue().ttl)
        .sorted(Comparator.comparing(lease -> lease.getValue().renewed + lease.getValue().ttl))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::end);
  }

  void endEntry() {
    if (nextMembers != null) {
      epoch++;
      members = nextMembers;
    }
    nextMembers = null;
  }

  private void end(long lease) {
    leases.remove(lease);
    List<KeyValue> ended = allKeys().stream().filter(key -> key.lease() == lease).toList();
    revision += ended.isEmpty() ? 0 : 1;
    for (KeyValue key : ended) {
      keys.remove(new String(key.key(), UTF_8));
      changes.add(KeyChange.deletion(revision, key.key()));
    }
    past.put(revision, allKeys());
  }

  /** Returns the expected answer to a query for a lease and all its keys. */
  Query.LeaseAnswer lease(long id) {
    OpenLease lease = leases.get(id);
    return new Query.LeaseAnswer(
        lease == null ? null : new Query.OpenLease(id, lease.ttl, lease.renewed + lease.ttl - time),
        keys.values().stream().filter(key -> key.lease() == id).map(KeyValue::key).toList(),
        false,
        revision);
  }

  /**
   * @param index the command's position in the entry
   */
  Result apply(SessionCommand sent, int index, String node) {
    return sent.command() instanceof Command.ChangeMembers
        ? apply(sent.command())
        : applyInSession(sent, index, node);
  }

  private Result applyInSession(SessionCommand sent, int index, String node) {
    Principal by =
        sent.command() instanceof Command.Authorized a ? a.principal() : Principal.NOBODY;
    if (sent.command().unwrap() instanceof Command.OpenSession opening) {
      OpenSession session = new OpenSession();
      AccessControl.Verdict verdict = users.judge(by, opening);
      if (!opening.client().isEmpty() && verdict != AccessControl.Verdict.ALLOWED) {
        return new Result.NotPermitted(verdict);
      }
      session.node = node;
      session.client = opening.client();
      session.user = by;
      session.ttl = Math.max(1_000, Math.min(86_400_000, opening.ttlMillis()));
      session.lastUsed = time;
      sessions.put(new SessionId(slot, index), session);
      return new Result.SessionOpened(new SessionId(slot, index), session.ttl);
    }
    if (sent.acknowledged() < 0
        || sent.acknowledged() >= sent.sequence()
        || sent.sequence() > sent.acknowledged() + 1024) {
      return new Result.OutsideWindow();
    }
    OpenSession session = sessions.get(sent.session());
    if (session == null) {
      return new Result.SessionExpired();
    }
    if (!mayUse(session, sent.command(), by, node)) {
      return new Result.SessionExpired();
    }
    session.lastUsed = time;
    session.acknowledged = Math.max(session.acknowledged, sent.acknowledged());
    session.results.keySet().removeIf(sequence -> sequence <= session.acknowledged);
    if (sent.sequence() <= session.acknowledged) {
      return new Result.AlreadyAcknowledged();
    }
    if (sent.command().unwrap() instanceof Command.CloseSession
        && !session.results.containsKey(sent.sequence())) {
      sessions.remove(sent.session());
      return new Result.Done();
    }
    if (!session.results.containsKey(sent.sequence())) {
      session.results.put(sent.sequence(), change(sent.command()));
    }
    return session.results.get(sent.sequence());
  }

  private boolean mayUse(OpenSession session, Command sent, Principal by, String node) {
    return session.client.isEmpty()
        ? session.node.equals(node) && !(sent instanceof Command.Authorized a && a.choosesSession())
        : by.equals(session.user) || users.isUnrestricted(by);
  }

  private Result change(Command sent) {
    Principal principal = sent instanceof Command.Authorized by ? by.principal() : Principal.NOBODY;
    Command command = sent instanceof Command.Authorized by ? by.command() : sent;
    AccessControl.Verdict verdict = users.judge(principal, command);
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return new Result.NotPermitted(verdict);
    }
    sender = principal;
    if (command instanceof Command.RevokeLease revocation && !mayWriteKeysOf(revocation.id())) {
      return new Result.NotPermitted(AccessControl.Verdict.DENIED);
    }
    Result result = apply(command);
    past.put(revision, allKeys());
    return result;
  }

  private boolean mayWriteKeysOf(long lease) {
    return allKeys().stream()
        .filter(key -> key.lease() == lease)
        .allMatch(key -> users.mayWrite(sender, KeyRange.of(key.key())));
  }

  private Result apply(Command command) {
    if (command instanceof Command.Put put) {
      String key = new String(put.key(), UTF_8);
      KeyValue old = keys.get(key);
      if (!holds(put.condition(), old)) {
        return new Result.ConditionFailed(old == null ? 0 : old.modRevision());
      }
      long lease = put.lease();
      Result refusal = leaseRefusal(old, lease);
      if (refusal != null) {
        return refusal;
      }
      revision++;
      long created = old == null ? revision : old.createRevision();
      long version = old == null ? 1 : old.version() + 1;
      keys.put(key, new KeyValue(put.key(), put.value(), created, revision, version, lease));
      changes.add(new KeyChange(revision, put.key(), put.value(), created, version, lease));
      return new Result.Applied(revision, version, put.wantPrevious() ? old : null);
    }
    if (command instanceof Command.Delete delete) {
      KeyValue old = keys.get(new String(delete.key(), UTF_8));
      if (!holds(delete.condition(), old)) {
        return new Result.ConditionFailed(old == null ? 0 : old.modRevision());
      }
      if (old == null) {
        return new Result.NotFound();
      }
      keys.remove(new String(delete.key(), UTF_8));
      revision++;
      changes.add(KeyChange.deletion(revision, delete.key()));
      return new Result.Applied(revision, 0, delete.wantPrevious() ? old : null);
    }
    if (command instanceof Command.Transact transact) {
      return run(transact.transaction());
    }
    if (command instanceof Command.RaiseVersion raise) {
      if (raise.epoch() != epoch || nextMembers != null) {
        return new Result.ConditionFailed(epoch);
      }
      version = Math.max(version, raise.version());
    }
    if (command instanceof Command.GrantLease
        || command instanceof Command.RenewLeases
        || command instanceof Command.RevokeLease
        || command instanceof Command.Tick) {
      return applyToLeases(command);
    }
    if (command instanceof Command.SetAccess change) {
      if (change.access().revision() != users.access.revision() + 1) {
        return new Result.ConditionFailed(users.access.revision());
      }
      users.access = change.access();
    }
    if (command instanceof Command.ChangeMembers change) {
      if (change.expectedEpoch() == epoch && nextMembers == null) {
        nextMembers = new String(change.members(), UTF_8);
      }
      return new Result.Done();
    }
    if (command instanceof Command.Compact compact) {
      if (!users.isUnrestricted(sender)) {
        return new Result.NotPermitted(AccessControl.Verdict.DENIED);
      }
      if (compact.revision() > revision) {
        return new Result.FutureRevision(revision);
      }
      compactedThrough = Math.max(compactedThrough, compact.revision());
      changes.removeIf(change -> change.revision() <= compactedThrough);
      return new Result.Compacted(compactedThrough);
    }
    return new Result.Done();
  }

  private Result applyToLeases(Command command) {
    if (command instanceof Command.GrantLease grant) {
      if (leases.containsKey(grant.id())) {
        return new Result.LeaseExists();
      }
      OpenLease lease = new OpenLease();
      lease.ttl = Math.max(1_000, Math.min(9_000_000_000_000L, grant.ttlMillis()));
      lease.renewed = time;
      leases.put(grant.id(), lease);
      return new Result.LeaseGranted(grant.id(), lease.ttl);
    }
    if (command instanceof Command.RenewLeases renewal) {
      if (!renewal.ids().stream().filter(leases::containsKey).allMatch(this::mayWriteKeysOf)) {
        return new Result.NotPermitted(AccessControl.Verdict.DENIED);
      }
      List<Long> ttls = new ArrayList<>();
      for (long id : renewal.ids()) {
        OpenLease lease = leases.getOrDefault(id, new OpenLease());
        lease.renewed = time;
        ttls.add(lease.ttl);
      }
      return new Result.LeasesRenewed(ttls);
    }
    if (command instanceof Command.RevokeLease revocation) {
      if (!leases.containsKey(revocation.id())) {
        return new Result.LeaseNotFound();
      }
      end(revocation.id());
      return new Result.LeaseRevoked(revision);
    }
    return new Result.Done();
  }

  private static boolean holds(Condition condition, KeyValue old) {
    if (condition instanceof Condition.ModRevision expected) {
      return expected.revision() == (old == null ? 0 : old.modRevision());
    }
    return !(condition instanceof Condition.Absent && old != null)
        && !(condition instanceof Condition.Present && old == null);
  }

  private Result run(Transaction transaction) {
    List<Boolean> succeeded = new ArrayList<>();
    List<Transaction.Step> steps = new ArrayList<>();
    choose(transaction, succeeded, steps);
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Put put) {
        KeyValue old = keys.get(new String(put.key(), UTF_8));
        if (old == null && (put.keepsValue() || put.lease() == -1)) {
          return new Result.NotFound();
        }
        Result refusal = leaseRefusal(old, lease(put, old));
        if (refusal != null) {
          return refusal;
        }
      }
    }
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Read read
          && read.revision() > 0
          && (read.revision() <= compactedThrough || read.revision() > revision)) {
        return new Result.Unreadable(read.revision(), revision);
      }
    }
    int before = changes.size();
    List<Integer> deleted = new ArrayList<>();
    List<Query.RangeAnswer> answers = new ArrayList<>();
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Put put) {
        if (put.wantPrevious()) {
          answers.add(select(Selection.all(KeyRange.of(put.key())), allKeys(), 0));
        }
        String key = new String(put.key(), UTF_8);
        KeyValue old = keys.get(key);
        byte[] value = put.keepsValue() ? old.value() : put.value();
        long created = old == null ? revision + 1 : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        long lease = lease(put, old);
        keys.put(key, new KeyValue(put.key(), value, created, revision + 1, version, lease));
        changes.add(new KeyChange(revision + 1, put.key(), value, created, version, lease));
      } else if (step instanceof Transaction.Delete delete) {
        Query.RangeAnswer found = select(Selection.all(delete.range()), allKeys(), 0);
        if (delete.wantPrevious()) {
          answers.add(found);
        }
        for (KeyValue each : found.entries()) {
          keys.remove(new String(each.key(), UTF_8));
          changes.add(KeyChange.deletion(revision + 1, each.key()));
        }
        deleted.add(found.entries().size());
      } else if (step instanceof Transaction.Read read) {
        answers.add(
            select(
                read.selection(), read.revision() == 0 ? allKeys() : past.get(read.revision()), 0));
      }
    }
    revision += changes.size() > before ? 1 : 0;
    Result.Transacted outcome =
        new Result.Transacted(revision, changes.size() - before, succeeded, deleted);
    seen.add(new Seen(transaction, outcome, answers));
    return outcome;
  }

  private Result leaseRefusal(KeyValue old, long lease) {
    if (lease != 0 && !leases.containsKey(lease)) {
      return new Result.LeaseNotFound();
    }
    if (lease != 0 && (old == null || old.lease() != lease) && !mayWriteKeysOf(lease)) {
      return new Result.NotPermitted(AccessControl.Verdict.DENIED);
    }
    return null;
  }

  private static long lease(Transaction.Put put, KeyValue old) {
    return put.lease() == -1 ? old.lease() : put.lease();
  }

  private void choose(
      Transaction transaction, List<Boolean> succeeded, List<Transaction.Step> steps) {
    boolean holds = transaction.comparisons().stream().allMatch(this::holds);
    succeeded.add(holds);
    for (Transaction.Step step : holds ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.NestedTransaction nested) {
        choose(nested.transaction(), succeeded, steps);
      } else {
        steps.add(step);
      }
    }
  }

  private boolean holds(Transaction.Comparison comparison) {
    List<KeyValue> found = select(Selection.all(comparison.range()), allKeys(), 0).entries();
    if (found.isEmpty()) {
      return comparison.target() != Transaction.CompareTarget.VALUE
          && holds(comparison.relation(), Long.compare(0, comparison.number()));
    }
    return found.stream()
        .allMatch(
            key ->
                holds(
                    comparison.relation(),
                    switch (comparison.target()) {
                      case VERSION -> Long.compare(key.version(), comparison.number());
                      case CREATE_REVISION ->
                          Long.compare(key.createRevision(), comparison.number());
                      case MOD_REVISION -> Long.compare(key.modRevision(), comparison.number());
                      case LEASE -> Long.compare(key.lease(), comparison.number());
                      case VALUE ->
                          new String(key.value(), UTF_8)
                              .compareTo(new String(comparison.value(), UTF_8));
                    }));
  }

  private static boolean holds(Transaction.Relation relation, int order) {
    return switch (relation) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case GREATER -> order > 0;
    };
  }

  /** Returns the expected answer to a range query, without paging. */
  Query.Answer read(Query.Range query) {
    long at = query.revision() == -1 ? revision : query.revision();
    long oldest = Math.max(1, compactedThrough);
    return at < oldest || at > revision
        ? new Query.Unreadable(oldest, revision)
        : select(query.selection(), past.get(at), at);
  }

  private Query.RangeAnswer select(Selection selection, List<KeyValue> state, long at) {
    List<KeyValue> inRange =
        state.stream().filter(key -> contains(selection.range(), key.key())).toList();
    if (selection.content() == Selection.Content.COUNT) {
      return new Query.RangeAnswer(List.of(), false, inRange.size(), null, at, revision);
    }
    List<KeyValue> found = new ArrayList<>(inRange);
    found.removeIf(
        key ->
            isOutside(selection.modified(), key.modRevision())
                || isOutside(selection.created(), key.createRevision()));
    Comparator<KeyValue> order =
        switch (selection.sortTarget()) {
          case KEY -> Comparator.comparing(key -> new String(key.key(), UTF_8));
          case VERSION -> Comparator.comparing(KeyValue::version);
          case CREATE_REVISION -> Comparator.comparing(KeyValue::createRevision);
          case MOD_REVISION -> Comparator.comparing(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(key -> new String(key.value(), UTF_8));
        };
    found.sort(selection.descending() ? order.reversed() : order);
    boolean more = selection.limit() > 0 && found.size() > selection.limit();
    List<KeyValue> first = more ? found.subList(0, selection.limit()) : found;
    if (selection.content() == Selection.Content.KEYS
        && selection.sortTarget() != Selection.SortTarget.VALUE) {
      first =
          first.stream()
              .map(
                  key ->
                      new KeyValue(
                          key.key(),
                          new byte[0],
                          key.createRevision(),
                          key.modRevision(),
                          key.version(),
                          key.lease()))
              .toList();
    }
    return new Query.RangeAnswer(first, more, inRange.size(), null, at, revision);
  }

  private static boolean isOutside(Selection.Bounds bounds, long revision) {
    return revision < bounds.min() || (bounds.max() > 0 && revision > bounds.max());
  }

  static boolean contains(KeyRange range, byte[] bytes) {
    String key = new String(bytes, UTF_8);
    String from = new String(range.key(), UTF_8);
    String end = new String(range.end(), UTF_8);
    return end.isEmpty()
        ? key.equals(from)
        : key.compareTo(from) >= 0 && (end.equals("\0") || key.compareTo(end) < 0);
  }

  List<KeyValue> allKeys() {
    return new ArrayList<>(keys.values());
  }
}
