package synod.model.request;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import java.util.Objects;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.Result;

/**
 * Encodes and decodes a {@link Result}. The encoding has no version byte; the enclosing record or
 * message provides one. Malformed input causes a {@link CodecException} and no other exception.
 */
public final class ResultCodec {
  // These type codes are part of the binary format and must never be reassigned.
  private static final int APPLIED = 1;
  private static final int CONDITION_FAILED = 3;
  private static final int SESSION_OPENED = 4;
  private static final int COMPACTED = 10;
  private static final int FUTURE_REVISION = 11;
  private static final int TRANSACTED = 13;
  private static final int UNREADABLE_IN_TRANSACTION = 14;
  private static final int LEASE_GRANTED = 17;
  private static final int LEASES_RENEWED = 20;
  private static final int LEASE_REVOKED = 21;
  private static final int NOT_PERMITTED = 24;

  /**
   * The results that have no fields, by type code. Such a result is encoded as its type code alone.
   */
  private static final Map<Integer, Result> WITHOUT_FIELDS =
      Map.ofEntries(
          entry(2, new Result.NotFound()),
          entry(5, new Result.Done()),
          entry(6, new Result.SessionExpired()),
          entry(7, new Result.AlreadyAcknowledged()),
          entry(8, new Result.TooManySessions()),
          entry(9, new Result.OutsideWindow()),
          entry(18, new Result.LeaseExists()),
          entry(19, new Result.TooManyLeases()),
          entry(22, new Result.LeaseNotFound()),
          entry(27, new Result.TooExpensive()));

  private static final Map<Result, Integer> KINDS =
      WITHOUT_FIELDS.keySet().stream()
          .collect(toUnmodifiableMap(WITHOUT_FIELDS::get, kind -> kind));

  private static final AccessControl.Verdict[] VERDICTS = AccessControl.Verdict.values();

  private ResultCodec() {}

  public static void writeResult(ByteWriter to, Result result) {
    switch (result) {
      case Result.Applied applied -> {
        to.oneByte(APPLIED).varint(applied.revision()).varint(applied.version());
        to.optional(applied.previous(), FieldCodec::writeKeyValue);
      }
      case Result.ConditionFailed failed ->
          to.oneByte(CONDITION_FAILED).varint(failed.modRevision());
      case Result.SessionOpened opened -> {
        to.oneByte(SESSION_OPENED);
        FieldCodec.writeSessionId(to, opened.session());
        to.varint(opened.ttlMillis());
      }
      case Result.Compacted compacted -> to.oneByte(COMPACTED).varint(compacted.compacted());
      case Result.FutureRevision future -> to.oneByte(FUTURE_REVISION).varint(future.revision());
      case Result.Transacted done -> {
        to.oneByte(TRANSACTED).varint(done.revision()).varint(done.changes());
        to.list(done.succeeded(), ByteWriter::bool);
        to.list(done.deleted(), (writer, keys) -> writer.varint(keys));
      }
      case Result.Unreadable unreadable -> {
        to.oneByte(UNREADABLE_IN_TRANSACTION);
        to.varint(unreadable.requested()).varint(unreadable.revision());
      }
      case Result.NotPermitted not -> to.oneByte(NOT_PERMITTED).oneByte(not.verdict().ordinal());
      case Result.LeaseGranted granted ->
          to.oneByte(LEASE_GRANTED).varint(granted.id()).varint(granted.ttlMillis());
      case Result.LeasesRenewed renewed ->
          to.oneByte(LEASES_RENEWED).list(renewed.ttlsMillis(), ByteWriter::varint);
      case Result.LeaseRevoked revoked -> to.oneByte(LEASE_REVOKED).varint(revoked.revision());
      case Result.NotFound _,
          Result.LeaseExists _,
          Result.TooManyLeases _,
          Result.TooExpensive _,
          Result.LeaseNotFound _,
          Result.Done _,
          Result.SessionExpired _,
          Result.AlreadyAcknowledged _,
          Result.TooManySessions _,
          Result.OutsideWindow _ ->
          to.oneByte(Objects.requireNonNull(KINDS.get(result), "the result has no encoding"));
    }
  }

  public static Result readResult(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case APPLIED ->
          new Result.Applied(from.varint(), from.varint(), from.optional(FieldCodec::readKeyValue));
      case CONDITION_FAILED -> new Result.ConditionFailed(from.varint());
      case SESSION_OPENED ->
          new Result.SessionOpened(FieldCodec.readSessionId(from), from.varint());
      case COMPACTED -> new Result.Compacted(from.varint());
      case FUTURE_REVISION -> new Result.FutureRevision(from.varint());
      case TRANSACTED ->
          new Result.Transacted(
              from.varint(),
              from.intVarint(),
              from.list(ByteReader::bool),
              from.list(ByteReader::intVarint));
      case UNREADABLE_IN_TRANSACTION -> new Result.Unreadable(from.varint(), from.varint());
      case LEASE_GRANTED -> new Result.LeaseGranted(from.varint(), from.varint());
      case LEASES_RENEWED -> new Result.LeasesRenewed(from.list(ByteReader::varint));
      case LEASE_REVOKED -> new Result.LeaseRevoked(from.varint());
      case NOT_PERMITTED -> new Result.NotPermitted(FieldCodec.readOne(from, VERDICTS));

      default -> {
        Result result = WITHOUT_FIELDS.get(kind);
        if (result == null) {
          throw from.malformed("no result of kind " + kind + " is known");
        }
        yield result;
      }
    };
  }
}
