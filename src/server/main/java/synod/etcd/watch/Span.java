package synod.etcd.watch;

import synod.store.mvcc.KeyVersion;

/**
 * The positions within one revision outside of which no change matches a watch. Many watches can
 * thus find their changes in a large revision without each scanning all of it.
 *
 * @param first inclusive
 * @param last inclusive
 */
record Span(long revision, int first, int last) {
  private static final int MAX_SHORT_POSITIONS = 16;

  static Span of(KeyVersion version) {
    return new Span(version.modRevision(), version.position(), version.position());
  }

  static Span whole(long revision) {
    return new Span(revision, 0, Integer.MAX_VALUE);
  }

  /** Extends this span to the end of a later one. */
  Span through(Span later) {
    return new Span(revision, first, later.last);
  }

  boolean endsBefore(KeyVersion version) {
    return version.modRevision() > revision || version.position() > last;
  }

  boolean isShort() {
    return last - first < MAX_SHORT_POSITIONS;
  }
}
