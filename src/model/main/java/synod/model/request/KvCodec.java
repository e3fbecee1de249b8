package synod.model.request;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.model.AccessControl;
import synod.model.Command;
import synod.model.Command.Condition;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.Result;
import synod.model.Selection;
import synod.model.SessionId;
import synod.model.Transaction;

/**
 * The binary form of commands, results, queries and answers, for storage and messages. It has no
 * version of its own: whatever contains it begins with one. Readers throw {@link CodecException}
 * and nothing else.
 */
public final class KvCodec {
  // The numbers are part of the format: never give one a new meaning.
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int OPEN_SESSION = 3;
  private static final int KEEP_ALIVE = 4;
  private static final int CLOSE_SESSION = 5;
  private static final int RAISE_VERSION = 6;
  private static final int COMPACT = 7;
  private static final int REPORT_STATE = 8;
  private static final int OPEN_CLIENTS_SESSION = 9;
  private static final int TRANSACT = 10;
  private static final int GRANT_LEASE = 11;
  private static final int RENEW_LEASES = 12;
  private static final int REVOKE_LEASE = 13;
  private static final int TICK = 14;
  private static final int SET_ACCESS = 15;
  private static final int AUTHORIZED = 16;
  private static final int CONFIGURE = 17;

  private static final int STEP_PUT = 1;
  private static final int STEP_DELETE = 2;
  private static final int STEP_READ = 3;
  private static final int STEP_NESTED = 4;

  private static final int ALWAYS = 0;
  private static final int MOD_REVISION = 1;
  private static final int ABSENT = 2;
  private static final int PRESENT = 3;

  private static final int APPLIED = 1;
  private static final int NOT_FOUND = 2;
  private static final int CONDITION_FAILED = 3;
  private static final int SESSION_OPENED = 4;
  private static final int DONE = 5;
  private static final int SESSION_EXPIRED = 6;
  private static final int ALREADY_ACKNOWLEDGED = 7;
  private static final int TOO_MANY_SESSIONS = 8;
  private static final int OUTSIDE_WINDOW = 9;
  private static final int COMPACTED = 10;
  private static final int FUTURE_REVISION = 11;
  private static final int TRANSACTED = 13;
  private static final int UNREADABLE_IN_TRANSACTION = 14;
  private static final int RANGE_TOO_LARGE = 15;

  /** {@link #APPLIED}, with the lease of the previous value at the end. */
  private static final int APPLIED_TO_LEASED = 16;

  private static final int LEASE_GRANTED = 17;
  private static final int LEASE_EXISTS = 18;
  private static final int TOO_MANY_LEASES = 19;
  private static final int LEASES_RENEWED = 20;
  private static final int LEASE_REVOKED = 21;
  private static final int LEASE_NOT_FOUND = 22;
  private static final int LEASE_FULL = 23;
  private static final int NOT_PERMITTED = 24;
  private static final int CONFIGURED = 25;
  private static final int OTHER_EPOCH = 26;

  private static final int GET = 1;
  private static final int LIST_KEYS = 2;
  private static final int LIST_CHANGES = 3;
  private static final int LIST_SESSIONS = 4;
  private static final int RANGE = 5;
  private static final int GET_LEASE = 6;
  private static final int LIST_LEASES = 7;

  private static final int KEY = 1;
  private static final int PAGE = 2;
  private static final int CHANGES = 3;
  private static final int SESSIONS = 4;
  private static final int PART_OF_RANGE = 5;
  private static final int UNREADABLE = 6;
  private static final int LEASE = 7;
  private static final int LEASES = 8;

  /** {@link #KEY} and {@link #PAGE} with leases, used only if a key has one. */
  private static final int LEASED_KEY = 9;

  private static final int PAGE_WITH_LEASES = 10;

  private static final AccessControl.Verdict[] VERDICTS = AccessControl.Verdict.values();
  private static final Selection.Order[] ORDERS = Selection.Order.values();
  private static final Selection.Content[] CONTENTS = Selection.Content.values();
  private static final Transaction.Target[] TARGETS = Transaction.Target.values();
  private static final Transaction.Relation[] RELATIONS = Transaction.Relation.values();

  private KvCodec() {}

  public static void writeCommand(ByteWriter to, Command command) {
    command.accept(new CommandWriter(to));
  }

