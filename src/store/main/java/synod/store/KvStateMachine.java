package synod.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import synod.bytes.CodecException;
import synod.model.AccessControl;
import synod.model.Command;
import synod.model.FormatVersion;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.Result;
import synod.model.SessionId;
import synod.store.backend.Changes;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.RecordHash;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;
import synod.store.expiry.Session;
import synod.store.expiry.Sessions;
import synod.store.log.AppliedCommand;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.log.LogClock;
import synod.store.log.SessionCommand;
import synod.store.mvcc.EntryBudget;
import synod.store.mvcc.History;
import synod.store.mvcc.Keys;
import synod.store.mvcc.Ranges;
import synod.store.mvcc.RunningTransaction;

/**
 * The replicated state machine. It applies each log entry once, in order, to the keys, leases and
 * sessions in a store. The state depends only on the entries, so all replicas have the same state
 * after the same slot, regardless of how the entries were grouped or how often a replica restarted.
 *
 * <p>Revisions work as in etcd: each command that changes keys creates the next revision. A failed
 * condition or the deletion of a missing key creates none.
 *
 * <p>A retry of an applied command is not applied again; it gets the result of the first attempt. A
 * command whose session is unknown, expired or closed is never applied. Sessions expire in log
 * time, which is carried by the entries and advances by at most {@link LogClock#MAX_STEP_MILLIS}
 * per entry; a no-op does not advance it. Closing a session deletes its results, including the
 * result of closing it, so a retry of {@link Command.CloseSession} gets {@link
 * Result.SessionExpired}, which the client treats like {@link Result.Done}.
 *
 * <p>Not thread-safe. Calls may block on the store unless {@link #mayBlock} returns false. After a
 * method that changes the state has thrown (except for a wrong first slot), the instance is
 * unusable; a new instance on the same store continues from the last commit.
 */
public final class KvStateMachine {

  /**
   * Once uncommitted changes exceed this size, they are committed before the next entry is applied.
   */
  static final int MAX_UNCOMMITTED_BYTES = 4 * 1024 * 1024;

  /**
   * The number of a lease's keys for which write permission is checked when a client renews the
   * lease or attaches a key to it. A client that may not revoke a lease must not fill it either.
   * Checking some keys is enough, because each key passed the same check when it was attached.
   */
  private static final int JOINED = 16;

  /** Added to an entry's size where {@link #log} counts bytes, so that no-ops count too. */
  public static final int LOG_OVERHEAD_BYTES = 16;

  /** A new result of up to this many bytes is reported even if the limit on results is reached. */
  private static final int SMALL_RESULT_BYTES = 1024;

  private final OrderedStore store;
  private final int known;
  private final Changes changes;
  private final Scrub scrub;
  private final ChecksummedStore records;
  private final History history;
  private final Keys keys;
  private final Ranges ranges;
  private final Leases leases;
  private final Sessions sessions;
  private final Restores restores;
  private final EntryBudget budget = new EntryBudget();
  private final ReplicaComparison agreement = new ReplicaComparison();
  private final Command.Visitor<Result> effect = new Effect();
  private AccessControl access;

  /** The sender of the command being applied. */
  private Principal principal = Principal.NODE;

  private long applied;
  private long revision;
  private long logTime;
  private int version;
  private Epoch epoch;

  /** The members of the next epoch if the current entry has replaced them; otherwise null. */
  private byte[] nextMembers;

  /** The bytes of results that the current call of {@link #apply} may still return. */
  private long resultBytesLeft;

  private boolean failed;

  /**
   * Loads the state from a store. A new store is at slot 0 and revision 1.
   *
   * @throws CodecException if the stored state is malformed or has an unsupported format
   */
  public KvStateMachine(OrderedStore store) {
    this(store, FormatVersion.LATEST);
  }

  /**
   * @param known the highest {@link FormatVersion} to accept; tests pass one above {@link
   *     FormatVersion#LATEST} to act as a newer program
   */
  public KvStateMachine(OrderedStore store, int known) {
    this.store = store;
    this.known = known;
    StateRecord state = StateRecord.load(store);
    requireKnown(state.version());
    changes = new Changes(store);
    scrub = new Scrub(store);
    records = new ChecksummedStore(changes, scrub, state.sum());
    history = new History(store, records, state);
    leases = Leases.load(store, records, state.logTime());
    keys = new Keys(store, records, history, leases);
    ranges = new Ranges(store, history);
    sessions = Sessions.load(store, records);
    restores = Restores.load(store);
    access = AccessControl.decode(store.get(StoreKeys.access()));
    applied = state.applied();
    revision = state.revision();
    logTime = state.logTime();
    version = state.version();
    epoch = Epoch.load(store);
    agreement.remember(applied, fingerprint(state.encode()));
  }

