package synod.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import synod.model.bytes.ByteReader;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.FeatureLevel;
import synod.model.internal.RequestLimits;
import synod.model.internal.SessionId;
import synod.model.request.ClientCodec;
import synod.model.request.ResultCodec;
import synod.store.Restores;
import synod.store.expiry.LeaseRecord;
import synod.store.expiry.Session;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.mvcc.Change;
import synod.store.mvcc.KeyVersion;
import synod.testsupport.FuzzTarget;

/** The fuzz targets of the binary formats of requests, the log and stored records. */
public final class StoreFuzzTargets {
  private static final int BYTES_PER_BYTE = 128;
  private static final int MAX_EXPANDED = 4096;
  private static final int REPETITIONS = 100;

  /** Parsers for the record types in a backup. The first byte of an input selects the parser. */
  private static final List<FuzzTarget.Parser> RECORDS =
      List.of(
          record -> KeyVersion.decode(record, record),
          Change::decode,
          record -> Session.decode(new SessionId(1, 0), record),
          record -> LeaseRecord.decode(1, record),
          record -> Restores.Restore.decode(1, record),
          record -> ResultCodec.readResult(new ByteReader(record)),
          record -> AccessControl.read(new ByteReader(record)));

  public static final List<FuzzTarget> ALL =
      List.of(
          binary("requests", input -> ClientCodec.decodeRequests(input, RequestLimits.DEFAULT)),
          new FuzzTarget(
              "requests-repeated",
              CodecException.class,
              0,
              FuzzTarget.SMALL + BYTES_PER_BYTE * MAX_EXPANDED,
              input -> ClientCodec.decodeRequests(expanded(input), RequestLimits.DEFAULT)),
          binary("commands", batch -> BatchCodec.requireApplicable(batch, FeatureLevel.LATEST)),
          binary("entries", EntryCodec::decode),
          binary("records", StoreFuzzTargets::record));

  private StoreFuzzTargets() {}

  /** A target for a parser that is built on {@link ByteReader}. */
  public static FuzzTarget binary(String name, FuzzTarget.Parser parser) {
    return new FuzzTarget(name, CodecException.class, BYTES_PER_BYTE, FuzzTarget.SMALL, parser);
  }

  /**
   * Repeats the parts of an input that are enclosed in tildes, and truncates the result to {@link
   * #MAX_EXPANDED} bytes. A single mutation can then change every level of a deeply nested request.
   */
  private static byte[] expanded(byte[] input) {
    ByteBuffer result = ByteBuffer.allocate(MAX_EXPANDED);
    int start = 0;
    int times = 1;
    for (int end = 0; end <= input.length && result.hasRemaining(); end++) {
      if (end == input.length || input[end] == '~') {
        for (int i = 0; i < times; i++) {
          result.put(input, start, Math.min(end - start, result.remaining()));
        }
        start = end + 1;
        times = times == 1 ? REPETITIONS : 1;
      }
    }
    return Arrays.copyOf(result.array(), result.position());
  }

  private static void record(byte[] input) throws Exception {
    int kind = new ByteReader(input).oneByte();
    RECORDS.get(kind % RECORDS.size()).parse(Arrays.copyOfRange(input, 1, input.length));
  }
}
