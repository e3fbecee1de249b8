package synod.model.internal;

import java.util.List;
import java.util.Objects;

/**
 * A command to the replicated state machine. Key and value arrays are shared, not copied, and must
 * not be modified. {@link KvLimits} defines the valid sizes and ranges.
 */
public sealed interface Command {

  /**
   * An upper bound, in bytes, on the size of the command's large fields, such as keys and values.
   */
  default int payloadBytes() {
    return 0;
  }

  /** Whether the command requests the key's previous value in {@link Result.Applied#previous}. */
  default boolean wantPrevious() {
    return false;
  }

  /** Returns the command without its {@link Authorized} wrapper, if it has one. */
  default Command bare() {
    return this;
  }

  /** Calls the visitor's method for this kind of command. */
  <R> R accept(Visitor<R> visitor);

  /**
   * A visitor with one method per command type. Code that depends on the type uses a visitor, so
   * that the compiler reports every place that must handle a new type.
   */
  interface Visitor<R> {
    R put(Put put);

    R delete(Delete delete);

    R transact(Transact transact);

    R openSession(OpenSession open);

    R keepAlive();

    R closeSession();

    R compact(Compact compact);

    R grantLease(GrantLease grant);

    R renewLeases(RenewLeases renewal);

    R revokeLease(RevokeLease revocation);

    R raiseVersion(RaiseVersion raise);

    R reportState(ReportState report);

    R tick();

    R setAccess(SetAccess change);

    R publish(Publish change);

    R authorized(Authorized authorized);

    R configure(Configure change);
  }

  /**
   * Sets a key's value.
   *
   * @param lease the lease to attach the key to, or 0 for none. The key is detached from any other
   *     lease.
   */
  record Put(byte[] key, byte[] value, Condition condition, boolean wantPrevious, long lease)
      implements Command {
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      Objects.requireNonNull(condition, "condition");
    }

    public Put(byte[] key, byte[] value, Condition condition, boolean wantPrevious) {
      this(key, value, condition, wantPrevious, 0);
    }

    @Override
    public int payloadBytes() {
      return key.length + value.length;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.put(this);
    }
  }

  /** Deletes a key. If the key does not exist, nothing changes and no revision is created. */
  record Delete(byte[] key, Condition condition, boolean wantPrevious) implements Command {
    public Delete {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(condition, "condition");
    }

    @Override
    public int payloadBytes() {
      return key.length;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.delete(this);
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
    public <R> R accept(Visitor<R> visitor) {
      return visitor.transact(this);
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
  record OpenSession(long ttlMillis, String client) implements Command {
    public OpenSession {
      Objects.requireNonNull(client, "client");
    }

    public OpenSession(long ttlMillis) {
      this(ttlMillis, "");
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.openSession(this);
    }
  }

  /** Renews a session. Every other command in the session also renews it. */
  record KeepAlive() implements Command {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.keepAlive();
    }
  }

  /** Closes a session and discards its stored results. */
  record CloseSession() implements Command {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.closeSession();
    }
  }

  /**
   * Discards the history up to and including a revision, so that those changes can no longer be
   * watched. Current values are not affected.
   */
  record Compact(long revision) implements Command {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.compact(this);
    }
  }

  /**
   * Grants a lease. Keys attached to the lease are deleted if it is not renewed within its TTL.
   *
   * @param id the lease's id, or 0 to let the store choose one
   * @param ttlMillis from {@link KvLimits#MIN_TTL_MILLIS} to {@link KvLimits#MAX_LEASE_TTL_MILLIS}
   */
  record GrantLease(long id, long ttlMillis) implements Command {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.grantLease(this);
    }
  }

  /** Restarts the TTL of each of these leases that has not expired. */
  record RenewLeases(List<Long> ids) implements Command {
    private static final int MAX_ID_BYTES = 10;

    public RenewLeases {
      ids = List.copyOf(ids);
    }

    @Override
    public int payloadBytes() {
      return ids.size() * MAX_ID_BYTES;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.renewLeases(this);
    }
  }

  /** Revokes a lease immediately and deletes its keys. */
  record RevokeLease(long id) implements Command {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.revokeLease(this);
    }
  }

  /** A command that only nodes may send, in most cases for cluster maintenance. */
  sealed interface Internal extends Command {}

  /**
   * Raises the cluster's {@link FormatVersion}. A lower version than the current one has no effect.
   *
   * @param epoch the epoch whose members are known to support the version. In any other epoch the
   *     command has no effect, and its result is {@link Result.ConditionFailed}
   */
  record RaiseVersion(int version, long epoch) implements Internal {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.raiseVersion(this);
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
    public <R> R accept(Visitor<R> visitor) {
      return visitor.reportState(this);
    }
  }

  /**
   * Advances the log time and does nothing else, so that leases expire even if there are no writes.
   */
  record Tick() implements Internal {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.tick();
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
    public <R> R accept(Visitor<R> visitor) {
      return visitor.setAccess(this);
    }
  }

  /**
   * A client's command together with its sender, whom the node has authenticated. See {@link
   * AccessControl}.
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
    public Command bare() {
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
    public <R> R accept(Visitor<R> visitor) {
      return visitor.authorized(this);
    }
  }

  /**
   * Replaces all members of the cluster atomically. The first such command for the current epoch
   * takes effect, and its entry ends the epoch: see {@code EntryCodec.endsEpoch}. The command has
   * no session, and its result is always {@link Result.Done}.
   *
   * @param from the epoch whose members are replaced; in any other epoch the command has no effect
   * @param members the encoded members, opaque to the store
   */
  record Configure(long from, byte[] members) implements Internal {
    public Configure {
      Objects.requireNonNull(members, "members");
    }

    @Override
    public int payloadBytes() {
      return members.length;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.configure(this);
    }
  }

  /**
   * Replaces the encoded names and URLs of the members, provided that their current revision is
   * {@code from}.
   */
  record Publish(long from, byte[] attributes) implements Internal {
    @Override
    public int payloadBytes() {
      return attributes.length;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.publish(this);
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
