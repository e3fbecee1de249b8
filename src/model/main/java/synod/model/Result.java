package synod.model;

import java.util.List;

/** The result of a command. Kept in the session table and returned to every retry. */
public sealed interface Result {
  /**
   * The write took place.
   *
   * @param revision the store's revision that it made
   * @param version the key's version after it; 0 after a delete
   * @param previous the key's previous value, if it was requested and there was one; null otherwise
   */
  record Applied(long revision, long version, KeyValue previous) implements Result {}

  /**
   * There was nothing to delete, or a transaction was to keep the value or the lease of a key that
   * doesn't exist; nothing changed.
   */
  record NotFound() implements Result {}

  /**
   * The condition didn't hold; nothing changed.
   *
   * @param modRevision the key's mod revision, 0 if it doesn't exist; for {@link Command.SetAccess}
   *     the present {@link AccessControl#revision}
   */
  record ConditionFailed(long modRevision) implements Result {}

  /**
   * A transaction's outcome. What it read isn't in it: {@link Transaction#reads} tells how to read
   * it, for a retry as well.
   *
   * @param revision the one that it made; the store's if it changed nothing
   * @param changes the number of keys that it changed
   * @param succeeded whether the comparisons held, for it and each nested transaction that was
   *     reached, in their order
   * @param deleted the number of keys that each {@link Transaction.Delete} deleted, in their order
   */
  record Transacted(long revision, int changes, List<Boolean> succeeded, List<Integer> deleted)
      implements Result {
    public Transacted {
      succeeded = List.copyOf(succeeded);
      deleted = List.copyOf(deleted);
    }
  }

  /**
   * A transaction was to read a revision that can't be read. Nothing changed.
   *
   * @param oldest the oldest revision that could be read: older ones are compacted
   * @param revision the store's: higher ones are in the future
   */
  record Unreadable(long oldest, long revision) implements Result {}

  /**
   * A transaction's comparisons and deletes had more keys than {@link
   * KvLimits#MAX_TRANSACTION_KEYS}, or more bytes to read than {@link
   * KvLimits#MAX_TRANSACTION_RANGE_BYTES}. Nothing changed.
   */
  record RangeTooLarge() implements Result {}

  /**
   * @param ttlMillis the ttl that the lease has
   */
  record LeaseGranted(long id, long ttlMillis) implements Result {}

  /** There is a lease with this id already. Nothing changed. */
  record LeaseExists() implements Result {}

  /** A limit on open leases is reached. Nothing changed. */
  record TooManyLeases() implements Result {}

  /**
   * @param ttlsMillis for each lease that was to be renewed its ttl; 0 if it is unknown or has
   *     ended
   */
  record LeasesRenewed(List<Long> ttlsMillis) implements Result {
    public LeasesRenewed {
      ttlsMillis = List.copyOf(ttlsMillis);
    }
  }

  /**
   * @param revision the one that deleted the lease's keys; the store's if it had none
   */
  record LeaseRevoked(long revision) implements Result {}

  /** The lease is unknown or has ended. Nothing changed. */
  record LeaseNotFound() implements Result {}

  /**
   * The lease has as many keys as can be deleted together: see {@link KvLimits#MAX_LEASE_SIZE}.
   * Nothing changed.
   */
  record LeaseFull() implements Result {}

  record SessionOpened(SessionId session, long ttlMillis) implements Result {}

  /** {@link Command.KeepAlive} and {@link Command.CloseSession} are done. */
  record Done() implements Result {}

  /**
   * The session is unknown or expired. This attempt changed nothing; it is unknown whether an
   * earlier one did.
   */
  record SessionExpired() implements Result {}

  /**
   * The session has acknowledged this command's result, which is therefore deleted. This attempt
   * changed nothing.
   */
  record AlreadyAcknowledged() implements Result {}

  /** A limit on open sessions is reached. Nothing changed. */
  record TooManySessions() implements Result {}

  /**
   * {@link Command.Compact} is done.
   *
   * @param compacted changes up to this revision can't be read any more
   */
  record Compacted(long compacted) implements Result {}

  /** There is no such revision yet to compact. Nothing changed. */
  record FutureRevision(long revision) implements Result {}

  /**
   * {@link Command.Configure} is done.
   *
   * @param epoch the one that begins behind it
   */
  record Configured(long epoch) implements Result {}

  /**
   * The members were to be replaced in another epoch than the present one. Nothing changed.
   *
   * @param epoch the one behind this command
   */
  record OtherEpoch(long epoch) implements Result {}

  /**
   * The command's sequence isn't one of the {@link KvLimits#SESSION_WINDOW} after the acknowledged
   * one that it carries. It changed nothing, and no retry of it ever will. Gateways refuse such
   * commands before they are proposed.
   */
  record OutsideWindow() implements Result {}

  /**
   * Users and roles don't allow it. Nothing changed.
   *
   * @param verdict why, as of the command's place in the log
   */
  record NotPermitted(AccessControl.Verdict verdict) implements Result {}
}
