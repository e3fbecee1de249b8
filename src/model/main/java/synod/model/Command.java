package synod.model;

import java.util.List;
import java.util.Objects;

/**
 * A command to the replicated state machine. Keys and values are shared bytes: nobody writes to
 * them.
 */
public sealed interface Command {

  /** At least the bytes of what it carries that may be long, such as a key and a value. */
  default int payloadBytes() {
    return 0;
  }

  /** The command without the one who sends it: see {@link Authorized}. */
  default Command bare() {
    return this;
  }

  /** Calls the method for its kind. */
  <R> R accept(Visitor<R> visitor);

  /**
   * Handles each kind of command. All code that depends on the kind is a visitor, so that a new
   * kind doesn't compile until every one of them handles it.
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

    R authorized(Authorized authorized);

    R configure(Configure change);
  }

  /** Sets a key's value. */
  record Put(byte[] key, byte[] value, Condition condition, boolean wantPrevious)
      implements Command {
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      Objects.requireNonNull(condition, "condition");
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

  /** Deletes a key. Deleting nothing changes nothing and makes no revision. */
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

  /** Takes several steps in one revision. */
  record Transact(Transaction transaction) implements Command {
    public Transact {
      Objects.requireNonNull(transaction, "transaction");
    }

    @Override
    public int payloadBytes() {
      return transaction.payloadBytes();
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.transact(this);
    }
  }

  /**
   * Opens a session; its id is this command's position in the log. Carried without a session.
   *
   * @param client the client's address as its node sees it; empty for a gateway's own session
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

  /** Keeps a session from expiring; every other command of the session does so too. */
  record KeepAlive() implements Command {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.keepAlive();
    }
  }

  /** Ends a session and forgets its results. */
  record CloseSession() implements Command {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.closeSession();
    }
  }

  /**
   * Forgets the changes up to a revision, so that they can't be watched any more. Keys keep their
   * values.
   */
  record Compact(long revision) implements Command {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.compact(this);
    }
  }

  /**
   * Grants a lease. Keys that are put with it are deleted when nobody has renewed it for its ttl.
   *
   * @param id 0 to have one chosen
   * @param client the client's address as its node sees it, by which leases are counted; empty if
   *     it isn't known
   */
  record GrantLease(long id, long ttlMillis, String client) implements Command {
    public GrantLease {
      Objects.requireNonNull(client, "client");
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.grantLease(this);
    }
  }

  /** Begins the ttl of each of these leases anew, unless it has ended. */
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

  /** Ends a lease at once, and deletes its keys. */
  record RevokeLease(long id) implements Command {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.revokeLease(this);
    }
  }

  /** A command that only nodes may send, most of them for the upkeep of the whole cluster. */
  sealed interface Internal extends Command {}

  /**
   * Raises the cluster's {@link FormatVersion}. A lower version than the current one has no effect.
   */
  record RaiseVersion(int version) implements Internal {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.raiseVersion(this);
    }
  }

  /**
   * The state of the sending node's replica right after a slot, for the others to compare. Changes
   * nothing.
   *
   * @param fingerprint see {@code Agreement}
   */
  record ReportState(long slot, long fingerprint) implements Internal {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.reportState(this);
    }
  }

  /** Changes nothing but the log's time, so that leases end though nobody writes. */
  record Tick() implements Internal {

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.tick();
    }
  }

  /**
   * Replaces the users and roles, if nobody has changed them since: {@link AccessControl#revision}
   * must be the one behind the present one.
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
   * A client's command, with the one who sends it: see {@link AccessControl}. The node has found
   * out who that is.
   *
   * @param choosesSession whether the client has named the command's session; if not, it is the
   *     gateway's own, which clients may not name
   * @param command none of {@link Internal}
   */
  record Authorized(Principal principal, boolean choosesSession, Command command)
      implements Internal {
    public Authorized {
      Objects.requireNonNull(principal, "principal");
      if (command instanceof Internal) {
        throw new IllegalArgumentException("it doesn't matter who sends " + command);
      }
    }

    public Authorized(Principal principal, Command command) {
      this(principal, false, command);
    }

    @Override
    public Command bare() {
      return command;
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
   * Replaces the members of the cluster, all at once. The entry that holds it ends its epoch, even
   * if the command itself has no effect: see {@code EntryCodec.endsEpoch}.
   *
   * @param from the epoch whose members it replaces; in any other one it changes nothing
   * @param members opaque here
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
   * The condition of a write. If it doesn't hold, the write changes nothing and is answered {@link
   * Result.ConditionFailed}.
   */
  sealed interface Condition {
    /** Always. */
    record None() implements Condition {}

    /** Only if the key's mod revision is this one. */
    record ModRevision(long revision) implements Condition {}

    /** Only if the key doesn't exist. */
    record Absent() implements Condition {}

    /** Only if the key exists. */
    record Present() implements Condition {}

    Condition NONE = new None();
    Condition ABSENT = new Absent();
    Condition PRESENT = new Present();
  }
}
