package synod.storage.format8;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import synod.membership.NodeRecord;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.WriteBuffer;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * The conversions of the identity, the log's entries and the state. The files of the log and of the
 * database have the same layout in both formats. Malformed input causes a {@link CodecException}.
 */
public final class Format8 {
  /** The number with which the identity file names this format. */
  public static final int NUMBER = 8;

  /** The position at which an entry's timestamp always counts, as all did in format 8. */
  private static final long POSITION = 0;

  /** A report for slot 0 is never compared. */
  private static final Command IGNORED_REPORT = new Command.ReportState(0, 0);

  private Format8() {}

  /** Converts the encoded {@link NodeRecord} of an identity file. */
  public static byte[] nodeRecord(byte[] old) {
    return MembershipRecords.nodeRecord(old);
  }

  /**
   * Returns why the directory with these fields in its identity file cannot be converted, and must
   * be repaired like a lost disk; empty if it can be converted.
   */
  public static Optional<String> whyUnusable(Map<String, String> fields) {
    if (fields.containsKey("rolled-back")) {
      return Optional.of("is an older copy");
    }
    // A witness's log may begin anywhere, and it has no state from which a replica could continue.
    byte[] record = Base64.getDecoder().decode(fields.getOrDefault("membership", ""));
    return MembershipRecords.isWitness(record, fields.getOrDefault("node", ""))
        ? Optional.of("belongs to a witness, which stored no keys")
        : Optional.empty();
  }

  /** Converts an entry of the log, whether it is chosen or only accepted. */
  public static byte[] entry(byte[] old) {
    if (EntryCodec.isNoOp(old)) {
      return old;
    }
    ByteReader from = new ByteReader(old);
    from.version(1, 2, "a log entry");
    long timestamp = from.varint();
    long author = from.varint();
    List<byte[]> batches = from.list(in -> batch(in.bytes()));
    from.end();
    return EntryCodec.encode(timestamp, author, POSITION, batches);
  }

  private static byte[] batch(byte[] old) {
    BatchCodec.Batch batch = BatchCodec.decode(old);
    List<SessionCommand> commands =
        batch.commands().stream()
            .map(
                sent ->
                    new SessionCommand(
                        sent.tag(),
                        sent.session(),
                        sent.sequence(),
                        sent.acknowledged(),
                        command(sent.command())))
            .toList();
    return BatchCodec.encode(batch.incarnation(), batch.gateway(), commands);
  }

  private static Command command(Command old) {
    if (old instanceof Command.ChangeMembers change) {
      return new Command.ChangeMembers(
          change.expectedEpoch(), MembershipRecords.members(change.members()));
    }
    // The fingerprint covers the old encoding of the members. A replica that compared it with its
    // converted state would conclude that it has diverged.
    return old instanceof Command.ReportState ? IGNORED_REPORT : old;
  }

  /** Converts a state in one commit. Only the members and the state's checksum change. */
  public static void state(OrderedStore store) {
    byte[] old = store.get(StoreKeys.epoch());
    if (old == null) {
      return;
    }
    ByteReader from = new ByteReader(old);
    ByteWriter epoch = new ByteWriter().oneByte(from.oneByte());
    epoch.varint(from.varint()).varint(from.varint());
    epoch.bytes(MembershipRecords.members(from.bytes()));
    from.end();

    StateRecord state = StateRecord.load(store);
    WriteBuffer changes = new WriteBuffer(store);
    ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), state);
    records.put(StoreKeys.epoch(), old, epoch.toBytes());
    changes.put(
        StoreKeys.state(),
        state.with(state.revision(), state.compactedThrough(), records).encode());
    changes.commit();
  }
}
