package synod.model;

import java.util.Locale;
import java.util.Optional;

/**
 * The limits of keys, values, lists, leases and sessions. A gateway checks every request against
 * them before it does anything else; each check returns the problem in one clear sentence, or
 * nothing. May be called from anywhere.
 */
public final class KvLimits {
  /** A key has at least one byte and at most this many. */
  public static final int MAX_KEY_BYTES = 4 * 1024;

  /** A value has at most this many bytes; it may have none. */
  public static final int MAX_VALUE_BYTES = 3 * 512 * 1024;

  /** The most keys in one page of a list; the least is one. */
  public static final int MAX_LIST_LIMIT = 1_000;

  /** A page ends before its keys and values exceed this many bytes, but not without an entry. */
  public static final int MAX_PAGE_BYTES = 1024 * 1024;

  /**
   * The most comparisons, and the most steps of either kind, with those that they are nested in.
   */
  public static final int MAX_TRANSACTION_STEPS = 128;

  /** A transaction with all that are nested in it has at most this many comparisons and steps. */
  public static final int MAX_NESTED_STEPS = 1_000;

  /** The keys and values of a transaction have at most this many bytes together. */
  public static final int MAX_TRANSACTION_BYTES = MAX_VALUE_BYTES;

  /** The ranges that a transaction compares or deletes have at most this many keys. */
  public static final int MAX_TRANSACTION_KEYS = 10_000;

  /** Approximate limit on the bytes that are read for them. */
  public static final int MAX_TRANSACTION_RANGE_BYTES = 16 * 1024 * 1024;

  /** The shortest ttl of a session: the time that it stays open unused. */
  public static final long MIN_TTL_MILLIS = 1_000;

  /** The longest ttl of a session: a day. */
  public static final long MAX_TTL_MILLIS = 24 * 60 * 60 * 1_000;

  /** The longest ttl of a lease: etcd's, some 285 years. The shortest is that of a session. */
  public static final long MAX_LEASE_TTL_MILLIS = 9_000_000_000_000L;

  /**
   * A lease of this size takes no more keys. A key has its own bytes and 1 KiB for its record, so
   * that some 10,000 fit. They are deleted with one entry, for which everybody waits, as in a
   * transaction with {@link #MAX_TRANSACTION_KEYS}.
   */
  public static final int MAX_LEASE_SIZE = 10 * 1024 * 1024;

  /** The longest address of a client, which is kept in memory with its leases. */
  private static final int MAX_ADDRESS_LENGTH = 64;

  /** The most leases that one command renews; the least is one. */
  public static final int MAX_RENEWALS = 1_000;

  /** The list of members, with their addresses. */
  public static final int MAX_MEMBERS_BYTES = 64 * 1024;

  /** A command's sequence number is at most this far above the one that it acknowledges. */
  public static final int SESSION_WINDOW = 1024;

  /** Values up to this size are stored in their key's record, and count towards a lease's size. */
  public static final int MAX_INLINE_BYTES = 1024;

  private KvLimits() {}

  /** The problem with a command, if there is one. */
  public static Optional<String> check(Command command) {
    return command.accept(PROBLEM);
  }

  private static final Command.Visitor<Optional<String>> PROBLEM =
      new Command.Visitor<>() {
        @Override
        public Optional<String> put(Command.Put put) {
          return checkKey(put.key())
              .or(() -> tooLong("the value", put.value(), MAX_VALUE_BYTES))
              .or(() -> checkCondition(put.condition()));
        }

        @Override
        public Optional<String> delete(Command.Delete delete) {
          return checkKey(delete.key()).or(() -> checkCondition(delete.condition()));
        }

        @Override
        public Optional<String> transact(Command.Transact transact) {
          int bytes = transact.payloadBytes();
          return bytes > MAX_TRANSACTION_BYTES
              ? Optional.of(
                  "the transaction has "
                      + bytes
                      + " bytes; at most "
                      + MAX_TRANSACTION_BYTES
                      + " are allowed")
              : TransactionCheck.check(transact.transaction());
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
                          MAX_LEASE_TTL_MILLIS))
              .or(
                  () ->
                      outside(
                          "the length of the client's address",
                          grant.client().length(),
                          0,
                          MAX_ADDRESS_LENGTH));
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
        public Optional<String> configure(Command.Configure change) {
          return tooLong("the list of members", change.members(), MAX_MEMBERS_BYTES);
        }
      };

  /** The problem with a query, if there is one. */
  public static Optional<String> check(Query query) {
    if (query instanceof Query.Get get) {
      return checkKey(get.key());
    }
    if (query instanceof Query.ListKeys list) {
      return tooLong("the prefix", list.prefix(), MAX_KEY_BYTES)
          .or(() -> tooLong("'after'", list.after(), MAX_KEY_BYTES))
          .or(() -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT))
          .or(() -> outside("the revision", list.revision(), Query.Range.PRESENT, Long.MAX_VALUE))
          .or(() -> checkRange(list.within()));
    }
    if (query instanceof Query.ListChanges list) {
      return tooLong("the prefix", list.prefix(), MAX_KEY_BYTES)
          .or(() -> outside("the revision", list.from(), 1, Long.MAX_VALUE))
          .or(() -> outside("the limit", list.limit(), 1, MAX_LIST_LIMIT));
    }
    if (query instanceof Query.Range range) {
      return checkSelection(range.selection())
          .or(() -> outside("the revision", range.revision(), Query.Range.PRESENT, Long.MAX_VALUE))
          .or(() -> outside("the number of changes", range.changes(), 0, Query.Range.ALL_CHANGES));
    }
    if (query instanceof Query.ListSessions list) {
      return outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
    }
    if (query instanceof Query.GetLease get) {
      return tooLong("'after'", get.after(), MAX_KEY_BYTES)
          .or(() -> outside("the limit", get.limit(), 0, MAX_LIST_LIMIT));
    }
    if (query instanceof Query.ListLeases list) {
      return outside("the limit", list.limit(), 1, MAX_LIST_LIMIT);
    }
    return Optional.empty();
  }

  /**
   * The problem with a command's sequence in its session, if there is one. The log refuses such
   * commands too, with {@link Result.OutsideWindow}.
   */
  public static Optional<String> checkPlace(long sequence, long acknowledged) {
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
    return tooLong("the key", key, MAX_KEY_BYTES);
  }

  static Optional<String> checkSelection(Selection selection) {
    return checkRange(selection.range())
        .or(() -> outside("the limit", selection.limit(), 0, Integer.MAX_VALUE));
  }

  static Optional<String> checkRange(KeyRange range) {
    return checkKey(range.key()).or(() -> tooLong("the range's end", range.end(), MAX_KEY_BYTES));
  }

  private static Optional<String> checkCondition(Command.Condition condition) {
    if (condition instanceof Command.Condition.ModRevision expected && expected.revision() < 0) {
      return Optional.of("the expected revision is " + expected.revision() + "; it is at least 0");
    }
    return Optional.empty();
  }

  static Optional<String> tooLong(String what, byte[] bytes, int max) {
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
   * Whether a command's numbers fit each other. It depends on nothing else, so that all copies of a
   * command are judged alike wherever they stand in the log.
   */
  public static boolean inWindow(long sequence, long acknowledged) {
    return acknowledged >= 0
        && acknowledged < sequence
        && sequence - acknowledged <= SESSION_WINDOW;
  }
}
