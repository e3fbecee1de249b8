package synod.model.request;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.CommandKind;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Transaction;

/**
 * Encodes and decodes a {@link Command}. The encoding has no version byte; the enclosing record or
 * message provides one. Malformed input causes a {@link CodecException} and no other exception.
 */
public final class KvCommandCodec {
  // These type codes are part of the binary format and must never be reassigned.
  private static final int STEP_PUT = 1;
  private static final int STEP_DELETE = 2;
  private static final int STEP_READ = 3;
  private static final int STEP_NESTED = 4;

  private static final int ALWAYS = 0;
  private static final int MOD_REVISION = 1;
  private static final int ABSENT = 2;
  private static final int PRESENT = 3;

  private static final byte[] NO_VALUE = {};
  private static final Transaction.CompareTarget[] TARGETS = Transaction.CompareTarget.values();
  private static final Transaction.Relation[] RELATIONS = Transaction.Relation.values();

  private KvCommandCodec() {}

  public static void writeCommand(ByteWriter to, Command command) {
    to.oneByte(command.kind().code());
    switch (command) {
      case Command.Put put -> {
        to.bytes(put.key()).bytes(put.value());
        writeCondition(to, put.condition());
        to.bool(put.wantPrevious()).varint(put.lease());
      }
      case Command.Delete delete -> {
        to.bytes(delete.key());
        writeCondition(to, delete.condition());
        to.bool(delete.wantPrevious());
      }
      case Command.Transact transact -> writeTransaction(to, transact.transaction());
      case Command.OpenSession open -> to.varint(open.ttlMillis()).string(open.client());
      case Command.Compact compact -> to.varint(compact.revision());
      case Command.GrantLease grant -> to.varint(grant.id()).varint(grant.ttlMillis());
      case Command.RenewLeases renewal -> to.list(renewal.ids(), ByteWriter::varint);
      case Command.RevokeLease revocation -> to.varint(revocation.id());
      case Command.RaiseVersion raise -> to.varint(raise.version()).varint(raise.epoch());
      case Command.ReportState report -> to.varint(report.slot()).varint(report.fingerprint());
      case Command.SetAccess change -> change.access().write(to);
      case Command.Authorized authorized -> {
        Principal principal = authorized.principal();
        to.string(principal.user()).varint(principal.credentialRevision());
        to.bool(authorized.choosesSession());
        writeCommand(to, authorized.command());
      }
      case Command.SetMemberAttributes change ->
          to.varint(change.from()).bytes(change.attributes());
      case Command.ChangeMembers change ->
          to.varint(change.expectedEpoch()).bytes(change.members());
      case Command.KeepAlive _, Command.CloseSession _, Command.Tick _ -> {}
    }
  }

  public static Command readCommand(ByteReader from) {
    int code = from.oneByte();
    CommandKind kind =
        CommandKind.withCode(code)
            .orElseThrow(() -> from.malformed("no command of kind " + code + " is known"));
    return switch (kind) {
      case PUT ->
          new Command.Put(
              from.bytes(), from.payload(), readCondition(from), from.bool(), from.varint());
      case DELETE -> new Command.Delete(from.bytes(), readCondition(from), from.bool());
      case OPEN_SESSION -> new Command.OpenSession(from.varint(), from.string());
      case KEEP_ALIVE -> new Command.KeepAlive();
      case CLOSE_SESSION -> new Command.CloseSession();
      case RAISE_VERSION -> new Command.RaiseVersion(from.intVarint(), from.varint());
      case COMPACT -> new Command.Compact(from.varint());
      case REPORT_STATE -> new Command.ReportState(from.varint(), from.varint());
      case TRANSACT -> new Command.Transact(readTransaction(from, 1));
      case GRANT_LEASE -> new Command.GrantLease(from.varint(), from.varint());
      case RENEW_LEASES -> new Command.RenewLeases(from.list(ByteReader::varint));
      case REVOKE_LEASE -> new Command.RevokeLease(from.varint());
      case TICK -> new Command.Tick();
      case SET_ACCESS -> new Command.SetAccess(AccessControl.read(from));
      case AUTHORIZED -> readAuthorized(from);
      case PUBLISH -> new Command.SetMemberAttributes(from.varint(), from.bytes());
      case CONFIGURE -> new Command.ChangeMembers(from.varint(), from.bytes());
    };
  }

  /**
   * Like {@link #readCommand}, but refuses the internal commands whose decoded form is much larger
   * than their bytes, because a node would not count that memory.
   */
  static Command readClientCommand(ByteReader from) {
    if (from.next() == CommandKind.SET_ACCESS.code()
        || from.next() == CommandKind.AUTHORIZED.code()) {
      throw from.malformed("only the cluster's nodes may send this command");
    }
    return readCommand(from);
  }

