package synod.store.expiry;

import java.util.Arrays;
import java.util.List;
import synod.bytes.ByteReader;
import synod.bytes.CodecException;
import synod.model.AccessControl;
import synod.model.FormatVersion;
import synod.model.SessionId;
import synod.model.request.ClientCodec;
import synod.model.request.KvCodec;
import synod.store.Restores;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.mvcc.History;
import synod.store.mvcc.KeyRecord;
import synod.testkit.FuzzTarget;

/** The fuzz targets of the binary formats of requests, the log and stored records. */
public final class StoreFuzzTargets {
  /** The records in a backup. The first byte of an input selects the kind. */
  private static final List<FuzzTarget.Parser> RECORDS =
      List.of(
          KeyRecord::decode,
          History::readChanges,
          record -> Session.decode(new SessionId(1, 0), record),
          record -> LeaseRecord.decode(1, record),
          record -> Restores.Restore.decode(1, record),
          record -> KvCodec.readResult(new ByteReader(record)),
          record -> AccessControl.read(new ByteReader(record)));

  public static final List<FuzzTarget> ALL =
      List.of(
          binary("requests", ClientCodec::decodeRequests),
          binary("commands", batch -> CommandCodec.requireApplicable(batch, FormatVersion.LATEST)),
          binary("entries", EntryCodec::decode),
          binary("records", StoreFuzzTargets::record));

  private StoreFuzzTargets() {}

  /** A target for a parser that is built on {@link ByteReader}. */
  public static FuzzTarget binary(String name, FuzzTarget.Parser parser) {
    return new FuzzTarget(name, CodecException.class, 128, FuzzTarget.SMALL, parser);
  }

  private static void record(byte[] input) throws Exception {
    int kind = new ByteReader(input).oneByte();
    RECORDS.get(kind % RECORDS.size()).parse(Arrays.copyOfRange(input, 1, input.length));
  }
}
