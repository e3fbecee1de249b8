package synod.model.internal;

import java.util.List;
import java.util.Objects;

/**
 * A command to the replicated state machine. Key and value arrays are shared, not copied, and must
 * not be modified. {@link KvLimits} defines the valid sizes and ranges.
 *
 * <p>A command declares its properties here and in {@link CommandKind}, and other code asks for
 * these properties instead of listing commands. {@link KeyWrite} and {@link Keyless} derive the
 * properties for the two common shapes of a command.
 */
public sealed interface Command {

  CommandKind kind();

  /**
   * An upper bound, in bytes, on the size of the command's large fields, such as keys and values.
   */
  int payloadBytes();

  /** The number of steps, comparisons or leases that the command lists; 0 if it has no list. */
  int parts();

  /** The keys that the command may create or overwrite, in any branch of a transaction. */
  List<byte[]> keysToPut();

  /**
   * Whether the command may add data to the store, so that the quota applies. The command's log
   * entry does not count, because the log is eventually trimmed.
   */
  default boolean addsData() {
    return kind().effect() == CommandKind.Effect.ADDS;
  }

  /** Whether the command requests the key's previous value in {@link Result.Applied#previous}. */
  default boolean wantPrevious() {
    return false;
  }

  /** Returns the command without its {@link Authorized} wrapper, if it has one. */
  default Command unwrap() {
    return this;
  }

  /** A command that changes one key. Size limits, quotas and logs treat all of them alike. */
  sealed interface KeyWrite extends Command {
    byte[] key();

    /** The bytes that the command writes; empty if it carries none. */
    byte[] value();

    Condition condition();

    @Override
    boolean wantPrevious();

    @Override
    default int payloadBytes() {
      return key().length + value().length;
    }

    @Override
    default int parts() {
      return 0;
    }

    @Override
    default List<byte[]> keysToPut() {
      return addsData() ? List.of(key()) : List.of();
    }
  }

  /** A command that names no keys, so the configurable {@link RequestLimits} do not apply. */
  sealed interface Keyless extends Command {
    @Override
    default int payloadBytes() {
      return 0;
    }

    @Override
    default int parts() {
      return 0;
    }

    @Override
    default List<byte[]> keysToPut() {
      return List.of();
    }
  }

  /**
   * Sets a key's value.
   *
   * @param lease the lease to attach the key to, or 0 for none. The key is detached from any other
   *     lease.
   */
  record Put(byte[] key, byte[] value, Condition condition, boolean wantPrevious, long lease)
      implements KeyWrite {
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      Objects.requireNonNull(condition, "condition");
    }

    public Put(byte[] key, byte[] value, Condition condition, boolean wantPrevious) {
      this(key, value, condition, wantPrevious, 0);
    }

