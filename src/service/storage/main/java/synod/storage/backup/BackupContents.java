package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static synod.storage.backup.BoltReader.require;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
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
 */
final class BackupContents {
  private final BoltReader database;
  private final MessageDigest digest = Sha256.digest();
  private final String fingerprint;
  private final AccessControl access;
  private BackupMetadata extras = BackupMetadata.NONE;

  /** Validates session records; null until the {@link BackupMetadata} record has been read. */
  private @Nullable SessionRecords sessions;

  /** The builder that receives the records; null if the backup is only being verified. */
  private final @Nullable StateBuilder state;

  private String storageVersion = "";
  private long revision = 1;
  private long compacted;
  private long changes;
  private long leases;

  /**
   * Reads a backup.
   *
   * @param state receives the contents, and is completed by {@link #finish}; null to check only
   * @throws SnapshotException if the backup is malformed or exceeds a limit of the store
   * @throws synod.bytes.CodecException if a record in Synod's own bucket is malformed
   */
  BackupContents(BoltReader database, @Nullable StateBuilder state) {
    this.database = database;
    this.state = state;
    require(database.scan(EtcdSchema.META, this::readMeta), "it has no bucket meta");
    SchemaCheck.require(database, storageVersion);
    require(scan(EtcdSchema.KEYS, this::readChange), "it has no bucket key");
    scan(EtcdSchema.LEASES, this::readLease);
    // etcd preserves Synod's bucket but does not update it, so the bucket is stale once etcd has
    // used the file.
    if (database.isOriginal()) {
      scan(EtcdSchema.EXTRAS, this::readExtra);
    }
    revision = sessions == null ? Math.max(revision, compacted + 1) : extras.revision();
    EtcdAccess users = new EtcdAccess();
    scan(EtcdAccess.SETTINGS, users::readSetting);
    scan(EtcdAccess.ROLES, users::readRole);
    scan(EtcdAccess.USERS, (key, value) -> users.readUser(key, value, extras.since()));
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
    if (next > revision + 1) {
      // Treat a gap in the revisions as compacted, so that a watch cannot silently skip it.
      compacted = Math.max(compacted, next - 1);
    }
    revision = Math.max(revision, next);
    KeyChange change = EtcdSchema.change(key, value);
    if (change != null) {
      require(next > 1, "a key has a revision below 2");
      changes++;
      if (state != null) {
        state.add(change);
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
      extras = BackupMetadata.decode(value);
      require(extras.revision() >= Math.max(revision, compacted), "its revision is too low");
      sessions =
          new SessionRecords(
              Restores.sessionNumber(extras.restores(), extras.slot()), extras.logTime());
      return;
    }
    sessions.check(key, value);
    if (state != null) {
      state.addSessionRecord(key, value);
    }
  }

  /** Finishes building the state into which the backup was loaded. */
  void finish() {
    extras.restores().forEach(requireNonNull(state)::add);
    state.finish(extras.slot(), revision, access);
  }

  BackupMetadata extras() {
    return extras;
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
