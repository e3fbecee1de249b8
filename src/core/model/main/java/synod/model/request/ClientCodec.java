package synod.model.request;

import java.util.List;
import java.util.function.Function;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.RequestLimits;

/**
 * Encodes the messages between a client and a gateway: lists of requests and lists of replies.
 * Malformed input causes a {@link CodecException} and no other exception. The store's limits are
 * checked by the gateway, not here.
 *
 * <p>The Java client has a protocol of its own, because it sends batches in a session, so that a
 * repeated write is applied once. etcd's protocol has no such sessions.
 */
public final class ClientCodec {
  /**
   * Maximum number of requests in a list. A node admits a whole list in one step, so a longer list
   * would delay other clients.
   */
  public static final int MAX_REQUESTS = 512;

  /** Maximum total number of requests and their {@linkplain #parts parts} in a list. */
  public static final int MAX_PARTS = 32_768;

  /** Upper bound on the encoded size of the numeric fields in a transaction step or comparison. */
  public static final int STEP_BYTES = 64;

  /**
   * Maximum length in bytes of a string in a request, which is always a client's address. A node
   * counts a request by its encoded size, but a long string can take four times as much heap, and
   * far more while it is decoded.
   */
  private static final int MAX_STRING_BYTES = 256;

  private static final int VERSION = 1;

  // These type codes are part of the binary format and must never be reassigned.
  private static final int WRITE = 1;
  private static final int LINEARIZABLE_READ = 2;
  private static final int STALE_READ = 3;

  private static final int WRITTEN = 1;
  private static final int ANSWERED = 2;
  private static final int REFUSED = 3;
  private static final int UNKNOWN = 4;
  private static final int PARTIAL = 5;

  /** The index of a reason is its code in the format. */
  private static final List<Reason> REASONS =
      List.of(
          Reason.INVALID,
          Reason.OVERLOADED,
          Reason.QUOTA_EXCEEDED,
          Reason.UNAVAILABLE,
          Reason.UNAUTHENTICATED,
          Reason.PERMISSION_DENIED,
          Reason.CLOSED);

  /** Upper bound on the encoded size of the numeric fields in a request or reply. */
  private static final int NUMBERS_BYTES = 96;

  private ClientCodec() {}

  public static byte[] encodeRequests(List<Request> requests) {
    int size = NUMBERS_BYTES;
    for (Request request : requests) {
      size += sizeOf(request.operation());
    }
    ByteWriter to = new ByteWriter(size);
    return to.oneByte(VERSION).list(requests, ClientCodec::writeRequest).toBytes();
  }

  /**
   * @param limits a single request that these limits allow may exceed {@link #MAX_PARTS}
   * @throws CodecException if the bytes do not encode a list of requests, or the list exceeds
   *     {@link #MAX_REQUESTS} or {@link #MAX_PARTS}
   */
  public static List<Request> decodeRequests(byte[] bytes, RequestLimits limits) {
    int parts = Math.max(MAX_PARTS, limits.maxSteps() + 1);
    ByteReader from = new ByteReader(bytes, parts).limitStrings(MAX_STRING_BYTES);
    List<Request> requests = decode(from, "a list of requests", ClientCodec::readRequest);
    if (requests.size() > MAX_REQUESTS) {
      throw new CodecException(
          "it has " + requests.size() + " requests; at most " + MAX_REQUESTS + " are allowed");
    }
    return requests;
  }

  public static byte[] encodeReplies(List<Reply> replies) {
    return writeReplies(replies).toBytes();
  }

  /** Like {@link #encodeReplies}, but the result refers to large keys and values without a copy. */
  public static ByteWriter writeReplies(List<Reply> replies) {
    ByteWriter to = ByteWriter.sharing(NUMBERS_BYTES * (1 + replies.size()));
    return to.oneByte(VERSION).list(replies, ClientCodec::writeReply);
  }

  /**
   * @throws CodecException if the bytes do not encode a list of replies
   */
  public static List<Reply> decodeReplies(byte[] bytes) {
    return decode(new ByteReader(bytes), "a list of replies", ClientCodec::readReply);
  }

  /**
   * Returns an upper bound on the encoded size of a request for the given operation. Senders use it
   * to keep a message within a size limit.
   */
  public static int sizeOf(Operation operation) {
    if (operation instanceof Operation.Write write) {
      int steps = write.command() instanceof Command.Transact ? parts(operation) : 0;
      return NUMBERS_BYTES + steps * STEP_BYTES + write.command().payloadBytes();
    }
    return NUMBERS_BYTES + sizeOf(((Operation.Read) operation).query());
  }

  /** The number of steps, comparisons or leases in an operation. */
  public static int parts(Operation operation) {
    return operation instanceof Operation.Write write ? write.command().parts() : 0;
  }