    @Override
    public CommandKind kind() {
      return CommandKind.PUT;
    }
  }

  /** Deletes a key. If the key does not exist, nothing changes and no revision is created. */
  record Delete(byte[] key, Condition condition, boolean wantPrevious) implements KeyWrite {
    private static final byte[] NO_VALUE = {};

    public Delete {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(condition, "condition");
    }

    @Override
    public byte[] value() {
      return NO_VALUE;
    }

    @Override
    public CommandKind kind() {
      return CommandKind.DELETE;
    }
  }

  /** Applies several steps atomically, in one revision. */
  record Transact(Transaction transaction) implements Command {
    public Transact {
      Objects.requireNonNull(transaction, "transaction");
    }

    @Override
    public int payloadBytes() {
      return TransactionAnalysis.payloadBytes(transaction);
    }

    @Override
    public int parts() {
      return transaction.size();
    }

    @Override
    public List<byte[]> keysToPut() {
      return TransactionAnalysis.keysToPut(transaction);
    }

    @Override
    public boolean addsData() {
      return TransactionAnalysis.mayPut(transaction);
    }

    @Override
    public CommandKind kind() {
      return CommandKind.TRANSACT;
    }
  }

  /**
   * Opens a session, whose id is this command's position in the log. This is the only command that
   * is sent without a session.
   *
   * @param ttlMillis how long the session stays open while unused, from {@link
   *     KvLimits#MIN_TTL_MILLIS} to {@link KvLimits#MAX_TTL_MILLIS}
   * @param client the client's address as seen by its node; empty for a gateway's own session
   */
  record OpenSession(long ttlMillis, String client) implements Keyless {
    public OpenSession {
      Objects.requireNonNull(client, "client");
    }

    public OpenSession(long ttlMillis) {
      this(ttlMillis, "");
    }

    @Override
    public CommandKind kind() {
      return CommandKind.OPEN_SESSION;
    }
  }

  /** Renews a session. Every other command in the session also renews it. */
  record KeepAlive() implements Keyless {
    @Override
    public CommandKind kind() {
      return CommandKind.KEEP_ALIVE;
    }
  }

  /** Closes a session and discards its stored results. */
  record CloseSession() implements Keyless {
    @Override
    public CommandKind kind() {
      return CommandKind.CLOSE_SESSION;
    }
  }

  /**
   * Discards the history up to and including a revision, so that those changes can no longer be
   * watched. Current values are not affected.
   */
  record Compact(long revision) implements Keyless {

    @Override
    public CommandKind kind() {
      return CommandKind.COMPACT;
    }
  }

  /**
   * Grants a lease. Keys attached to the lease are deleted if it is not renewed within its TTL.
   *
   * @param id the lease's id, or 0 to let the store choose one
   * @param ttlMillis from {@link KvLimits#MIN_TTL_MILLIS} to {@link KvLimits#MAX_LEASE_TTL_MILLIS}
   */
  record GrantLease(long id, long ttlMillis) implements Keyless {

    @Override
    public CommandKind kind() {
      return CommandKind.GRANT_LEASE;
    }
  }

  /** Restarts the TTL of each of these leases that has not expired. */
  record RenewLeases(List<Long> ids) implements Keyless {
    private static final int MAX_ID_BYTES = 10;

    public RenewLeases {
      ids = List.copyOf(ids);
    }

    @Override
    public int payloadBytes() {
      return ids.size() * MAX_ID_BYTES;
    }

    @Override
    public int parts() {
      return ids.size();
    }

    @Override
    public CommandKind kind() {
      return CommandKind.RENEW_LEASES;
    }
  }

  /** Revokes a lease immediately and deletes its keys. */
  record RevokeLease(long id) implements Keyless {

    @Override
    public CommandKind kind() {
      return CommandKind.REVOKE_LEASE;
    }
  }

  /** A command that only nodes may send, in most cases for cluster maintenance. */
  sealed interface Internal extends Keyless {}

  /**
   * Raises the cluster's {@link FeatureLevel}. A lower version than the current one has no effect.
   *
   * @param epoch the epoch whose members are known to support the version. In any other epoch the
   *     command has no effect, and its result is {@link Result.ConditionFailed}
   */
  record RaiseVersion(int version, long epoch) implements Internal {
    @Override
    public CommandKind kind() {
      return CommandKind.RAISE_VERSION;
    }
  }

  /**
   * Reports the state of the sender's replica immediately after applying a slot, so that other
   * replicas can compare it with their own state. This command does not change the state.
   *
   * @param fingerprint a hash of the state: see {@code ReplicaComparison}
   */
  record ReportState(long slot, long fingerprint) implements Internal {

    @Override
    public CommandKind kind() {
      return CommandKind.REPORT_STATE;
    }
  }

  /**
   * Advances the log time and does nothing else, so that leases expire even if there are no writes.
   */
  record Tick() implements Internal {

    @Override
    public CommandKind kind() {
      return CommandKind.TICK;
    }
  }

  /**
   * Replaces the users and roles, unless they were changed concurrently. The new {@link
   * AccessControl#revision} must be the current revision plus 1.
   */
  record SetAccess(AccessControl access) implements Internal {
    public SetAccess {
      Objects.requireNonNull(access, "access");
    }

    @Override
    public int payloadBytes() {
      return access.encode().length;
    }

    @Override
    public CommandKind kind() {
      return CommandKind.SET_ACCESS;
    }
  }

  /**
   * A client's command together with its sender, whom the node has authenticated. See {@link
   * AccessControl}. Ask the {@link #unwrap} command for its kind, keys and parts.
   *
   * @param choosesSession true if the client specified the session; false if the command uses the
   *     gateway's session, which clients may not specify
   * @param command must not be {@link Internal}
   */
  record Authorized(Principal principal, boolean choosesSession, Command command)
      implements Internal {
    public Authorized {
      Objects.requireNonNull(principal, "principal");
      if (command instanceof Internal) {
        throw new IllegalArgumentException(
            "an internal command cannot be sent on behalf of a user: " + command);
      }
    }

    @Override
    public Command unwrap() {
      return command;
    }

    @Override
    public boolean wantPrevious() {
      return command.wantPrevious();
    }

    @Override
    public int payloadBytes() {
      return command.payloadBytes();
    }

    @Override
    public CommandKind kind() {
      return CommandKind.AUTHORIZED;
    }
  }

  /**
   * Replaces all members of the cluster atomically. The first such command for the current epoch
   * takes effect, and its entry ends the epoch: see {@code EntryCodec.endsEpoch}. The command has
   * no session, and its result is always {@link Result.Done}.
   *
   * @param expectedEpoch the epoch whose members are replaced; in any other epoch the command has
   *     no effect
   * @param members the encoded members, opaque to the store
   */
  record ChangeMembers(long expectedEpoch, byte[] members) implements Internal {
    public ChangeMembers {
      Objects.requireNonNull(members, "members");
    }

    @Override
    public int payloadBytes() {
      return members.length;
    }

    @Override
    public CommandKind kind() {
      return CommandKind.CONFIGURE;
    }
  }

  /**
   * Replaces the encoded names and URLs of the members, provided that their current revision is
   * {@code from}.
   */
  record SetMemberAttributes(long from, byte[] attributes) implements Internal {
    @Override
    public int payloadBytes() {
      return attributes.length;
    }

    @Override
    public CommandKind kind() {
      return CommandKind.PUBLISH;
    }
  }

  /**
   * The condition of a write. If it does not hold, the write changes nothing and its result is
   * {@link Result.ConditionFailed}.
   */
  sealed interface Condition {
    /** A condition that is always true. */
    record None() implements Condition {}

    /**
     * Holds if the key's mod revision equals {@code revision}; 0 matches a key that does not exist.
     */
    record ModRevision(long revision) implements Condition {}

    /** Holds if the key does not exist. */
    record Absent() implements Condition {}

    /** Holds if the key exists. */
    record Present() implements Condition {}

    Condition NONE = new None();
    Condition ABSENT = new Absent();
    Condition PRESENT = new Present();
  }
}
