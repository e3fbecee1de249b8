package synod.storage.log;

import java.util.ArrayList;
import java.util.List;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;

/** The binary form of the records in an acceptor's log. */
final class RecordCodec {
  // Record type numbers are part of the file format and must never be reused.
  private static final int END = 0;
  private static final int PROMISED = 1;
  private static final int ACCEPTED = 2;
  private static final int TRIMMED = 3;
  private static final int ROUND = 4;

  private static final int CHOSEN = 6;
  private static final int LEARNED = 7;
  private static final int CHOSEN_TRIMMED = 8;

  private RecordCodec() {}

  /**
   * @return the bytes in pieces, so that values needn't be copied
   */
  static List<byte[]> encode(List<DurableRecord> records) {
    List<byte[]> pieces = new ArrayList<>(2 * records.size());
    for (DurableRecord record : records) {
      ByteWriter to = new ByteWriter(64);
      switch (record) {
        case DurableRecord.Promised promised -> ballot(to.oneByte(PROMISED), promised.ballot());
        case DurableRecord.Accepted accepted -> {
          Entry entry = accepted.entry();
          ballot(to.oneByte(ACCEPTED).varint(entry.slot()), entry.ballot());
          pieces.add(to.varint(entry.value().length).toBytes());
          pieces.add(entry.value());
          continue;
        }
        case DurableRecord.Learned learned -> {
          pieces.add(
              to.oneByte(LEARNED).varint(learned.slot()).varint(learned.value().length).toBytes());
          pieces.add(learned.value());
          continue;
        }
        case DurableRecord.Chosen chosen ->
            to.oneByte(CHOSEN).varint(chosen.from()).varint(chosen.upTo());
        case DurableRecord.ChosenTrimmed trimmed ->
            to.oneByte(CHOSEN_TRIMMED).varint(trimmed.below()).oneByte(trimmed.votesToo() ? 1 : 0);
        case DurableRecord.Trimmed trimmed -> to.oneByte(TRIMMED).varint(trimmed.below());
        case DurableRecord.Round round -> to.oneByte(ROUND).varint(round.round());
      }
      pieces.add(to.toBytes());
    }
    return pieces;
  }

  static int size(List<byte[]> pieces) {
    int size = 0;
    for (byte[] piece : pieces) {
      size = Math.addExact(size, piece.length);
    }
    return size;
  }

  /**
   * @throws synod.model.bytes.CodecException if the bytes are malformed or contain an unknown
   *     record
   */
  static List<DurableRecord> decode(byte[] bytes) {
    ByteReader from = new ByteReader(bytes);
    List<DurableRecord> records = new ArrayList<>();
    while (from.remaining() > 0) {
      int kind = from.oneByte();
      if (kind == END) {
        break;
      }
      records.add(decode(kind, from));
    }
    return records;
  }

  private static DurableRecord decode(int kind, ByteReader from) {
    return switch (kind) {
      case PROMISED -> new DurableRecord.Promised(ballot(from));
      case ACCEPTED ->
          new DurableRecord.Accepted(new Entry(from.varint(), ballot(from), from.bytes()));
      case CHOSEN -> new DurableRecord.Chosen(from.varint(), from.varint());
      case LEARNED -> new DurableRecord.Learned(from.varint(), from.bytes());
      case CHOSEN_TRIMMED -> new DurableRecord.ChosenTrimmed(from.varint(), from.oneByte() != 0);
      case TRIMMED -> new DurableRecord.Trimmed(from.varint());
      case ROUND -> new DurableRecord.Round(from.varint());
      default -> throw from.malformed("a record of unknown kind " + kind);
    };
  }

  private static ByteWriter ballot(ByteWriter to, Ballot ballot) {
    return to.varint(ballot.epoch())
        .varint(ballot.round())
        .string(ballot.proposer())
        .varint(ballot.incarnation());
  }

  private static Ballot ballot(ByteReader from) {
    return new Ballot(from.varint(), from.varint(), from.string(), from.varint());
  }
}