  private static int sizeOf(Query query) {
    return switch (query) {
      case Query.ListChanges list -> sizeOf(list.keys());
      case Query.Revisions revisions -> sizeOf(revisions.keys());
      case Query.Range range -> sizeOf(range.selection().range());
      case Query.GetLease get -> get.after().length;
      case Query.Get get -> get.key().length;
      case Query.ListSessions _, Query.ListLeases _, Query.OfCluster _ -> 0;
    };
  }

  private static int sizeOf(KeyRange keys) {
    return keys.key().length + keys.end().length;
  }

  private static <T> List<T> decode(ByteReader from, String what, Function<ByteReader, T> read) {
    from.version(VERSION, what);
    List<T> values = from.list(read);
    from.end();
    return values;
  }

  private static void writeRequest(ByteWriter to, Request request) {
    to.varint(request.id()).varint(request.timeoutMillis());
    to.optional(request.session(), ClientCodec::writeStamp);
    writeOperation(to, request.operation());
  }

  private static Request readRequest(ByteReader from) {
    long id = from.varint();
    long timeoutMillis = from.varint();
    Request.Stamp session = from.optional(ClientCodec::readStamp);
    return new Request(id, readOperation(from), session, timeoutMillis);
  }

  private static void writeStamp(ByteWriter to, Request.Stamp stamp) {
    FieldCodec.writeSessionId(to, stamp.session());
    to.varint(stamp.sequence()).varint(stamp.acknowledged());
  }

  private static Request.Stamp readStamp(ByteReader from) {
    return new Request.Stamp(FieldCodec.readSessionId(from), from.varint(), from.varint());
  }

  private static void writeOperation(ByteWriter to, Operation operation) {
    switch (operation) {
      case Operation.Write write -> KvCommandCodec.writeCommand(to.oneByte(WRITE), write.command());
      case Operation.LinearizableRead read ->
          QueryCodec.writeQuery(to.oneByte(LINEARIZABLE_READ), read.query());
      case Operation.StaleRead read ->
          QueryCodec.writeQuery(to.oneByte(STALE_READ).varint(read.minRevision()), read.query());
    }
  }

  private static Operation readOperation(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case WRITE -> new Operation.Write(KvCommandCodec.readClientCommand(from));
      case LINEARIZABLE_READ -> new Operation.LinearizableRead(QueryCodec.readQuery(from));
      case STALE_READ -> {
        long minRevision = from.varint();
        yield new Operation.StaleRead(QueryCodec.readQuery(from), minRevision);
      }
      default -> throw from.malformed("no operation of kind " + kind + " is known");
    };
  }

  private static void writeReply(ByteWriter to, Reply reply) {
    to.varint(reply.id());
    Outcome outcome = reply.outcome();
    switch (outcome) {
      case Outcome.Written written -> {
        ResultCodec.writeResult(to.oneByte(WRITTEN).varint(written.slot()), written.result());
        to.list(written.reads(), ClientCodec::writePart);
      }
      case Outcome.Partial partial ->
          to.oneByte(PARTIAL).list(partial.reads(), ClientCodec::writePart);
      case Outcome.Answered answered -> {
        to.oneByte(ANSWERED).varint(answered.appliedSlot());
        QueryCodec.writeAnswer(to, answered.answer());
      }
      case Outcome.Refused refused ->
          to.oneByte(REFUSED).oneByte(REASONS.indexOf(refused.reason())).string(refused.detail());
      case Outcome.Unknown unknown -> to.oneByte(UNKNOWN).string(unknown.detail());
    }
  }

  private static void writePart(ByteWriter to, ReadPart part) {
    to.varint(part.read()).list(part.entries(), FieldCodec::writeKeyValue).bool(part.isLast());
  }

  private static ReadPart readPart(ByteReader from) {
    return new ReadPart(from.intVarint(), from.list(FieldCodec::readKeyValue), from.bool());
  }

  private static Reply readReply(ByteReader from) {
    return new Reply(from.varint(), readOutcome(from));
  }

  private static Outcome readOutcome(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case WRITTEN -> {
        long slot = from.varint();
        yield new Outcome.Written(
            ResultCodec.readResult(from), slot, from.list(ClientCodec::readPart));
      }
      case PARTIAL -> new Outcome.Partial(from.list(ClientCodec::readPart));
      case ANSWERED -> {
        long appliedSlot = from.varint();
        yield new Outcome.Answered(QueryCodec.readAnswer(from), appliedSlot);
      }
      case REFUSED -> new Outcome.Refused(FieldCodec.readOne(from, REASONS), from.string());
      case UNKNOWN -> new Outcome.Unknown(from.string());
      default -> throw from.malformed("no outcome of kind " + kind + " is known");
    };
  }
}
