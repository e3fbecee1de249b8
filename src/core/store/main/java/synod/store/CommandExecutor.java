package synod.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;
import synod.store.mvcc.HistoryStore;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccWriter;
import synod.store.mvcc.RunningTransaction;
import synod.store.mvcc.ScanBudget;
import synod.store.mvcc.TransactionPath;

/**
 * Executes new commands (not retries) for the {@link KvStateMachine}, after checking their sender's
 * permissions. Revisions work as in etcd: each command that changes keys creates the next revision.
 * A failed condition or the deletion of a missing key creates no revision.
 *
 * <p>Every replica executes a command, so its effect must depend only on the log and the state. It
 * must not depend on a node's settings or clock. To refuse a command, return a result before you
 * change anything. Do not throw an exception, because that stops every replica.
 *
 * <p>The limits on requests, batches and the log count only the bytes of the request. A command
 * that enlarges a value must therefore limit the value's size by a constant, such as {@code
 * RequestLimits.DEFAULT_BYTES}.
 */
final class CommandExecutor {
  private final ChecksummedStore records;
  private final MvccWriter keys;
  private final HistoryStore history;
  private final Leases leases;
  private final int knownVersion;

  private AccessControl access;
  private int version;
  private Epoch epoch;
  private MemberAttributes attributes;

  /** Whether the current entry has replaced the members. */
  private boolean isEpochOver;

  /** The remaining budget for transaction comparisons in the current log entry. */
  private ScanBudget scans = new ScanBudget();

  private boolean hasWritten;

  /** The sender of the command being executed. */
  private Principal principal = Principal.NODE;

  CommandExecutor(
      ChecksummedStore records,
      MvccWriter keys,
      HistoryStore history,
      Leases leases,
      int version,
      int knownVersion) {
    this.records = records;
    this.keys = keys;
    this.history = history;
    this.leases = leases;
    this.version = version;
    this.knownVersion = knownVersion;
    access = AccessControl.decode(records.get(StoreKeys.access()));
    epoch = Epoch.load(records);
    attributes = MemberAttributes.load(records);
  }

  AccessControl access() {
    return access;
  }

  MemberAttributes attributes() {
    return attributes;
  }

  int version() {
    return version;
  }

  Epoch epoch() {
    return epoch;
  }

  /** Whether the current entry has executed a {@linkplain LeaderHistory#isWrite write}. */
  boolean hasWritten() {
    return hasWritten;
  }

  static Principal sender(Command sent) {
    return sent instanceof Command.Authorized authorized
        ? authorized.principal()
        : Principal.NOBODY;
  }

  void beginEntry() {
    scans = new ScanBudget();
    hasWritten = false;
    endExpiredLeases();
  }

  Result execute(Command sent) {
    principal = sender(sent);
    hasWritten |= LeaderHistory.isWrite(sent);
    AccessControl.Verdict verdict = access.authorize(principal, sent.unwrap());
    return verdict == AccessControl.Verdict.ALLOWED
        ? apply(sent.unwrap())
        : new Result.NotPermitted(verdict);
  }

  private Result apply(Command command) {
    return switch (command) {
      case Command.Put put -> put(put);
      case Command.Delete delete -> delete(delete);
      case Command.Transact transact -> transact(transact);
      case Command.Compact compact -> compact(compact);
      case Command.GrantLease grant -> grantLease(grant);
      case Command.RenewLeases renewal -> renewLeases(renewal);
      case Command.RevokeLease revocation -> revokeLease(revocation);
      case Command.SetAccess change -> setAccess(change);
      case Command.SetMemberAttributes change -> setMemberAttributes(change);
      case Command.RaiseVersion raise -> raiseVersion(raise);
      case Command.ChangeMembers change -> changeMembers(change);
      // The state machine handles these commands itself.
      case Command.KeepAlive _, Command.ReportState _, Command.Tick _ -> new Result.Done();
      case Command.OpenSession _ ->
          throw new IllegalStateException("opening a session is not a command in a session");
      case Command.CloseSession _ ->
          throw new IllegalStateException("closing a session has no result to store");
      case Command.Authorized _ ->
          throw new IllegalStateException("only the wrapped command is executed");
    };
  }

