package synod.model.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.model.KeyValue;

/**
 * The result of a command. The session table stores the result so that every retry receives it too.
 */
public sealed interface Result {
  /**
   * The write was applied.
   *
   * @param revision the revision that the write created
   * @param version the key's version after the write; 0 after a delete
   * @param previous the key's previous value if it was requested and existed; otherwise null
   */
  record Applied(long revision, long version, @Nullable KeyValue previous) implements Result {}

  /**
   * The key to delete does not exist, or a transaction tried to keep the value or lease of a key
   * that does not exist. Nothing changed.
   */
  record NotFound() implements Result {}

  /**
   * The condition did not hold. Nothing changed.
   *
   * @param modRevision the key's mod revision, or 0 if it does not exist; for {@link
   *     Command.SetAccess}, the current {@link AccessControl#revision}
   */
  record ConditionFailed(long modRevision) implements Result {}

  /**
   * The outcome of a transaction. It does not contain the data that the transaction read. {@link
   * TransactionAnalysis#reads} returns the queries that retrieve this data, even after a retry.
   *
   * @param revision the revision that the transaction created, or the store's revision if it
   *     changed nothing
   * @param changes the number of keys changed
   * @param succeeded whether the comparisons held, for the transaction and then for each nested
   *     transaction that was reached, in order
   * @param deleted the number of keys deleted by each {@link Transaction.Delete}, in order
   */
  record Transacted(long revision, int changes, List<Boolean> succeeded, List<Integer> deleted)
      implements Result {
    public Transacted {
      succeeded = List.copyOf(succeeded);
      deleted = List.copyOf(deleted);
    }
  }

  /**
   * A transaction tried to read a compacted or future revision. Nothing changed.
   *
   * @param requested the first such revision in the chosen branches
   * @param revision the store's current revision
   */
  record Unreadable(long requested, long revision) implements Result {}

  /**
   * The lease was granted.
   *
   * @param ttlMillis the TTL that was granted
   */
  record LeaseGranted(long id, long ttlMillis) implements Result {}

  /** A lease with this id already exists. Nothing changed. */
  record LeaseExists() implements Result {}

  /** An ordinary user has reached their lease limit. Nothing changed. */
  record TooManyLeases() implements Result {}

  /**
   * The transaction was rejected because its comparisons had to scan too many keys or values.
   * Earlier transactions in the same log entry count towards the limit. Nothing changed.
   */
  record TooExpensive() implements Result {}

  /**
   * The result of renewing leases.
   *
   * @param ttlsMillis the TTL of each lease in the command, in order; 0 for a lease that is unknown
   *     or has ended
   */
  record LeasesRenewed(List<Long> ttlsMillis) implements Result {
    public LeasesRenewed {
      ttlsMillis = new LongList(ttlsMillis);
    }
  }

  /**
   * The lease was revoked.
   *
   * @param revision the revision that deleted the lease's keys, or the store's revision if the
   *     lease had no keys
   */
  record LeaseRevoked(long revision) implements Result {}

  /** The lease is unknown or has ended. Nothing changed. */
  record LeaseNotFound() implements Result {}

  record SessionOpened(SessionId session, long ttlMillis) implements Result {}

  /**
   * Success, for commands that return no data, such as {@link Command.KeepAlive} or {@link
   * Command.CloseSession}.
   */
  record Done() implements Result {}

  /**
   * The session is unknown or expired. This attempt changed nothing, but an earlier attempt may
   * have been applied.
   */
  record SessionExpired() implements Result {}

  /**
   * The command's result has been discarded, because the session already acknowledged it. This
   * attempt changed nothing.
   */
  record AlreadyAcknowledged() implements Result {}

  /** A limit on the number of open sessions has been reached. Nothing changed. */
  record TooManySessions() implements Result {}

  /**
   * {@link Command.Compact} succeeded.
   *
   * @param compacted changes up to this revision can no longer be read
   */
  record Compacted(long compacted) implements Result {}

  /** The revision to compact is above the store's current {@code revision}. Nothing changed. */
  record FutureRevision(long revision) implements Result {}

  /**
   * The command's sequence number is outside the window of {@link KvLimits#SESSION_WINDOW} numbers
   * that follow its acknowledged sequence number. Nothing changed, and a retry has the same result.
   * Gateways reject such commands before proposing them.
   */
  record OutsideWindow() implements Result {}

  /**
   * The sender lacks permission. Nothing changed.
   *
   * @param verdict the reason, as of the command's position in the log
   */
  record NotPermitted(AccessControl.Verdict verdict) implements Result {}
}