  private record CommandWriter(ByteWriter to) implements Command.Visitor<ByteWriter> {
    @Override
    public ByteWriter put(Command.Put put) {
      to.oneByte(PUT).bytes(put.key()).bytes(put.value());
      writeCondition(to, put.condition());
      return to.bool(put.wantPrevious());
    }

    @Override
    public ByteWriter delete(Command.Delete delete) {
      to.oneByte(DELETE).bytes(delete.key());
      writeCondition(to, delete.condition());
      return to.bool(delete.wantPrevious());
    }

    @Override
    public ByteWriter transact(Command.Transact transact) {
      writeTransaction(to.oneByte(TRANSACT), transact.transaction());
      return to;
    }

    @Override
    public ByteWriter openSession(Command.OpenSession open) {
      return open.client().isEmpty()
          ? to.oneByte(OPEN_SESSION).varint(open.ttlMillis())
          : to.oneByte(OPEN_CLIENTS_SESSION).varint(open.ttlMillis()).string(open.client());
    }

    @Override
    public ByteWriter keepAlive() {
      return to.oneByte(KEEP_ALIVE);
    }

    @Override
    public ByteWriter closeSession() {
      return to.oneByte(CLOSE_SESSION);
    }

    @Override
    public ByteWriter compact(Command.Compact compact) {
      return to.oneByte(COMPACT).varint(compact.revision());
    }

    @Override
    public ByteWriter grantLease(Command.GrantLease grant) {
      return to.oneByte(GRANT_LEASE)
          .varint(grant.id())
          .varint(grant.ttlMillis())
          .string(grant.client());
    }

    @Override
    public ByteWriter renewLeases(Command.RenewLeases renewal) {
      return to.oneByte(RENEW_LEASES).list(renewal.ids(), ByteWriter::varint);
    }

    @Override
    public ByteWriter revokeLease(Command.RevokeLease revocation) {
      return to.oneByte(REVOKE_LEASE).varint(revocation.id());
    }

    @Override
    public ByteWriter raiseVersion(Command.RaiseVersion raise) {
      return to.oneByte(RAISE_VERSION).varint(raise.version());
    }

    @Override
    public ByteWriter reportState(Command.ReportState report) {
      return to.oneByte(REPORT_STATE).varint(report.slot()).varint(report.fingerprint());
    }

    @Override
    public ByteWriter tick() {
      return to.oneByte(TICK);
    }

    @Override
    public ByteWriter setAccess(Command.SetAccess change) {
      change.access().write(to.oneByte(SET_ACCESS));
      return to;
    }

    @Override
    public ByteWriter authorized(Command.Authorized authorized) {
      Principal principal = authorized.principal();
      to.oneByte(AUTHORIZED).string(principal.user()).varint(principal.since());
      to.bool(authorized.choosesSession());
      return authorized.command().accept(this);
    }

    @Override
    public ByteWriter configure(Command.Configure change) {
      return to.oneByte(CONFIGURE).varint(change.from()).bytes(change.members());
    }
  }

  public static Command readCommand(ByteReader from) {
    int kind = from.oneByte();
    switch (kind) {
      case PUT:
        return new Command.Put(from.bytes(), from.bytes(), readCondition(from), from.bool());
      case DELETE:
        return new Command.Delete(from.bytes(), readCondition(from), from.bool());
      case OPEN_SESSION:
        return new Command.OpenSession(from.varint());
      case KEEP_ALIVE:
        return new Command.KeepAlive();
      case CLOSE_SESSION:
        return new Command.CloseSession();
      case RAISE_VERSION:
        return new Command.RaiseVersion(from.intVarint());
      case COMPACT:
        return new Command.Compact(from.varint());
      case REPORT_STATE:
        return new Command.ReportState(from.varint(), from.varint());
      case OPEN_CLIENTS_SESSION:
        return new Command.OpenSession(from.varint(), from.string());
      case TRANSACT:
        return new Command.Transact(readTransaction(from, 1));
      case GRANT_LEASE:
        return new Command.GrantLease(from.varint(), from.varint(), from.string());
      case RENEW_LEASES:
        return new Command.RenewLeases(from.list(ByteReader::varint));
      case REVOKE_LEASE:
        return new Command.RevokeLease(from.varint());
      case TICK:
        return new Command.Tick();
      case SET_ACCESS:
        return new Command.SetAccess(AccessControl.read(from));
      case AUTHORIZED:
        return readAuthorized(from);
      case CONFIGURE:
        return new Command.Configure(from.varint(), from.bytes());
      default:
        throw from.malformed("no command of kind " + kind + " is known");
    }
  }

