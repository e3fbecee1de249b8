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
    return command.accept(PROBLEM);
  }

  private static final Command.Visitor<Optional<String>> PROBLEM =
      new Command.Visitor<>() {
        @Override
        public Optional<String> put(Command.Put put) {
          return checkKeyWrite(put).or(() -> outside("the lease", put.lease(), 0, Long.MAX_VALUE));
        }

        @Override
        public Optional<String> delete(Command.Delete delete) {
          return checkKeyWrite(delete);
        }

        @Override
        public Optional<String> transact(Command.Transact transact) {
          return TransactionCheck.check(transact.transaction());
        }

        @Override
        public Optional<String> openSession(Command.OpenSession open) {
          return outside(
              "the session's ttl (ms)", open.ttlMillis(), MIN_TTL_MILLIS, MAX_TTL_MILLIS);
        }

        @Override
        public Optional<String> keepAlive() {
          return Optional.empty();
        }

        @Override
        public Optional<String> closeSession() {
          return Optional.empty();
        }

        @Override
        public Optional<String> compact(Command.Compact compact) {
          return compact.revision() >= 1
              ? Optional.empty()
              : Optional.of(
                  "the revision to compact is " + compact.revision() + "; it is at least 1");
        }

        @Override
        public Optional<String> grantLease(Command.GrantLease grant) {
          return outside("the lease's id", grant.id(), 0, Long.MAX_VALUE)
              .or(
                  () ->
                      outside(
                          "the lease's ttl (ms)",
                          grant.ttlMillis(),
                          MIN_TTL_MILLIS,
                          MAX_LEASE_TTL_MILLIS));
        }

        @Override
        public Optional<String> renewLeases(Command.RenewLeases renewal) {
          return outside("the number of leases", renewal.ids().size(), 1, MAX_RENEWALS);
        }

        @Override
        public Optional<String> revokeLease(Command.RevokeLease revocation) {
          return Optional.empty();
        }

        @Override
        public Optional<String> raiseVersion(Command.RaiseVersion raise) {
          return Optional.empty();
        }

        @Override
        public Optional<String> reportState(Command.ReportState report) {
          return Optional.empty();
        }

        @Override
        public Optional<String> tick() {
          return Optional.empty();
        }

        @Override
        public Optional<String> setAccess(Command.SetAccess change) {
          return outside(
              "the size of all users and roles", change.payloadBytes(), 0, AccessControl.MAX_BYTES);
        }

        @Override
        public Optional<String> authorized(Command.Authorized authorized) {
          return authorized.command().accept(this);
        }

        @Override
        public Optional<String> setMemberAttributes(Command.SetMemberAttributes change) {
          return tooLong("the members' attributes", change.attributes(), MAX_MEMBERS_BYTES);
        }

        @Override
        public Optional<String> changeMembers(Command.ChangeMembers change) {
          return tooLong("the list of members", change.members(), MAX_MEMBERS_BYTES);
        }
      };

  /** Describes why a query is invalid; empty if it is valid. */
  public static Optional<String> check(Query query) {
    if (query instanceof Query.Get get) {
      return checkKey(get.key());
    }
    if (query instanceof Query.ListChanges list) {
      return outside("the revision", list.from(), 1, Long.MAX_VALUE)
          .or(() -> outside("the position", list.position(), 0, Integer.MAX_VALUE))
          .or(() -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT));
    }
    if (query instanceof Query.Range range) {
      return checkSelection(range.selection())
          .or(() -> outside("the revision", range.revision(), Query.Range.LATEST, Long.MAX_VALUE))
          .or(() -> outside("the number of changes", range.changes(), 0, Query.Range.ALL_CHANGES));
    }
    if (query instanceof Query.ListSessions list) {
      return outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
    }
    if (query instanceof Query.GetLease get) {
      return outside("the limit", get.limit(), 0, MAX_LIST_LIMIT);
    }
    if (query instanceof Query.ListLeases list) {
      return outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
    }
    return Optional.empty();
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