  /**
   * Whether a command is certain not to read the store. None of these commands affects the answer
   * for a later command. False is always safe, so a new command need not be listed here.
   */
  boolean needsNoReads(Command sent) {
    // An ordinary user's permission for a lease is checked against the lease's stored keys.
    boolean mayUseLeases = access.isUnrestricted(sender(sent));
    Command command = sent.unwrap();
    if (command instanceof Command.Put put) {
      return put.lease() == 0 || mayUseLeases;
    } else if (command instanceof Command.Transact transact) {
      Transaction transaction = transact.transaction();
      return transaction.comparisons().stream().allMatch(CommandExecutor::usesOnlyTheIndex)
          && transaction.success().stream().allMatch(step -> needsNoReads(step, mayUseLeases))
          && transaction.failure().stream().allMatch(step -> needsNoReads(step, mayUseLeases));
    }
    return command instanceof Command.Delete
        || command instanceof Command.KeepAlive
        || (command instanceof Command.RenewLeases && mayUseLeases);
  }

  private static boolean needsNoReads(Transaction.Step step, boolean mayUseLeases) {
    return step instanceof Transaction.Read // the data is read later, from a view
        || (step instanceof Transaction.Put put && (put.lease() == 0 || mayUseLeases))
        || (step instanceof Transaction.Delete delete && delete.range().isOneKey());
  }

  private static boolean usesOnlyTheIndex(Transaction.Comparison comparison) {
    return comparison.range().isOneKey() && comparison.target() != Transaction.CompareTarget.VALUE;
  }

  // Keys

  private Result put(Command.Put put) {
    KeyVersion current = keys.get(put.key());
    if (!holds(put.condition(), current)) {
      return conditionFailed(current);
    }
    Optional<Result> refusal = leaseRefusal(current == null ? 0 : current.lease(), put.lease());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    long keyVersion = keys.put(put.key(), put.value(), put.lease());
    keys.endRevision();
    return new Result.Applied(keys.revision(), keyVersion, null);
  }

  private Result delete(Command.Delete delete) {
    KeyVersion current = keys.get(delete.key());
    if (!holds(delete.condition(), current)) {
      return conditionFailed(current);
    }
    if (current == null) {
      return new Result.NotFound();
    }
    keys.delete(current);
    keys.endRevision();
    return new Result.Applied(keys.revision(), 0, null);
  }

  private static boolean holds(Command.Condition condition, @Nullable KeyVersion current) {
    return switch (condition) {
      case Command.Condition.None _ -> true;
      case Command.Condition.Absent _ -> current == null;
      case Command.Condition.Present _ -> current != null;
      case Command.Condition.ModRevision(long revision) ->
          revision == (current == null ? 0 : current.modRevision());
    };
  }

  private static Result conditionFailed(@Nullable KeyVersion current) {
    return new Result.ConditionFailed(current == null ? 0 : current.modRevision());
  }

  private Result transact(Command.Transact transact) {
    return new RunningTransaction(keys, this::leaseRefusal)
        .apply(
            new TransactionPath(transact.transaction(), keys.view(records), leases::isOpen, scans));
  }

  private Result compact(Command.Compact compact) {
    if (isRestricted()) {
      return new Result.NotPermitted(AccessControl.Verdict.DENIED);
    }
    if (compact.revision() > keys.revision()) {
      return new Result.FutureRevision(keys.revision());
    }
    history.compact(compact.revision());
    return new Result.Compacted(history.compactedThrough());
  }

  // Leases

  /** Removes expired leases, up to the limit for one log entry. */
  private void endExpiredLeases() {
    int deleted = 0;
    for (int ended = 0; ended < Leases.ENDED && deleted < Leases.ENDED; ended++) {
      long id = leases.firstExpired();
      if (id == 0) {
        return;
      }
      deleted += endLease(id);
    }
  }

  /** Ends a lease and deletes its keys in one revision. Returns the number of keys. */
  private int endLease(long id) {
    leases.visitKeys(id, key -> keys.delete(requireNonNull(keys.get(key))));
    leases.remove(id);
    return keys.endRevision();
  }