  private static Command readAuthorized(ByteReader from) {
    Principal principal = new Principal(from.string(), from.varint());
    boolean choosesSession = from.bool();
    // Many within each other would use up the stack.
    Command command = from.next() == AUTHORIZED ? null : readCommand(from);
    if (command == null || command instanceof Command.Internal) {
      throw from.malformed("it doesn't matter who sends this command");
    }
    return new Command.Authorized(principal, choosesSession, command);
  }

  private static void writeTransaction(ByteWriter to, Transaction transaction) {
    to.list(transaction.comparisons(), KvCodec::writeComparison);
    to.list(transaction.success(), KvCodec::writeStep);
    to.list(transaction.failure(), KvCodec::writeStep);
  }

  /**
   * @param depth 1 for a transaction that isn't nested in another one
   */
  private static Transaction readTransaction(ByteReader from, int depth) {
    if (depth > KvLimits.MAX_TRANSACTION_STEPS + 1) {
      throw from.malformed("too many nested transactions");
    }
    return new Transaction(
        from.list(KvCodec::readComparison),
        from.list(reader -> readStep(reader, depth)),
        from.list(reader -> readStep(reader, depth)));
  }

  private static void writeComparison(ByteWriter to, Transaction.Comparison comparison) {
    writeRange(to, comparison.range());
    to.oneByte(comparison.target().ordinal()).oneByte(comparison.relation().ordinal());
    to.varint(comparison.number()).bytes(comparison.value());
  }

  private static Transaction.Comparison readComparison(ByteReader from) {
    return new Transaction.Comparison(
        readRange(from),
        readOne(from, TARGETS),
        readOne(from, RELATIONS),
        from.varint(),
        from.bytes());
  }

  private static void writeStep(ByteWriter to, Transaction.Step step) {
    if (step instanceof Transaction.Put put) {
      to.oneByte(STEP_PUT).bytes(put.key()).optional(put.value(), ByteWriter::bytes);
      // One byte if there is none, or the present one is kept.
      to.varint(put.lease() - Transaction.Put.PRESENT_LEASE).bool(put.wantPrevious());
    } else if (step instanceof Transaction.Delete delete) {
      writeRange(to.oneByte(STEP_DELETE), delete.range());
      to.bool(delete.wantPrevious());
    } else if (step instanceof Transaction.Read read) {
      writeSelection(to.oneByte(STEP_READ), read.selection());
      to.varint(read.revision());
    } else if (step instanceof Transaction.Nested nested) {
      writeTransaction(to.oneByte(STEP_NESTED), nested.transaction());
    } else {
      throw unknown(step);
    }
  }

  private static Transaction.Step readStep(ByteReader from, int depth) {
    int kind = from.oneByte();
    switch (kind) {
      case STEP_PUT:
        return new Transaction.Put(
            from.bytes(),
            from.optional(ByteReader::bytes),
            from.varint() + Transaction.Put.PRESENT_LEASE,
            from.bool());
      case STEP_DELETE:
        return new Transaction.Delete(readRange(from), from.bool());
      case STEP_READ:
        return new Transaction.Read(readSelection(from), from.varint());
      case STEP_NESTED:
        return new Transaction.Nested(readTransaction(from, depth + 1));
      default:
        throw from.malformed("no step of kind " + kind + " is known");
    }
  }

  private static void writeCondition(ByteWriter to, Condition condition) {
    if (condition instanceof Condition.None) {
      to.oneByte(ALWAYS);
    } else if (condition instanceof Condition.ModRevision expected) {
      to.oneByte(MOD_REVISION).varint(expected.revision());
    } else if (condition instanceof Condition.Absent) {
      to.oneByte(ABSENT);
    } else if (condition instanceof Condition.Present) {
      to.oneByte(PRESENT);
    } else {
      throw unknown(condition);
    }
  }

