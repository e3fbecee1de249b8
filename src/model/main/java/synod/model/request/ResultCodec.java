package synod.model.request;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.model.AccessControl;
import synod.model.Result;

/**
 * Encodes and decodes a {@link Result}. The encoding has no version byte; the enclosing record or
 * message provides one. Malformed input causes a {@link CodecException} and no other exception.
 */
public final class ResultCodec {
  // The numbers are part of the format: never give one a new meaning.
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
  private static final int TRANSACTED = 12;
  private static final int UNREADABLE_IN_TRANSACTION = 13;
  private static final int RANGE_TOO_LARGE = 14;
  private static final int LEASE_GRANTED = 15;
  private static final int LEASE_EXISTS = 16;
  private static final int TOO_MANY_LEASES = 17;
  private static final int LEASES_RENEWED = 18;
  private static final int LEASE_REVOKED = 19;
  private static final int LEASE_NOT_FOUND = 20;
  private static final int LEASE_FULL = 21;
  private static final int NOT_PERMITTED = 22;
  private static final int CONFIGURED = 23;
  private static final int OTHER_EPOCH = 24;

  private static final AccessControl.Verdict[] VERDICTS = AccessControl.Verdict.values();

  private ResultCodec() {}

  public static void writeResult(ByteWriter to, Result result) {
    if (result instanceof Result.Applied applied) {
      to.oneByte(APPLIED).varint(applied.revision()).varint(applied.version());
      to.optional(applied.previous(), FieldCodec::writeKeyValue);
    } else if (result instanceof Result.NotFound) {
      to.oneByte(NOT_FOUND);
    } else if (result instanceof Result.ConditionFailed failed) {
      to.oneByte(CONDITION_FAILED).varint(failed.modRevision());
    } else if (result instanceof Result.SessionOpened opened) {
      to.oneByte(SESSION_OPENED);
      FieldCodec.writeSessionId(to, opened.session());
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
    } else if (result instanceof Result.NotPermitted not) {
      to.oneByte(NOT_PERMITTED).oneByte(not.verdict().ordinal());
    } else if (result instanceof Result.Configured configured) {
      to.oneByte(CONFIGURED).varint(configured.epoch());
    } else if (result instanceof Result.OtherEpoch other) {
      to.oneByte(OTHER_EPOCH).varint(other.epoch());
    } else {
      writeLeaseResult(to, result);
    }
  }

  private static void writeLeaseResult(ByteWriter to, Result result) {
    if (result instanceof Result.LeaseGranted granted) {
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
    } else {
      throw FieldCodec.unknown(result);
    }
  }

  public static Result readResult(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case APPLIED ->
          new Result.Applied(from.varint(), from.varint(), from.optional(FieldCodec::readKeyValue));
      case NOT_FOUND -> new Result.NotFound();
      case CONDITION_FAILED -> new Result.ConditionFailed(from.varint());
      case SESSION_OPENED ->
          new Result.SessionOpened(FieldCodec.readSessionId(from), from.varint());
      case DONE -> new Result.Done();
      case SESSION_EXPIRED -> new Result.SessionExpired();
      case ALREADY_ACKNOWLEDGED -> new Result.AlreadyAcknowledged();
      case TOO_MANY_SESSIONS -> new Result.TooManySessions();
      case OUTSIDE_WINDOW -> new Result.OutsideWindow();
      case COMPACTED -> new Result.Compacted(from.varint());
      case FUTURE_REVISION -> new Result.FutureRevision(from.varint());
      case TRANSACTED ->
          new Result.Transacted(
              from.varint(),
              from.intVarint(),
              from.list(ByteReader::bool),
              from.list(ByteReader::intVarint));
      case UNREADABLE_IN_TRANSACTION -> new Result.Unreadable(from.varint(), from.varint());
      case RANGE_TOO_LARGE -> new Result.RangeTooLarge();
      case LEASE_GRANTED -> new Result.LeaseGranted(from.varint(), from.varint());
      case LEASE_EXISTS -> new Result.LeaseExists();
      case TOO_MANY_LEASES -> new Result.TooManyLeases();
      case LEASES_RENEWED -> new Result.LeasesRenewed(from.list(ByteReader::varint));
      case LEASE_REVOKED -> new Result.LeaseRevoked(from.varint());
      case LEASE_NOT_FOUND -> new Result.LeaseNotFound();
      case LEASE_FULL -> new Result.LeaseFull();
      case NOT_PERMITTED -> new Result.NotPermitted(FieldCodec.readOne(from, VERDICTS));
      case CONFIGURED -> new Result.Configured(from.varint());
      case OTHER_EPOCH -> new Result.OtherEpoch(from.varint());
      default -> throw from.malformed("no result of kind " + kind + " is known");
    };
  }
}
