package synod.api.etcd.watch;

import synod.store.mvcc.KeyVersion;

/**
 * A range of positions within one revision that contains all changes matching a watch. Spans let
 * many watches find their changes in a large revision without each scanning the whole revision.
 *
 * @param first the first position, inclusive
 * @param last the last position, inclusive
 */
record ChangeIndexRange(long revision, int first, int last) {
  static final int MAX_SHORT_POSITIONS = 16;

  static ChangeIndexRange of(KeyVersion version) {
    return new ChangeIndexRange(version.modRevision(), version.position(), version.position());
  }

  static ChangeIndexRange whole(long revision) {
    return new ChangeIndexRange(revision, 0, Integer.MAX_VALUE);
  }

  /** The smallest span that contains this span and another span of the same revision. */
  ChangeIndexRange union(ChangeIndexRange other) {
    return new ChangeIndexRange(revision, Math.min(first, other.first), Math.max(last, other.last));
  }

  boolean endsBefore(KeyVersion version) {
    return version.modRevision() > revision || version.position() > last;
  }

  boolean isShort() {
    return last - first < MAX_SHORT_POSITIONS;
  }
}