  private static Condition readCondition(ByteReader from) {
    int kind = from.oneByte();
    switch (kind) {
      case ALWAYS:
        return Condition.NONE;
      case MOD_REVISION:
        return new Condition.ModRevision(from.varint());
      case ABSENT:
        return Condition.ABSENT;
      case PRESENT:
        return Condition.PRESENT;
      default:
        throw from.malformed("no condition of kind " + kind + " is known");
    }
  }

  public static void writeResult(ByteWriter to, Result result) {
    if (result instanceof Result.Applied applied) {
      boolean wasLeased = applied.previous() != null && applied.previous().lease() != 0;
      to.oneByte(wasLeased ? APPLIED_TO_LEASED : APPLIED);
      to.varint(applied.revision()).varint(applied.version());
      if (wasLeased) {
        writeKeyValue(to, applied.previous());
      } else {
        to.optional(applied.previous(), KvCodec::writeWithoutLease);
      }
    } else if (result instanceof Result.NotFound) {
      to.oneByte(NOT_FOUND);
    } else if (result instanceof Result.ConditionFailed failed) {
      to.oneByte(CONDITION_FAILED).varint(failed.modRevision());
    } else if (result instanceof Result.SessionOpened opened) {
      to.oneByte(SESSION_OPENED);
      writeSessionId(to, opened.session());
      to.varint(opened.ttlMillis());
    } else if (result instanceof Result.Done) {
      to.oneByte(DONE);
    } else if (result instanceof Result.SessionExpired) {
      to.oneByte(SESSION_EXPIRED);
    } else if (result instanceof Result.AlreadyAcknowledged) {
      to.oneByte(ALREADY_ACKNOWLEDGED);
    } else if (result instanceof Result.TooManySessions) {
      to.oneByte(TOO_MANY_SESSIONS);
    } else if (result instanceof Result.OutsideWindow) {
      to.oneByte(OUTSIDE_WINDOW);
    } else if (result instanceof Result.Compacted compacted) {
      to.oneByte(COMPACTED).varint(compacted.compacted());
    } else if (result instanceof Result.FutureRevision future) {
      to.oneByte(FUTURE_REVISION).varint(future.revision());

    } else if (result instanceof Result.Transacted done) {
      to.oneByte(TRANSACTED).varint(done.revision()).varint(done.changes());
      to.list(done.succeeded(), ByteWriter::bool);
      to.list(done.deleted(), (writer, keys) -> writer.varint(keys));
    } else if (result instanceof Result.Unreadable unreadable) {
      to.oneByte(UNREADABLE_IN_TRANSACTION);
      to.varint(unreadable.oldest()).varint(unreadable.revision());
    } else if (result instanceof Result.RangeTooLarge) {
      to.oneByte(RANGE_TOO_LARGE);
    } else if (result instanceof Result.LeaseGranted granted) {
      to.oneByte(LEASE_GRANTED).varint(granted.id()).varint(granted.ttlMillis());
    } else if (result instanceof Result.LeaseExists) {
      to.oneByte(LEASE_EXISTS);
    } else if (result instanceof Result.TooManyLeases) {
      to.oneByte(TOO_MANY_LEASES);
    } else if (result instanceof Result.LeasesRenewed renewed) {
      to.oneByte(LEASES_RENEWED).list(renewed.ttlsMillis(), ByteWriter::varint);
    } else if (result instanceof Result.LeaseRevoked revoked) {
      to.oneByte(LEASE_REVOKED).varint(revoked.revision());
    } else if (result instanceof Result.LeaseNotFound) {
      to.oneByte(LEASE_NOT_FOUND);
    } else if (result instanceof Result.LeaseFull) {
      to.oneByte(LEASE_FULL);
    } else if (result instanceof Result.NotPermitted not) {
      to.oneByte(NOT_PERMITTED).oneByte(not.verdict().ordinal());
    } else if (result instanceof Result.Configured configured) {
      to.oneByte(CONFIGURED).varint(configured.epoch());
    } else if (result instanceof Result.OtherEpoch other) {
      to.oneByte(OTHER_EPOCH).varint(other.epoch());
    } else {
      throw unknown(result);
    }
  }

