package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static synod.storage.backup.BoltReader.require;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.model.KeyChange;
import synod.model.internal.AccessControl;
import synod.storage.file.Sha256;
import synod.storage.snapshot.SnapshotException;
import synod.store.Restores;
import synod.store.StateBuilder;
import synod.store.backend.RecordHash;
import synod.store.expiry.SessionRecords;

/**
 * The result of reading and checking every record of a backup. The same code checks a backup and
 * loads it, so a backup that passes the check can be loaded.
 *
 * <p>A backup bypasses admission, so the import must ensure what the state machine assumes:
 *
 * <ul>
 *   <li>The history has no gaps, and changes a key at most once per revision. Otherwise it is
 *       compacted.
 *   <li>Positions within a revision are consecutive, and each lease lists its keys. Both are
 *       rebuilt.
 *   <li>Keys are not empty. A keyless record only advances the revision.
 *   <li>Records are ordered and bounded in size, revisions and versions are in range, and lease IDs
 *       are positive and unique. Otherwise the file is refused.
 *   <li>The TTLs of leases are within their limits. They are clamped.
 *   <li>Users, roles and sessions are valid: see {@link EtcdAccess} and {@link SessionRecords}.
 * </ul>
 *
 * <p>The state machine does not assume that a key's lease exists, or that a deleted key has an
 * earlier version.
 */
final class BackupContents {
  private static final Log LOG = Log.of(BackupContents.class);

  private final BoltReader database;
  private final MessageDigest digest = Sha256.digest();
  private final String fingerprint;
  private final AccessControl access;
  private BackupMetadata metadata = BackupMetadata.NONE;

  /** Validates session records; null until the {@link BackupMetadata} record has been read. */
  private @Nullable SessionRecords sessions;

  /** The builder that receives the records; null if the backup is only being verified. */
  private final @Nullable StateBuilder state;

  private String storageVersion = "";
  private long revision = 1;
  private long compacted;
  private long changes;
  private long leases;

  /** The hashes of the keys that the latest revision changes. A collision only costs history. */
  private LongStream.Builder changedKeys = LongStream.builder();

  /** The latest revision that changes a key more than once; 0 if there is none. */
  private long lastRepeating;

  /**
   * Reads a backup.
   *
   * @param state receives the contents, and is completed by {@link #finish}; null to check only
   * @throws SnapshotException if the backup is malformed or exceeds a limit of the store
   * @throws synod.model.bytes.CodecException if a record in Synod's own bucket is malformed
   */
  BackupContents(BoltReader database, @Nullable StateBuilder state) {
    this.database = database;
    this.state = state;
    require(database.scan(EtcdSchema.META, this::readMeta), "it has no bucket meta");
    SchemaCheck.require(database, storageVersion);
    require(scan(EtcdSchema.KEYS, this::readChange), "it has no bucket key");
    endRevision();
    compactRepeatedChanges();
    scan(EtcdSchema.LEASES, this::readLease);
    // etcd preserves Synod's bucket but does not update it, so the bucket is stale once etcd has
    // used the file.
    if (database.isOriginal()) {
      scan(EtcdSchema.EXTRAS, this::readExtra);
    }
    revision = sessions == null ? Math.max(revision, compacted + 1) : metadata.revision();
    EtcdAccess users = new EtcdAccess();
    scan(EtcdAccess.SETTINGS, users::readSetting);
    scan(EtcdAccess.ROLES, users::readRole);
    scan(EtcdAccess.USERS, (key, value) -> users.readUser(key, value, metadata.since()));
    access = users.toAccess();
    digest.update(EtcdSchema.number(compacted));
    fingerprint = HexFormat.of().formatHex(digest.digest());
  }

  private boolean scan(String bucket, BiConsumer<byte[], byte[]> visitor) {
    digest.update(bucket.getBytes(UTF_8));
    return database.scan(
        bucket,
        (key, value) -> {
          // Hashing a short digest of each record is much faster than hashing all bytes again.
          digest.update(EtcdSchema.number(RecordHash.of(key, value)));
          visitor.accept(key, value);
        });
  }

  private void readMeta(byte[] key, byte[] value) {
    switch (new String(key, UTF_8)) {
      case EtcdSchema.FINISHED_COMPACTION, EtcdSchema.SCHEDULED_COMPACTION ->
          compacted = Math.max(compacted, EtcdSchema.revision(value) - 1);
      case EtcdSchema.STORAGE_VERSION -> storageVersion = new String(value, UTF_8);
      default -> {
        // The other records describe etcd's Raft log.
      }
    }
  }

  private void readChange(byte[] key, byte[] value) {
    long next = EtcdSchema.revision(key);
    if (next > revision) {
      endRevision();
    }
    if (next > revision + 1) {
      // Treat a gap in the revisions as compacted, so that a watch cannot silently skip it.
      compacted = Math.max(compacted, next - 1);
    }
    revision = Math.max(revision, next);
    KeyChange change = EtcdSchema.change(key, value);
    if (change != null) {
      require(next > 1, "a key has a revision below 2");
      changes++;
      changedKeys.add(RecordHash.of(change.key(), new byte[0]));
      if (state != null) {
        state.add(change);
      }
    }
  }

  private void endRevision() {
    long[] hashes = changedKeys.build().toArray();
    changedKeys = LongStream.builder();
    Arrays.sort(hashes);
    for (int i = 1; i < hashes.length; i++) {
      if (hashes[i] == hashes[i - 1]) {
        lastRepeating = revision;
      }
    }
  }

  /**
   * etcd can delete and put a key in one revision. Watchers and compaction expect one change. The
   * history therefore starts after such a revision, so that a watch fails instead of silently
   * missing a change.
   */
  private void compactRepeatedChanges() {
    if (lastRepeating > compacted) {
      compacted = lastRepeating;
      if (state == null) {
        LOG.warn(
            "revision {} of the backup changes a key twice, so a restore compacts the history up to that revision; all current keys are kept",
            compacted);
      }
    }
  }

  private void readLease(byte[] key, byte[] value) {
    long id = EtcdSchema.number(key);
    if (id <= 0) {
      throw new SnapshotException(
          "lease " + id + " has no positive ID; revoke it and take a new snapshot");
    }
    leases++;
    long ttlMillis = EtcdSchema.leaseTtlMillis(value);
    if (state != null) {
      state.addLease(id, ttlMillis);
    }
  }

  private void readExtra(byte[] key, byte[] value) {
    if (sessions == null) {
      require(new String(key, UTF_8).equals(EtcdSchema.POSITION), "it has no position");
      metadata = BackupMetadata.decode(value);
      require(metadata.revision() >= Math.max(revision, compacted), "its revision is too low");
      sessions =
          new SessionRecords(
              Restores.sessionNumber(metadata.restores(), metadata.slot()), metadata.logTime());
      return;
    }
    sessions.check(key, value);
    if (state != null) {
      state.addSessionRecord(key, value);
    }
  }

  /** Finishes building the state into which the backup was loaded. */
  void finish() {
    metadata.restores().forEach(requireNonNull(state)::add);
    state.finish(metadata.slot(), revision, access);
  }

  BackupMetadata metadata() {
    return metadata;
  }

  BackupFile.Summary summary() {
    return new BackupFile.Summary(
        revision,
        compacted,
        changes,
        leases,
        access.users().size(),
        access.roles().size(),
        fingerprint);
  }
}
