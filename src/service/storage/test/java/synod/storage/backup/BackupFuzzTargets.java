package synod.storage.backup;

import java.nio.ByteBuffer;
import java.util.List;
import synod.model.bytes.CodecException;
import synod.storage.snapshot.SnapshotException;
import synod.testsupport.FuzzTarget;

/** Fuzz target for the database in a backup, whose SHA-256 an attacker can compute. */
public final class BackupFuzzTargets {
  private static final int PAGE_BYTES = 128;

  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget(
              "backup", SnapshotException.class, 512, FuzzTarget.SMALL, BackupFuzzTargets::read));

  private BackupFuzzTargets() {}

  /** Puts valid meta pages before the input, whose first page lists the buckets. */
  private static void read(byte[] input) {
    int pages = 2 + (input.length + PAGE_BYTES - 1) / PAGE_BYTES;
    ByteBuffer file = Bolt.buffer(pages * PAGE_BYTES);
    file.position(Bolt.HEADER_BYTES);
    file.putInt(Bolt.MAGIC).putInt(Bolt.VERSION).putInt(PAGE_BYTES).putInt(0);
    file.putLong(2).putLong(0).putLong(0).putLong(pages).putLong(Bolt.FIRST_TRANSACTION);
    file.putLong(Bolt.checksum(file));
    file.put(PAGE_BYTES, file.array(), 0, PAGE_BYTES).put(2 * PAGE_BYTES, input);
    BoltReader.Source source = (at, into) -> into.put(file.array(), (int) at, into.remaining());
    try {
      new BackupContents(new BoltReader(source, file.capacity()), null);
    } catch (CodecException e) {
      throw new SnapshotException("a record is malformed", e);
    }
  }
}