  public static Result readResult(ByteReader from) {
    int kind = from.oneByte();
    switch (kind) {
      case APPLIED:
        return new Result.Applied(
            from.varint(), from.varint(), from.optional(KvCodec::readWithoutLease));
      case APPLIED_TO_LEASED:
        return new Result.Applied(from.varint(), from.varint(), readKeyValue(from));
      case NOT_FOUND:
        return new Result.NotFound();
      case CONDITION_FAILED:
        return new Result.ConditionFailed(from.varint());
      case SESSION_OPENED:
        return new Result.SessionOpened(readSessionId(from), from.varint());
      case DONE:
        return new Result.Done();
      case SESSION_EXPIRED:
        return new Result.SessionExpired();
      case ALREADY_ACKNOWLEDGED:
        return new Result.AlreadyAcknowledged();
      case TOO_MANY_SESSIONS:
        return new Result.TooManySessions();
      case OUTSIDE_WINDOW:
        return new Result.OutsideWindow();
      case COMPACTED:
        return new Result.Compacted(from.varint());
      case FUTURE_REVISION:
        return new Result.FutureRevision(from.varint());

      case TRANSACTED:
        return new Result.Transacted(
            from.varint(),
            from.intVarint(),
            from.list(ByteReader::bool),
            from.list(ByteReader::intVarint));
      case UNREADABLE_IN_TRANSACTION:
        return new Result.Unreadable(from.varint(), from.varint());
      case RANGE_TOO_LARGE:
        return new Result.RangeTooLarge();
      case LEASE_GRANTED:
        return new Result.LeaseGranted(from.varint(), from.varint());
      case LEASE_EXISTS:
        return new Result.LeaseExists();
      case TOO_MANY_LEASES:
        return new Result.TooManyLeases();
      case LEASES_RENEWED:
        return new Result.LeasesRenewed(from.list(ByteReader::varint));
      case LEASE_REVOKED:
        return new Result.LeaseRevoked(from.varint());
      case LEASE_NOT_FOUND:
        return new Result.LeaseNotFound();
      case LEASE_FULL:
        return new Result.LeaseFull();
      case NOT_PERMITTED:
        return new Result.NotPermitted(readOne(from, VERDICTS));
      case CONFIGURED:
        return new Result.Configured(from.varint());
      case OTHER_EPOCH:
        return new Result.OtherEpoch(from.varint());
      default:
        throw from.malformed("no result of kind " + kind + " is known");
    }
  }

  public static void writeQuery(ByteWriter to, Query query) {
    if (query instanceof Query.Get get) {
      to.oneByte(GET).bytes(get.key());
    } else if (query instanceof Query.ListKeys list) {
      to.oneByte(LIST_KEYS).bytes(list.prefix()).bytes(list.after()).varint(list.limit());
    } else if (query instanceof Query.ListChanges list) {
      to.oneByte(LIST_CHANGES).bytes(list.prefix()).varint(list.from()).varint(list.limit());
    } else if (query instanceof Query.ListSessions list) {
      to.oneByte(LIST_SESSIONS).string(list.client());
      to.optional(list.after(), KvCodec::writeSessionId).varint(list.limit());
    } else if (query instanceof Query.Range range) {
      writeSelection(to.oneByte(RANGE), range.selection());
      to.varint(range.revision() + 1).varint(range.changes());
    } else if (query instanceof Query.GetLease get) {
      to.oneByte(GET_LEASE).varint(get.id()).bytes(get.after()).varint(get.limit());
    } else if (query instanceof Query.ListLeases list) {
      to.oneByte(LIST_LEASES).varint(list.after()).varint(list.limit());
    } else {
      throw unknown(query);
    }
  }

  public static Query readQuery(ByteReader from) {
    int kind = from.oneByte();
    switch (kind) {
      case GET:
        return new Query.Get(from.bytes());
      case LIST_KEYS:
        return new Query.ListKeys(from.bytes(), from.bytes(), readInt(from));
      case LIST_CHANGES:
        return new Query.ListChanges(from.bytes(), from.varint(), readInt(from));
      case LIST_SESSIONS:
        return new Query.ListSessions(
            from.string(), from.optional(KvCodec::readSessionId), readInt(from));
      case RANGE:
        return new Query.Range(readSelection(from), from.varint() - 1, readInt(from));
      case GET_LEASE:
        return new Query.GetLease(from.varint(), from.bytes(), readInt(from));
      case LIST_LEASES:
        return new Query.ListLeases(from.varint(), readInt(from));
      default:
        throw from.malformed("no query of kind " + kind + " is known");
    }
  }

