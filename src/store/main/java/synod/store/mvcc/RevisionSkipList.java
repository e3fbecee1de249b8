package synod.store.mvcc;

import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

/**
 * The revisions of some earlier changes of a key, stored with each of its versions, so that any
 * older version is found in few steps however often the key has changed.
 *
 * <p>The changes of a key are counted from 1. For each power of two, this names the latest change
 * whose number is a multiple of it, if that is readable. So a search takes the earliest change
 * named here that is later than the revision that it looks for, and goes on at the version before
 * that change; each step leaves the next lower power, and there are at most as many as the number
 * of changes has bits.
 */
final class RevisionSkipList {
  static final RevisionSkipList NONE = new RevisionSkipList(0, new long[0], 0);

  /** The number of the version's own change; 0 if it wasn't counted. */
  private final long number;

  /**
   * The first {@link #length} are the revisions, from the latest to the earliest. The first is that
   * of the lowest power of two that {@code number} isn't a multiple of: for those below it is the
   * version's own change.
   */
  private final long[] revisions;

  private final int length;

  private RevisionSkipList(long number, long[] revisions, int length) {
    this.number = number;
    this.revisions = revisions;
    this.length = length;
  }

  /**
   * The earlier changes of the key's next version.
   *
   * @param own the revision of this version's own change
   * @param unreadable the changes up to this revision needn't be found any more
   */
  RevisionSkipList next(long own, long unreadable) {
    if (number == 0 || own <= unreadable) {
      return new RevisionSkipList(number + 1, NONE.revisions, 0);
    }
    int ofOwn = Long.numberOfTrailingZeros(number) + 1;
    int ofNext = Long.numberOfTrailingZeros(number + 1) + 1;
    long[] next = new long[Math.max(0, ofOwn + length - ofNext)];
    int kept = 0;
    for (int power = ofNext; power < ofOwn + length; power++) {
      long revision = power < ofOwn ? own : revisions[power - ofOwn];
      if (revision <= unreadable) {
        break;
      }
      next[kept++] = revision;
    }
    return new RevisionSkipList(number + 1, next, kept);
  }

  /**
   * The earliest change named here that is later than a revision.
   *
   * @param own the revision of the version's own change, which is later
   */
  long earliestAfter(long revision, long own) {
    long earliest = own;
    for (int i = 0; i < length && revisions[i] > revision; i++) {
      earliest = revisions[i];
    }
    return earliest;
  }

  /** The number of bytes that {@link #write} writes. */
  int size(long own) {
    int size = ByteWriter.sizeOfVarint(number);
    long later = own;
    for (int i = 0; i < length; i++) {
      size += ByteWriter.sizeOfVarint(later - revisions[i]);
      later = revisions[i];
    }
    return size;
  }

  void write(ByteWriter to, long own) {
    to.varint(number);
    long later = own;
    for (int i = 0; i < length; i++) {
      to.varint(later - revisions[i]);
      later = revisions[i];
    }
  }

  /** Reads to the end. */
  static RevisionSkipList read(ByteReader from, long own) {
    long number = from.varint();
    long[] revisions = new long[from.remaining()];
    int length = 0;
    long later = own;
    while (from.remaining() > 0) {
      later -= from.varint();
      revisions[length++] = later;
    }
    return new RevisionSkipList(number, revisions, length);
  }
}