  /**
   * Applies chosen entries, and commits their changes atomically together with the entries and the
   * applied slot. Large runs are split into several commits at entry boundaries. A commit may not
   * be durable until {@link OrderedStore#flush()}.
   *
   * @param firstSlot the first entry's slot, which must be {@link #applied()} + 1
   * @param entries the entries of consecutive slots, encoded by {@link EntryCodec}; shared and
   *     never modified
   * @return the results of all commands, in log order
   * @throws IllegalStateException if {@code firstSlot} is not the next slot; nothing has changed
   * @throws CodecException if an entry cannot be decoded. It must not be skipped, because replicas
   *     that can decode it would diverge from those that cannot
   */
  public List<AppliedCommand> apply(long firstSlot, List<byte[]> entries) {
    return apply(firstSlot, entries, origin -> true, Long.MAX_VALUE);
  }

  /**
   * Like {@link #apply(long, List)}, with a limit on the memory of the results: a command of a few
   * bytes can have a result of megabytes. The limit has no effect on the state.
   *
   * @param isWanted selects, by their node's name, the gateways whose commands are returned
   * @param maxResultBytes once the results exceed this size, repeated commands and commands with
   *     large results are returned without a result
   */
  public List<AppliedCommand> apply(
      long firstSlot, List<byte[]> entries, Predicate<String> isWanted, long maxResultBytes) {
    requireUsable();
    if (firstSlot != applied + 1) {
      throw new IllegalStateException(
          "slot " + firstSlot + " can't be applied: the next one is " + (applied + 1));
    }
    List<AppliedCommand> results = new ArrayList<>();
    if (entries.isEmpty()) {
      return results;
    }
    failed = true;
    resultBytesLeft = maxResultBytes;
    byte[] state = null;
    for (byte[] entry : entries) {
      applied++;
      applyEntry(entry, isWanted, results);
      sessions.endEntry();
      history.endEntry();
      changes.put(StoreKeys.log(applied), entry);
      state = state();
      agreement.remember(applied, fingerprint(state));
      if (changes.bytes() > MAX_UNCOMMITTED_BYTES) {
        commit(state);
        if (store.wantsWrite()) {
          store.write();
        }
      }
    }
    commit(state);
    failed = false;
    return results;
  }

  /**
   * Whether {@link #apply} may block on the disk or take long for these entries.
   *
   * @param entries the entries after {@link #applied()}
   */
  public boolean mayBlock(List<byte[]> entries) {
    return true;
  }

  /** Whether {@link #read} may block on the disk for this query, or take long. */
  public boolean mayBlock(Query query) {
    return true;
  }

  /** See {@link OrderedStore#wantsWrite}. */
  public boolean wantsWrite() {
    return store.wantsWrite();
  }

  /** See {@link OrderedStore#write}. */
  public void write() {
    requireUsable();
    store.write();
  }

  /** The last slot applied, 0 before the first. */
  public long applied() {
    return applied;
  }

  /** The revision of the latest change; 1 before the first change, as in etcd. */
  public long revision() {
    return revision;
  }

  /**
   * The log time in milliseconds, which determines when sessions and leases expire; negative before
   * the first entry.
   */
  public long logTime() {
    return logTime;
  }

  /**
   * The log time after which the next lease expires unless it is renewed; {@link Long#MAX_VALUE} if
   * there are no leases.
   */
  public long nextLeaseEnd() {
    return leases.nextEnd();
  }

  /** The cluster's current {@link FormatVersion}. */
  public int version() {
    return version;
  }

  /** The users and roles, and what they may do. */
  public AccessControl access() {
    return access;
  }

  /** The members that decide on the next slot. */
  public Epoch epoch() {
    return epoch;
  }

  /** Changes up to this revision are compacted: they can't be read any more. */
  public long compacted() {
    return history.compacted();
  }

  /** The size in bytes of the history, including compacted changes that aren't deleted yet. */
  public long historyBytes() {
    return history.bytes();
  }

  /** Whether compacted changes are still to be deleted. */
  public boolean isSweeping() {
    return history.isSweeping();
  }

  /** How this replica compares with the others. */
  public ReplicaComparison agreement() {
    return agreement;
  }

  /** This replica's report on its current state, for others to compare. */
  public Command.ReportState report() {
    return new Command.ReportState(applied, fingerprint(state()));
  }