  private static void writeSelection(ByteWriter to, Selection selection) {
    writeRange(to, selection.range());
    to.varint(selection.limit());
    to.oneByte(selection.order().ordinal()).bool(selection.descending());
    writeBounds(to, selection.modified());
    writeBounds(to, selection.created());
    to.oneByte(selection.content().ordinal());
  }

  private static Selection readSelection(ByteReader from) {
    return new Selection(
        readRange(from),
        readInt(from),
        readOne(from, ORDERS),
        from.bool(),
        readBounds(from),
        readBounds(from),
        readOne(from, CONTENTS));
  }

  private static void writeRange(ByteWriter to, KeyRange range) {
    to.bytes(range.key()).bytes(range.end());
  }

  private static KeyRange readRange(ByteReader from) {
    return new KeyRange(from.bytes(), from.bytes());
  }

  private static void writeBounds(ByteWriter to, Selection.Bounds bounds) {
    to.varint(bounds.min()).varint(bounds.max());
  }

  private static Selection.Bounds readBounds(ByteReader from) {
    return new Selection.Bounds(from.varint(), from.varint());
  }

  /** One of the values of an enum, whose order is part of the format. */
  private static <T> T readOne(ByteReader from, T[] values) {
    int ordinal = from.oneByte();
    if (ordinal >= values.length) {
      throw from.malformed("there is no option " + ordinal + " here");
    }
    return values[ordinal];
  }

  /** Any int: {@link KvLimits} checks whether it makes sense. */
  private static int readInt(ByteReader from) {
    long value = from.varint();
    if (value != (int) value) {
      throw from.malformed(value + " is out of range");
    }
    return (int) value;
  }

  public static void writeAnswer(ByteWriter to, Query.Answer answer) {
    if (answer instanceof Query.KeyAnswer key) {
      if (key.found() != null && key.found().lease() != 0) {
        writeKeyValue(to.oneByte(LEASED_KEY), key.found());
      } else {
        to.oneByte(KEY).optional(key.found(), KvCodec::writeWithoutLease);
      }
      to.varint(key.revision());
    } else if (answer instanceof Query.PageAnswer page) {
      if (page.entries().stream().anyMatch(entry -> entry.lease() != 0)) {
        to.oneByte(PAGE_WITH_LEASES).list(page.entries(), KvCodec::writeKeyValue);
      } else {
        to.oneByte(PAGE).list(page.entries(), KvCodec::writeWithoutLease);
      }
      to.bool(page.more()).varint(page.revision());
    } else if (answer instanceof Query.ChangesAnswer page) {
      to.oneByte(CHANGES).list(page.changes(), KvCodec::writeChange);
      to.varint(page.next()).varint(page.compacted()).varint(page.revision());
    } else if (answer instanceof Query.SessionsAnswer page) {
      to.oneByte(SESSIONS).list(page.sessions(), KvCodec::writeOpenSession);
      to.bool(page.more()).varint(page.revision());
    } else if (answer instanceof Query.RangeAnswer part) {
      to.oneByte(PART_OF_RANGE).list(part.entries(), KvCodec::writeKeyValue);
      to.bool(part.more()).varint(part.count()).optional(part.next(), ByteWriter::bytes);
      to.varint(part.readAt()).varint(part.revision());
    } else if (answer instanceof Query.Unreadable unreadable) {
      to.oneByte(UNREADABLE).varint(unreadable.oldest()).varint(unreadable.revision());
    } else if (answer instanceof Query.LeaseAnswer lease) {
      to.oneByte(LEASE).optional(lease.found(), KvCodec::writeOpenLease);
      to.list(lease.keys(), ByteWriter::bytes).bool(lease.more()).varint(lease.revision());
    } else if (answer instanceof Query.LeasesAnswer page) {
      to.oneByte(LEASES).list(page.leases(), KvCodec::writeOpenLease);
      to.bool(page.more()).varint(page.revision());
    } else {
      throw unknown(answer);
    }
  }

