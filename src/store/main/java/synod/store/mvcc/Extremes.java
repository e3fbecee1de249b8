package synod.store.mvcc;

/** The lowest and highest version, create revision and mod revision of a set of live keys. */
record Extremes(
    long minVersion,
    long maxVersion,
    long minCreated,
    long maxCreated,
    long minModified,
    long maxModified) {

  /** The extremes of the empty set. */
  static final Extremes NONE =
      new Extremes(Long.MAX_VALUE, 0, Long.MAX_VALUE, 0, Long.MAX_VALUE, 0);

  static Extremes of(KeyVersion key) {
    long created = key.createRevision();
    long modified = key.modRevision();
    return new Extremes(key.version(), key.version(), created, created, modified, modified);
  }

  boolean isEmpty() {
    return maxVersion == 0;
  }

  /** Returns the extremes of the union of both sets. */
  Extremes union(Extremes other) {
    return new Extremes(
        Math.min(minVersion, other.minVersion),
        Math.max(maxVersion, other.maxVersion),
        Math.min(minCreated, other.minCreated),
        Math.max(maxCreated, other.maxCreated),
        Math.min(minModified, other.minModified),
        Math.max(maxModified, other.maxModified));
  }
}