  /**
   * Scans about this many more bytes of a scrub, which verifies that the store contains exactly the
   * state that the log produced.
   *
   * @return empty while the scrub is in progress; then whether the store is intact
   */
  public Optional<Boolean> scrub(long maxBytes) {
    requireUsable();
    return scrub.step(maxBytes, records.sum());
  }

  /**
   * Returns the answer that a retry of a command would get now: its result if it was applied,
   * {@link Result.SessionExpired} or {@link Result.AlreadyAcknowledged}. These answers are final,
   * except that a result may later be acknowledged or expire.
   *
   * @return empty if the command has not been applied yet, or if this replica has not reached the
   *     slot that opens the session
   */
  public Optional<Result> lookup(SessionId id, long sequence) {
    requireUsable();
    if (id.slot() > restores.sessionNumber(applied)) {
      return Optional.empty();
    }
    Session session = sessions.get(id);
    return session == null
        ? Optional.of(new Result.SessionExpired())
        : sessions.answer(session, sequence);
  }

  /**
   * Whether a revision below the current one never existed in this store. A client can only have
   * obtained such a revision from the cluster that a backup came from, and may have seen changes
   * there that are missing here. See {@link Renumbering}.
   */
  public boolean neverHad(long aRevision) {
    return restores.leftOut(aRevision);
  }

  /** Answers a query from the current state. The query must be within {@link KvLimits}. */
  public Query.Answer read(Query query) {
    requireUsable();
    if (query instanceof Query.Get get) {
      return keys.read(get, revision);
    }
    if (query instanceof Query.ListKeys list) {
      return keys.list(list, revision);
    }
    if (query instanceof Query.Range range) {
      return ranges.read(range, revision);
    }
    if (query instanceof Query.ListChanges list) {
      return history.list(list, revision);
    }
    if (query instanceof Query.ListSessions list) {
      return sessions.list(list, logTime, revision);
    }
    if (query instanceof Query.GetLease get) {
      return leases.read(get, revision);
    }
    if (query instanceof Query.ListLeases list) {
      return leases.list(list, revision);
    }
    if (query instanceof Query.Revisions) {
      return new Query.RevisionsAnswer(history.compacted(), revision);
    }
    throw new IllegalArgumentException("no such query: " + query.getClass().getName());
  }

  /**
   * Returns the applied entries of consecutive slots.
   *
   * @param from the first slot
   * @param maxBytes the maximum total size, counting {@link #LOG_OVERHEAD_BYTES} extra per entry;
   *     the first entry is always returned
   * @return empty if the entry for {@code from} is not stored
   */
  public List<byte[]> log(long from, int maxBytes) {
    requireUsable();
    List<byte[]> entries = new ArrayList<>();
    if (from < 1 || from > applied) {
      return entries;
    }
    long bytes = 0;
    try (OrderedStore.Cursor cursor =
        store.scan(StoreKeys.log(from), StoreKeys.end(StoreKeys.LOG))) {
      while (cursor.next() && StoreKeys.slot(cursor.key()) == from + entries.size()) {
        byte[] entry = cursor.value();
        bytes += entry.length + LOG_OVERHEAD_BYTES;
        if (bytes > maxBytes && !entries.isEmpty()) {
          break;
        }
        entries.add(entry);
      }
    }
    return entries;
  }

  /**
   * Deletes the chosen entries below a slot.
   *
   * @param below at most one more than the last slot that a {@linkplain OrderedStore#flush() flush}
   *     has made durable
   */
  public void trimLog(long below) {
    requireUsable();
    if (below > applied + 1) {
      throw new IllegalArgumentException("slot " + (below - 1) + " is not applied yet");
    }
    store.deleteRange(StoreKeys.log(0), StoreKeys.log(below));
  }

  /** Returns the {@link StateDigest} of the current state. Reads the whole store. */
  public byte[] digest() {
    requireUsable();
    return StateDigest.of(store);
  }

  /**
   * Starts computing the digest of the current state incrementally. The caller must close the
   * result.
   */
  public StateDigest beginDigest() {
    requireUsable();
    return new StateDigest(store);
  }

  private void commit(byte[] state) {
    changes.put(StoreKeys.state(), state);
    changes.commit();
  }

  private byte[] state() {
    return new StateRecord(
            applied,
            revision,
            logTime,
            version,
            history.compacted(),
            history.oldest(),
            history.bytes(),
            records.sum())
        .encode();
  }

  private static long fingerprint(byte[] state) {
    return RecordHash.of(StoreKeys.state(), state);
  }

