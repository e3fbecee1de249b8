package synod.store.mvcc;

/**
 * The minimum and maximum of the version, create revision and mod revision over a set of existing
 * keys.
 */
record KeyMetadataBounds(
    long minVersion,
    long maxVersion,
    long minCreated,
    long maxCreated,
    long minModified,
    long maxModified) {

  /** The minimum and maximum values for an empty set of keys. */
  static final KeyMetadataBounds NONE =
      new KeyMetadataBounds(Long.MAX_VALUE, 0, Long.MAX_VALUE, 0, Long.MAX_VALUE, 0);

  static KeyMetadataBounds of(KeyVersion key) {
    long created = key.createRevision();
    long modified = key.modRevision();
    return new KeyMetadataBounds(
        key.version(), key.version(), created, created, modified, modified);
  }

  boolean isEmpty() {
    return maxVersion == 0;
  }

  /** Returns the minimum and maximum values over this set of keys and {@code other} combined. */
  KeyMetadataBounds union(KeyMetadataBounds other) {
    return new KeyMetadataBounds(
        Math.min(minVersion, other.minVersion),
        Math.max(maxVersion, other.maxVersion),
        Math.min(minCreated, other.minCreated),
        Math.max(maxCreated, other.maxCreated),
        Math.min(minModified, other.minModified),
        Math.max(maxModified, other.maxModified));
  }
}
