package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static synod.storage.backup.EtcdSchema.parse;

import com.google.protobuf.Message;
import java.util.Collections;
import java.util.Set;
import java.util.function.BiConsumer;
import synod.etcd.messages.EtcdFiles.StoredLease;
import synod.etcd.messages.EtcdFiles.StoredRole;
import synod.etcd.messages.EtcdFiles.StoredUser;
import synod.etcd.messages.KeyValue;
import synod.storage.snapshot.SnapshotException;

/**
 * Decides whether a snapshot has a schema that {@link EtcdSchema} and {@link EtcdAccess} describe.
 *
 * <p>The schemas up to etcd 3.7 are known. A later etcd 3 raises its storage version even if its
 * schema is unchanged, so its snapshot is accepted if every bucket, setting and field is known.
 * Anything else could be data that a restore would lose, or could change the meaning of the data.
 */
final class SchemaCheck {
  private static final Set<String> META =
      Set.of(
          EtcdSchema.FINISHED_COMPACTION,
          EtcdSchema.SCHEDULED_COMPACTION,
          EtcdSchema.STORAGE_VERSION,
          "confState",
          "consistent_index",
          "term");

  /** These buckets describe the old cluster, or do not come from etcd. */
  private static final Set<String> UNCHECKED =
      Set.of("alarm", "cluster", "members", "members_removed", EtcdSchema.EXTRAS);

  private final String version;

  private SchemaCheck(String version) {
    this.version = version;
  }

  /**
   * Checks a snapshot. Reads its records only if it is from an etcd newer than 3.7.
   *
   * @param version the snapshot's storage version; empty before etcd 3.6
   * @throws SnapshotException if the snapshot has another schema
   */
  static void require(BoltReader database, String version) {
    if (version.isEmpty() || version.matches("3\\.[0-7]\\.\\d+")) {
      return;
    }
    SchemaCheck check = new SchemaCheck(version);
    if (!version.matches("3\\.\\d+\\.\\d+")) {
      throw check.unknown("its format");
    }
    database.buckets(
        bucket -> {
          if (!UNCHECKED.contains(bucket)) {
            database.scan(bucket, check.recordsOf(bucket));
          }
        });
  }

  private BiConsumer<byte[], byte[]> recordsOf(String bucket) {
    return switch (bucket) {
      case EtcdSchema.META -> (key, value) -> setting(bucket, key, META);
      case EtcdAccess.SETTINGS -> (key, value) -> setting(bucket, key, EtcdAccess.SETTING_NAMES);
      case EtcdSchema.KEYS -> (key, value) -> known(bucket, parse(KeyValue.parser(), value));
      case EtcdSchema.LEASES -> (key, value) -> known(bucket, parse(StoredLease.parser(), value));
      case EtcdAccess.USERS ->
          (key, value) ->
              known(bucket, known(bucket, parse(StoredUser.parser(), value)).getOptions());
      case EtcdAccess.ROLES ->
          (key, value) ->
              known(bucket, parse(StoredRole.parser(), value))
                  .getPermissionsList()
                  .forEach(grant -> known(bucket, grant));
      default ->
          (key, value) -> {
            throw unknown("its bucket " + printable(bucket));
          };
    };
  }

  private void setting(String bucket, byte[] key, Set<String> known) {
    String name = new String(key, UTF_8);
    if (!known.contains(name)) {
      throw unknown("the record " + printable(name) + " in its bucket " + bucket);
    }
  }

  private <M extends Message> M known(String bucket, M message) {
    Set<Integer> fields = message.getUnknownFields().asMap().keySet();
    if (!fields.isEmpty()) {
      throw unknown("field " + Collections.max(fields) + " of a record in its bucket " + bucket);
    }
    return message;
  }

  private SnapshotException unknown(String what) {
    return new SnapshotException(
        "it is from etcd "
            + printable(version)
            + ", and this version of Synod does not know "
            + what
            + "; use a newer Synod, or downgrade etcd to 3.7 and take a new snapshot");
  }

  private static String printable(String text) {
    String start = text.length() > 64 ? text.substring(0, 64) + "..." : text;
    return start.replaceAll("\\p{Cc}", "?");
  }
}