  private void applyEntry(byte[] entry, Predicate<String> isWanted, List<AppliedCommand> results) {
    if (EntryCodec.isNoOp(entry)) {
      return;
    }
    EntryCodec.Contents contents = EntryCodec.decode(entry);
    logTime = advance(logTime, contents.timestampMillis());
    budget.beginEntry();
    sessions.beginEntry(logTime);
    long opening = restores.sessionNumber(applied);
    leases.beginEntry(logTime, opening).forEach(this::deleteTogether);
    int index = 0;
    for (CommandCodec.Batch batch : contents.batches()) {
      boolean isReported = isWanted.test(batch.origin());
      for (SessionCommand command : batch.commands()) {

        boolean hasRoom = isReported && resultBytesLeft > 0;
        Result result =
            applyOnce(command, new SessionId(opening, index++), batch.origin(), hasRoom);
        if (command.command() instanceof Command.ReportState report) {
          agreement.compare(batch.origin(), report);
        }
        if (isReported) {
          int bytes = result == null ? 0 : Sessions.expectedSize(result);
          resultBytesLeft -= bytes;
          Result kept = hasRoom || bytes <= SMALL_RESULT_BYTES ? result : null;
          results.add(
              new AppliedCommand(
                  batch.origin(), batch.incarnation(), command.tag(), applied, kept));
        }
      }
    }
    if (EntryCodec.endsEpoch(entry, epoch.number())) {
      beginEpoch();
    }
  }

  /** A membership change that had no effect also starts a new epoch, with the same members. */
  private void beginEpoch() {
    byte[] members = nextMembers == null ? epoch.members() : nextMembers;
    nextMembers = null;
    epoch = new Epoch(epoch.number() + 1, applied + 1, members);
    byte[] key = StoreKeys.epoch();
    records.put(key, records.get(key), epoch.encode());
  }

  /** Deletes the keys of a lease that has ended, in one revision. */
  private void deleteTogether(List<byte[]> ofLease) {
    ofLease.forEach(key -> keys.remove(key, revision + 1));
    revision += ofLease.isEmpty() ? 0 : 1;
  }

  private static long advance(long logTime, long proposed) {
    if (logTime == StateRecord.NO_TIME) {
      return proposed;
    }
    return Math.max(logTime, Math.min(proposed, logTime + LogClock.MAX_STEP_MILLIS));
  }

  /**
   * @param opened the id of the session that the command opens, if it opens one
   * @param node the node whose gateway sent it
   * @param loadsRepeat if false, a repeated command returns null instead of its stored result
   */
  private Result applyOnce(
      SessionCommand sent, SessionId opened, String node, boolean loadsRepeat) {
    Command command = sent.command().bare();
    if (command instanceof Command.OpenSession open) {
      Session.Holder holder = new Session.Holder(open.client(), node, sender(sent.command()));
      Result refusal = holder.isClient() ? sessions.refusal(holder.user(), access) : null;
      return refusal != null ? refusal : sessions.open(opened, open.ttlMillis(), holder, logTime);
    }
    if (!KvLimits.inWindow(sent.sequence(), sent.acknowledged())) {
      return new Result.OutsideWindow();
    }
    Session session = sessions.get(sent.session());
    if (session == null) {
      return new Result.SessionExpired();
    }
    if (!session.admits(sent.command(), node, access)) {
      return new Result.SessionExpired();
    }
    sessions.renew(session, logTime);
    sessions.acknowledge(session, sent.acknowledged());
    if (!loadsRepeat && session.keeps(sent.sequence())) {
      return null;
    }
    Optional<Result> repeated = sessions.answer(session, sent.sequence());
    if (repeated.isPresent()) {
      return repeated.get();
    }
    if (command instanceof Command.CloseSession) {
      sessions.close(session);
      return new Result.Done();
    }
    Result result = change(sent.command());
    sessions.record(session, sent.sequence(), result);
    return result;
  }

  private static Principal sender(Command sent) {
    return sent instanceof Command.Authorized authorized
        ? authorized.principal()
        : Principal.NOBODY;
  }

