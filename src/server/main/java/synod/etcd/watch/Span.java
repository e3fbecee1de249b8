package synod.etcd.watch;

import synod.store.mvcc.KeyVersion;

/**
 * A range of positions within one revision that contains all changes matching a watch. Spans let
 * many watches find their changes in a large revision without each scanning the whole revision.
 *
 * @param first the first position, inclusive
 * @param last the last position, inclusive
 */
record Span(long revision, int first, int last) {
  static final int MAX_SHORT_POSITIONS = 16;

  static Span of(KeyVersion version) {
    return new Span(version.modRevision(), version.position(), version.position());
  }

  static Span whole(long revision) {
    return new Span(revision, 0, Integer.MAX_VALUE);
  }

  /** The smallest span that contains this span and another span of the same revision. */
  Span union(Span other) {
    return new Span(revision, Math.min(first, other.first), Math.max(last, other.last));
  }

  boolean endsBefore(KeyVersion version) {
    return version.modRevision() > revision || version.position() > last;
  }

  boolean isShort() {
    return last - first < MAX_SHORT_POSITIONS;
  }
}