  private Result grantLease(Command.GrantLease grant) {
    String user = isRestricted() ? principal.user() : "";
    if (isRestricted() && !access.mayHoldMore(principal, leases.heldBy(user), leases.free())) {
      return new Result.TooManyLeases();
    }
    if (leases.isEnding(grant.id())) {
      endLease(grant.id());
    }
    return leases.grant(grant.id(), grant.ttlMillis(), user);
  }

  private Result renewLeases(Command.RenewLeases renewal) {
    for (long id : isRestricted() ? renewal.ids() : List.<Long>of()) {
      Optional<Result> refusal = leases.isOpen(id) ? writeRefusal(id) : Optional.empty();
      if (refusal.isPresent()) {
        return refusal.get();
      }
    }
    return leases.renew(renewal.ids());
  }

  private Result revokeLease(Command.RevokeLease revocation) {
    if (!leases.isOpen(revocation.id())) {
      return new Result.LeaseNotFound();
    }
    Optional<Result> refusal = writeRefusal(revocation.id());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    endLease(revocation.id());
    return new Result.LeaseRevoked(keys.revision());
  }

  /**
   * Checks whether a key may move between two leases (0 means no lease). Returns the error result,
   * or empty if the move is allowed.
   */
  private Optional<Result> leaseRefusal(long from, long to) {
    if (to != 0 && !leases.isOpen(to)) {
      return Optional.of(new Result.LeaseNotFound());
    }
    return to == 0 || to == from ? Optional.empty() : writeRefusal(to);
  }

  /**
   * Returns an error result if the sender may not write all keys of a lease. A client that may not
   * revoke a lease must not renew it or attach keys to it either.
   */
  private Optional<Result> writeRefusal(long lease) {
    AccessControl.Verdict verdict =
        access.authorizeAll(
            principal, leases.keys(lease, key -> requireNonNull(keys.get(key)).key()), true);
    return verdict == AccessControl.Verdict.ALLOWED
        ? Optional.empty()
        : Optional.of(new Result.NotPermitted(verdict));
  }

  /**
   * Whether the sender is an ordinary user. Such a user may not compact the history, and may hold
   * only a limited number of leases.
   */
  private boolean isRestricted() {
    return !access.isUnrestricted(principal);
  }

  // Cluster administration

  private Result setAccess(Command.SetAccess change) {
    AccessControl next = change.access();
    if (next.revision() != access.revision() + 1) {
      return new Result.ConditionFailed(access.revision());
    }
    records.put(StoreKeys.access(), records.get(StoreKeys.access()), next.encode());
    access = next;
    return new Result.Done();
  }

  private Result setMemberAttributes(Command.SetMemberAttributes change) {
    if (change.from() != attributes.revision()) {
      return new Result.ConditionFailed(attributes.revision());
    }
    attributes = new MemberAttributes(change.from() + 1, change.attributes());
    records.put(StoreKeys.attributes(), records.get(StoreKeys.attributes()), attributes.encode());
    return new Result.Done();
  }

  private Result raiseVersion(Command.RaiseVersion raise) {
    // This check comes first, so that a member of an older release that was just added keeps
    // running.
    if (isEpochOver || raise.epoch() != epoch.number()) {
      return new Result.ConditionFailed(epoch.number());
    }
    FeatureLevel.requireKnown(raise.version(), knownVersion);
    version = Math.max(version, raise.version());
    return new Result.Done();
  }

  Result changeMembers(Command.ChangeMembers change) {
    // The submitter reads the outcome from the next epoch.
    isEpochOver |= change.expectedEpoch() == epoch.number();
    return new Result.Done();
  }

  /** Starts the next epoch if the entry has changed the members. */
  void endEntry(long slot, byte[] entry) {
    if (isEpochOver) {
      isEpochOver = false;
      epoch = epoch.after(slot, entry);
      records.put(StoreKeys.epoch(), records.get(StoreKeys.epoch()), epoch.encode());
    }
  }
}