  private Result change(Command sent) {
    principal = sender(sent);
    Command command = sent.bare();
    AccessControl.Verdict verdict = access.judge(principal, command);
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return new Result.NotPermitted(verdict);
    }
    Result result = command.accept(effect);
    if (result instanceof Result.Applied
        || (result instanceof Result.Transacted done && done.changes() > 0)) {
      revision++;
    }
    return result;
  }

  /** Applies a command of an open session, whose expiry is already renewed. */
  private final class Effect implements Command.Visitor<Result> {
    @Override
    public Result put(Command.Put put) {
      return keys.put(put, revision + 1, lease -> whyNotWrite(lease, JOINED));
    }

    @Override
    public Result delete(Command.Delete delete) {
      return keys.delete(delete, revision + 1);
    }

    @Override
    public Result transact(Command.Transact transact) {
      return new RunningTransaction(
              keys, history, leases, budget, revision, lease -> whyNotWrite(lease, JOINED))
          .apply(transact.transaction());
    }

    @Override
    public Result openSession(Command.OpenSession open) {
      throw new IllegalStateException("a session is opened outside of any session");
    }

    @Override
    public Result keepAlive() {
      return new Result.Done();
    }

    @Override
    public Result closeSession() {
      throw new IllegalStateException("the end of a session has no place in it");
    }

    @Override
    public Result compact(Command.Compact compact) {
      return isLimited()
          ? new Result.NotPermitted(AccessControl.Verdict.DENIED)
          : KvStateMachine.this.compact(compact.revision());
    }

    @Override
    public Result grantLease(Command.GrantLease grant) {
      // A user's leases are counted together, regardless of the client's address.
      String client = isLimited() ? "user " + principal.user() : grant.client();
      if (isLimited() && !access.mayHoldMore(principal, leases.heldBy(client), leases.free())) {
        return new Result.TooManyLeases();
      }
      if (leases.isEnding(grant.id())) {
        if (!budget.take(leases.size(grant.id()))) {
          return new Result.RangeTooLarge();
        }
        deleteTogether(leases.end(grant.id()));
      }
      return leases.grant(grant.id(), grant.ttlMillis(), client);
    }

    @Override
    public Result renewLeases(Command.RenewLeases renewal) {
      for (long id : isLimited() ? renewal.ids() : List.<Long>of()) {
        Result refusal = leases.isOpen(id) ? whyNotWrite(id, JOINED) : null;
        if (refusal != null) {
          return refusal;
        }
      }
      return leases.renew(renewal.ids());
    }

    @Override
    public Result revokeLease(Command.RevokeLease revocation) {
      if (!leases.isOpen(revocation.id())) {
        return new Result.LeaseNotFound();
      }
      if (!budget.take(leases.size(revocation.id()))) {
        return new Result.RangeTooLarge();
      }
      Result refusal = whyNotWrite(revocation.id(), Integer.MAX_VALUE);
      if (refusal != null) {
        return refusal;
      }
      deleteTogether(leases.end(revocation.id()));
      return new Result.LeaseRevoked(revision);
    }

    @Override
    public Result raiseVersion(Command.RaiseVersion raise) {
      requireKnown(raise.version());
      version = Math.max(version, raise.version());
      return new Result.Done();
    }

    @Override
    public Result reportState(Command.ReportState report) {
      return new Result.Done();
    }

    @Override
    public Result tick() {
      return new Result.Done();
    }

    @Override
    public Result setAccess(Command.SetAccess change) {
      AccessControl next = change.access();
      if (next.revision() != access.revision() + 1) {
        return new Result.ConditionFailed(access.revision());
      }
      records.put(StoreKeys.access(), records.get(StoreKeys.access()), next.encode());
      access = next;
      return new Result.Done();
    }

    @Override
    public Result authorized(Command.Authorized authorized) {
      throw new IllegalStateException("it is applied as the command that it carries");
    }

    @Override
    public Result configure(Command.Configure change) {
      long next = epoch.number() + 1;
      if (change.from() != epoch.number() || nextMembers != null) {
        return new Result.OtherEpoch(nextMembers == null ? epoch.number() : next);
      }
      nextMembers = change.members();
      return new Result.Configured(next);
    }
  }

  /**
   * Whether the current principal is an ordinary user, who may not compact and whose leases are
   * limited.
   */
  private boolean isLimited() {
    return !access.isUnrestricted(principal);
  }

  /**
   * Returns a refusal if the current principal may not write the first {@code limit} keys of a
   * lease; otherwise null.
   */
  private Result whyNotWrite(long lease, int limit) {
    if (access.isUnrestricted(principal)) {
      return null;
    }
    for (byte[] key : leases.keys(lease, limit)) {
      AccessControl.Verdict verdict = access.judge(principal, KeyRange.of(key), true);
      if (verdict != AccessControl.Verdict.ALLOWED) {
        return new Result.NotPermitted(verdict);
      }
    }
    return null;
  }

  private Result compact(long upTo) {
    if (upTo > revision) {
      return new Result.FutureRevision(revision);
    }
    history.compact(upTo);
    return new Result.Compacted(history.compacted());
  }

  private void requireKnown(int needed) {
    FormatVersion.requireKnown(needed, known);
  }

  private void requireUsable() {
    if (failed) {
      throw new IllegalStateException("an earlier apply failed: reopen the store");
    }
  }
}
