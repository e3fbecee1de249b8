package synod.model.internal;

import java.util.Locale;
import java.util.Optional;

/**
 * Request validation rules that are the same on every node. For the configurable limits, see {@link
 * RequestLimits}. A gateway first checks every request against these rules. Each check returns a
 * one-sentence description of the violation, or empty if there is none. Thread-safe.
 */
public final class KvLimits {
  /** Maximum depth of nested transactions, which are decoded and applied recursively. */
  public static final int MAX_NESTING = 128;

  /** Maximum number of entries in one page of a list. The minimum is 1. */
  public static final int MAX_LIST_LIMIT = 1_000;

  /**
   * Maximum total size of a page's keys and values in bytes, except that the first entry is always
   * included.
   */
  public static final int MAX_PAGE_BYTES = 1024 * 1024;

  /** Minimum TTL of a session or lease. A session's TTL is how long it stays open while unused. */
  public static final long MIN_TTL_MILLIS = 1_000;

  /** Maximum TTL of a session: one day. */
  public static final long MAX_TTL_MILLIS = 24 * 60 * 60 * 1_000;

  /** Maximum TTL of a lease: about 285 years, as in etcd. */
  public static final long MAX_LEASE_TTL_MILLIS = 9_000_000_000_000L;

  /** Maximum number of leases that one command renews. The minimum is 1. */
  public static final int MAX_RENEWALS = 1_000;

  /** Maximum encoded size of the list of members, including their addresses. */
  public static final int MAX_MEMBERS_BYTES = 64 * 1024;

  /**
   * Maximum difference between a command's sequence number and its acknowledged sequence number.
   */
  public static final int SESSION_WINDOW = 1024;

  /**
   * The sequence number that is reserved for closing a session. Because it is the highest possible
   * value, such a request needs only the session ID and acknowledges all of the session's results.
   */
  public static final long CLOSING_SEQUENCE = Long.MAX_VALUE;

  private KvLimits() {}

  /** Describes why a command is invalid; empty if it is valid. */
  public static Optional<String> check(Command command) {
    return switch (command) {
      case Command.Put put ->
          checkKeyWrite(put).or(() -> outside("the lease", put.lease(), 0, Long.MAX_VALUE));
      case Command.Delete delete -> checkKeyWrite(delete);
      case Command.Transact transact -> TransactionCheck.check(transact.transaction());
      case Command.OpenSession open ->
          outside("the session's ttl (ms)", open.ttlMillis(), MIN_TTL_MILLIS, MAX_TTL_MILLIS);
      case Command.Compact compact ->
          compact.revision() >= 1
              ? Optional.empty()
              : Optional.of(
                  "the revision to compact is " + compact.revision() + "; it is at least 1");
      case Command.GrantLease grant ->
          outside("the lease's id", grant.id(), 0, Long.MAX_VALUE)
              .or(
                  () ->
                      outside(
                          "the lease's ttl (ms)",
                          grant.ttlMillis(),
                          MIN_TTL_MILLIS,
                          MAX_LEASE_TTL_MILLIS));
      case Command.RenewLeases renewal ->
          outside("the number of leases", renewal.ids().size(), 1, MAX_RENEWALS);
      case Command.SetAccess change ->
          outside(
              "the size of all users and roles", change.payloadBytes(), 0, AccessControl.MAX_BYTES);
      case Command.Authorized authorized -> check(authorized.command());
      case Command.SetMemberAttributes change ->
          tooLong("the members' attributes", change.attributes(), MAX_MEMBERS_BYTES);
      case Command.ChangeMembers change ->
          tooLong("the list of members", change.members(), MAX_MEMBERS_BYTES);
      case Command.KeepAlive _,
          Command.CloseSession _,
          Command.RevokeLease _,
          Command.RaiseVersion _,
          Command.ReportState _,
          Command.Tick _ ->
          Optional.empty();
    };
  }

  /** Describes why a query is invalid; empty if it is valid. */
  public static Optional<String> check(Query query) {
    return switch (query) {
      case Query.Get get -> checkKey(get.key());
      case Query.ListChanges list ->
          outside("the revision", list.from(), 1, Long.MAX_VALUE)
              .or(() -> outside("the position", list.position(), 0, Integer.MAX_VALUE))
              .or(() -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT));
      case Query.Range range ->
          checkSelection(range.selection())
              .or(
                  () ->
                      outside("the revision", range.revision(), Query.Range.LATEST, Long.MAX_VALUE))
              .or(
                  () ->
                      outside(
                          "the number of changes", range.changes(), 0, Query.Range.ALL_CHANGES));
      case Query.ListSessions list -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
      case Query.GetLease get -> outside("the limit", get.limit(), 0, MAX_LIST_LIMIT);
      case Query.ListLeases list -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
      case Query.Revisions _, Query.OfCluster _ -> Optional.empty();
    };
  }

  /**
   * Describes why a command's sequence numbers are invalid; empty if they are valid. The state
   * machine also refuses such commands, with {@link Result.OutsideWindow}.
   */
  public static Optional<String> checkSequence(long sequence, long acknowledged) {
    if (inWindow(sequence, acknowledged)) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "sequence %d does not fit acknowledged %d: sequences start at 1, and the acknowledged"
                + " one is at least 0 and 1 to %d below the sequence",
            sequence,
            acknowledged,
            SESSION_WINDOW));
  }

  static Optional<String> checkKey(byte[] key) {
    if (key.length == 0) {
      return Optional.of("the key is empty; it has at least 1 byte");
    }
    return Optional.empty();
  }

  static Optional<String> checkSelection(Selection selection) {
    return checkKey(selection.range().key())
        .or(() -> outside("the limit", selection.limit(), 0, Integer.MAX_VALUE));
  }

  private static Optional<String> checkKeyWrite(Command.KeyWrite write) {
    return checkKey(write.key()).or(() -> checkCondition(write.condition()));
  }

  private static Optional<String> checkCondition(Command.Condition condition) {
    if (condition instanceof Command.Condition.ModRevision expected && expected.revision() < 0) {
      return Optional.of("the expected revision is " + expected.revision() + "; it is at least 0");
    }
    return Optional.empty();
  }

  private static Optional<String> tooLong(String what, byte[] bytes, int max) {
    return bytes.length <= max
        ? Optional.empty()
        : Optional.of(what + " has " + bytes.length + " bytes; at most " + max + " are allowed");
  }

  static Optional<String> outside(String what, long value, long min, long max) {
    return value >= min && value <= max
        ? Optional.empty()
        : Optional.of(what + " is " + value + "; it must be from " + min + " to " + max);
  }

  /**
   * Whether a command's sequence number is within the window that follows its acknowledged sequence
   * number. The check is stateless, so all copies of a command get the same result regardless of
   * their position in the log.
   */
  public static boolean inWindow(long sequence, long acknowledged) {
    return acknowledged >= 0
        && acknowledged < sequence
        && sequence - acknowledged <= SESSION_WINDOW;
  }
}