  private static Command readAuthorized(ByteReader from) {
    Principal principal = new Principal(from.string(), from.varint());
    boolean choosesSession = from.bool();
    // Reject nested Authorized commands, because deep nesting would overflow the stack.
    Command command = from.next() == CommandKind.AUTHORIZED.code() ? null : readCommand(from);
    if (command == null || command instanceof Command.Internal) {
      throw from.malformed("an internal command cannot be sent on behalf of a user");
    }
    return new Command.Authorized(principal, choosesSession, command);
  }

  private static void writeTransaction(ByteWriter to, Transaction transaction) {
    to.list(transaction.comparisons(), KvCommandCodec::writeComparison);
    to.list(transaction.success(), KvCommandCodec::writeStep);
    to.list(transaction.failure(), KvCommandCodec::writeStep);
  }

  /**
   * @param depth 1 for a transaction that isn't nested in another one
   */
  private static Transaction readTransaction(ByteReader from, int depth) {
    if (depth > KvLimits.MAX_NESTING + 1) {
      throw from.malformed("too many nested transactions");
    }
    return new Transaction(
        from.list(KvCommandCodec::readComparison),
        from.list(reader -> readStep(reader, depth)),
        from.list(reader -> readStep(reader, depth)));
  }

  private static void writeComparison(ByteWriter to, Transaction.Comparison comparison) {
    FieldCodec.writeRange(to, comparison.range());
    to.oneByte(comparison.target().ordinal()).oneByte(comparison.relation().ordinal());
    to.varint(comparison.number()).bytes(comparison.value());
  }

  private static Transaction.Comparison readComparison(ByteReader from) {
    return new Transaction.Comparison(
        FieldCodec.readRange(from),
        FieldCodec.readOne(from, TARGETS),
        FieldCodec.readOne(from, RELATIONS),
        from.varint(),
        from.bytes());
  }

  private static void writeStep(ByteWriter to, Transaction.Step step) {
    switch (step) {
      case Transaction.Put put -> {
        to.oneByte(STEP_PUT).bytes(put.key());
        to.optional(put.keepsValue() ? null : put.value(), ByteWriter::bytes);
        // Subtract an offset, so that both "no lease" and "keep the lease" are encoded in one byte.
        to.varint(put.lease() - Transaction.Put.KEEP_LEASE).bool(put.wantPrevious());
      }
      case Transaction.Delete delete -> {
        FieldCodec.writeRange(to.oneByte(STEP_DELETE), delete.range());
        to.bool(delete.wantPrevious());
      }
      case Transaction.Read read -> {
        FieldCodec.writeSelection(to.oneByte(STEP_READ), read.selection());
        to.varint(read.revision());
      }
      case Transaction.NestedTransaction nested ->
          writeTransaction(to.oneByte(STEP_NESTED), nested.transaction());
    }
  }

  private static Transaction.Step readStep(ByteReader from, int depth) {
    int kind = from.oneByte();
    return switch (kind) {
      case STEP_PUT -> {
        byte[] key = from.bytes();
        byte[] value = from.optional(ByteReader::payload);
        long lease = from.varint() + Transaction.Put.KEEP_LEASE;
        yield new Transaction.Put(
            key, value == null ? NO_VALUE : value, value == null, lease, from.bool());
      }
      case STEP_DELETE -> new Transaction.Delete(FieldCodec.readRange(from), from.bool());
      case STEP_READ -> new Transaction.Read(FieldCodec.readSelection(from), from.varint());
      case STEP_NESTED -> new Transaction.NestedTransaction(readTransaction(from, depth + 1));
      default -> throw from.malformed("no step of kind " + kind + " is known");
    };
  }

  private static void writeCondition(ByteWriter to, Condition condition) {
    switch (condition) {
      case Condition.None _ -> to.oneByte(ALWAYS);
      case Condition.ModRevision expected -> to.oneByte(MOD_REVISION).varint(expected.revision());
      case Condition.Absent _ -> to.oneByte(ABSENT);
      case Condition.Present _ -> to.oneByte(PRESENT);
    }
  }

  private static Condition readCondition(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case ALWAYS -> Condition.NONE;
      case MOD_REVISION -> new Condition.ModRevision(from.varint());
      case ABSENT -> Condition.ABSENT;
      case PRESENT -> Condition.PRESENT;
      default -> throw from.malformed("no condition of kind " + kind + " is known");
    };
  }
}