  public static Query.Answer readAnswer(ByteReader from) {
    int kind = from.oneByte();
    switch (kind) {
      case KEY:
        return new Query.KeyAnswer(from.optional(KvCodec::readWithoutLease), from.varint());
      case LEASED_KEY:
        return new Query.KeyAnswer(readKeyValue(from), from.varint());
      case PAGE:
        return new Query.PageAnswer(
            from.list(KvCodec::readWithoutLease), from.bool(), from.varint());
      case PAGE_WITH_LEASES:
        return new Query.PageAnswer(from.list(KvCodec::readKeyValue), from.bool(), from.varint());
      case CHANGES:
        return new Query.ChangesAnswer(
            from.list(KvCodec::readChange), from.varint(), from.varint(), from.varint());
      case SESSIONS:
        return new Query.SessionsAnswer(
            from.list(KvCodec::readOpenSession), from.bool(), from.varint());
      case PART_OF_RANGE:
        return new Query.RangeAnswer(
            from.list(KvCodec::readKeyValue),
            from.bool(),
            from.varint(),
            from.optional(ByteReader::bytes),
            from.varint(),
            from.varint());
      case UNREADABLE:
        return new Query.Unreadable(from.varint(), from.varint());
      case LEASE:
        return new Query.LeaseAnswer(
            from.optional(KvCodec::readOpenLease),
            from.list(ByteReader::bytes),
            from.bool(),
            from.varint());
      case LEASES:
        return new Query.LeasesAnswer(
            from.list(KvCodec::readOpenLease), from.bool(), from.varint());
      default:
        throw from.malformed("no answer of kind " + kind + " is known");
    }
  }

  private static void writeOpenSession(ByteWriter to, Query.OpenSession session) {
    writeSessionId(to, session.id());
    to.string(session.client()).string(session.node());
    to.varint(session.ttlMillis()).varint(session.idleMillis());
  }

  private static Query.OpenSession readOpenSession(ByteReader from) {
    return new Query.OpenSession(
        readSessionId(from), from.string(), from.string(), from.varint(), from.varint());
  }

  private static void writeOpenLease(ByteWriter to, Query.OpenLease lease) {
    to.varint(lease.id()).varint(lease.ttlMillis()).varint(lease.remainingMillis());
  }

  private static Query.OpenLease readOpenLease(ByteReader from) {
    return new Query.OpenLease(from.varint(), from.varint(), from.varint());
  }

  private static void writeKeyValue(ByteWriter to, KeyValue entry) {
    writeWithoutLease(to, entry);
    to.varint(entry.lease());
  }

  private static KeyValue readKeyValue(ByteReader from) {
    return new KeyValue(
        from.bytes(), from.bytes(), from.varint(), from.varint(), from.varint(), from.varint());
  }

  private static void writeWithoutLease(ByteWriter to, KeyValue entry) {
    to.bytes(entry.key()).bytes(entry.value());
    to.varint(entry.createRevision()).varint(entry.modRevision()).varint(entry.version());
  }

  private static KeyValue readWithoutLease(ByteReader from) {
    return new KeyValue(from.bytes(), from.bytes(), from.varint(), from.varint(), from.varint());
  }

  private static void writeChange(ByteWriter to, KeyChange change) {
    to.varint(change.revision()).varint(change.lease());
    to.bool(change.isDelete()).bytes(change.key());
    if (!change.isDelete()) {
      to.bytes(change.value()).varint(change.createRevision()).varint(change.version());
    }
  }

  private static KeyChange readChange(ByteReader from) {
    long revision = from.varint();
    long lease = from.varint();
    boolean isDelete = from.bool();
    byte[] key = from.bytes();
    return isDelete
        ? new KeyChange(revision, key, null, 0, 0, lease)
        : new KeyChange(revision, key, from.bytes(), from.varint(), from.varint(), lease);
  }

  public static void writeSessionId(ByteWriter to, SessionId session) {
    to.varint(session.slot()).varint(session.index());
  }

  public static SessionId readSessionId(ByteReader from) {
    return new SessionId(from.varint(), from.intVarint());
  }

  private static IllegalArgumentException unknown(Object value) {
    return new IllegalArgumentException("no binary form for " + value.getClass().getName());
  }
}
