package synod.store.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * Links from a version of a key to some of the key's earlier changes, so that any past version is
 * found in a logarithmic number of steps.
 *
 * <p>The changes of a key are numbered from 1. For each power of two, a version links to the latest
 * change whose number is a multiple of that power. For example, change 13 links to changes 12 (for
 * 2 and 4) and 8. A search follows the earliest link that is still later than the target moment,
 * and continues at the version that the linked change replaced.
 *
 * <p>The encoding is the change's number, followed by the links from latest to earliest. Each link
 * consists of the distance to the preceding link's revision, and a position. No link is stored for
 * powers of two that divide the change's number.
 */
final class RevisionSkipList {
  /** The skip list of a key's first change. */
  private static final byte[] FIRST = {1};

  private RevisionSkipList() {}

  /** Whether the given version is the key's first, with no earlier version or tombstone. */
  static boolean isFirst(KeyVersion version) {
    return Arrays.equals(version.earlier(), FIRST);
  }

  /**
   * Encodes the skip list of a key's next version.
   *
   * @param current the key's latest version; null if there is none
   * @param revision the revision of the next version
   * @param compactedThrough the compacted revision; changes up to this revision are not linked
   */
  static byte[] next(@Nullable KeyVersion current, long revision, long compactedThrough) {
    if (current == null) {
      return FIRST;
    }
    ByteReader from = new ByteReader(current.earlier());
    long number = from.varint();
    ByteWriter to = new ByteWriter(current.earlier().length + 16).varint(number + 1);
    long linked = current.modRevision();
    int position = current.position();
    long written = revision;
    for (int power = 1; linked > compactedThrough; power++) {
      if (power > Long.numberOfTrailingZeros(number)) {
        if (from.remaining() == 0) {
          break;
        }
        linked -= from.varint();
        position = from.intVarint();
      }
      if (power > Long.numberOfTrailingZeros(number + 1) && linked > compactedThrough) {
        to.varint(written - linked).varint(position);
        written = linked;
      }
    }
    return to.toBytes();
  }

  /**
   * Returns the earliest linked change after the given moment, or the version's own change if no
   * link qualifies.
   *
   * @param version must be later than the moment
   */
  static ChangeId earliestAfter(KeyVersion version, HistoryPosition asOf) {
    ByteReader from = new ByteReader(version.earlier());
    from.varint();
    long revision = version.modRevision();
    int position = version.position();
    while (from.remaining() > 0) {
      long linked = revision - from.varint();
      int linkedPosition = from.intVarint();
      if (asOf.includes(linked, linkedPosition)) {
        break;
      }
      revision = linked;
      position = linkedPosition;
    }
    return new ChangeId(revision, position);
  }
}
