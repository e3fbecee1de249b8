package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static synod.storage.backup.BoltReader.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import synod.bytes.ByteWriter;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.storage.backup.BoltWriter.Entry;
import synod.storage.snapshot.SnapshotException;

/**
 * Converts users and roles to and from etcd's buckets. An instance collects the records of one
 * file. The key that signs login tokens is not part of a backup.
 *
 * <pre>
 * auth       authEnabled = 0 or 1; authRevision = number:8
 * authUsers  name = {1 name, 2 bcrypt hash, 3 roles, 4 {1 has no password}}
 * authRoles  name = {1 name, 2 permissions {1 type, 2 key, 3 range end}}
 * </pre>
 */
final class EtcdAccess {
  static final String SETTINGS = "auth";
  static final String USERS = "authUsers";
  static final String ROLES = "authRoles";

  private static final String ENABLED = "authEnabled";
  private static final String REVISION = "authRevision";
  static final Set<String> SETTING_NAMES = Set.of(ENABLED, REVISION);

  private static final int READ = 0;
  private static final int WRITE = 1;
  private static final int READ_WRITE = 2;

  private final SortedMap<String, User> users = new TreeMap<>();
  private final SortedMap<String, Role> roles = new TreeMap<>();
  private boolean isEnabled;
  private long revision;
  private long bytesRead;

  static List<Entry> settings(AccessControl access) {
    return List.of(
        EtcdSchema.entry(ENABLED, new byte[] {(byte) (access.isEnabled() ? 1 : 0)}),
        EtcdSchema.entry(REVISION, EtcdSchema.number(Math.max(1, access.revision()))));
  }

  static List<Entry> users(AccessControl access) {
    return entries(access.users(), EtcdAccess::write);
  }

  static List<Entry> roles(AccessControl access) {
    return entries(access.roles(), EtcdAccess::write);
  }

  private static <T> List<Entry> entries(
      Map<String, T> byName, BiFunction<ByteWriter, T, ByteWriter> write) {
    List<Entry> entries = new ArrayList<>();
    byName.forEach(
        (name, value) -> {
          ByteWriter named = Protobuf.bytes(new ByteWriter(), 1, name.getBytes(UTF_8));
          entries.add(EtcdSchema.entry(name, write.apply(named, value).toBytes()));
        });
    entries.sort(Comparator.comparing(Entry::key, Arrays::compareUnsigned));
    return entries;
  }

  private static ByteWriter write(ByteWriter to, User user) {
    Protobuf.bytes(to, 2, user.passwordHash().getBytes(UTF_8));
    user.roles().stream()
        .map(role -> role.getBytes(UTF_8))
        .sorted(Arrays::compareUnsigned)
        .forEach(role -> Protobuf.bytes(to, 3, role));
    int hasNoPassword = user.passwordHash().isEmpty() ? 1 : 0;
    return Protobuf.bytes(to, 4, Protobuf.number(new ByteWriter(), 1, hasNoPassword).toBytes());
  }

  private static ByteWriter write(ByteWriter to, Role role) {
    for (Grant grant : role.grants()) {
      int type = !grant.mayWrite() ? READ : grant.mayRead() ? READ_WRITE : WRITE;
      ByteWriter permission = Protobuf.number(new ByteWriter(), 1, type);
      Protobuf.bytes(permission, 2, grant.range().key());
      if (!grant.range().isOneKey()) {
        Protobuf.bytes(permission, 3, grant.range().end());
      }
      Protobuf.bytes(to, 2, permission.toBytes());
    }
    return to;
  }

  void readSetting(byte[] key, byte[] value) {
    String name = new String(key, UTF_8);
    if (name.equals(ENABLED)) {
      isEnabled = Arrays.equals(value, new byte[] {1});
    } else if (name.equals(REVISION)) {
      revision = EtcdSchema.number(value);
      require(revision >= 0 && revision < EtcdSchema.MAX_NUMBER, REVISION + " is out of range");
    }
  }

  void readRole(byte[] key, byte[] value) {
    List<Grant> grants = new ArrayList<>();
    for (byte[] encoded : parse(key, value).repeated(2)) {
      Protobuf permission = new Protobuf(encoded);
      long type = permission.number(1);
      require(type >= READ && type <= READ_WRITE, "a permission has an unknown type");
      byte[] from = permission.bytes(2);
      byte[] end = permission.bytes(3);
      // The empty key cannot exist, so a range from the empty key starts at the lowest valid key.
      if (from.length > 0 || end.length > 0) {
        KeyRange range = new KeyRange(from.length == 0 ? new byte[1] : from, end);
        grants.add(new Grant(range, type != WRITE, type != READ));
      }
    }
    roles.put(name(key), new Role(grants));
  }

  /** Reads a user. The authentication settings and the roles must be read first. */
  void readUser(byte[] key, byte[] value, Map<String, Long> since) {
    Protobuf user = parse(key, value);
    boolean hasPassword = new Protobuf(user.bytes(4)).number(1) == 0;
    String hash = hasPassword ? new String(user.bytes(2), UTF_8) : "";
    if (!hash.isEmpty() && !AccessControl.isPasswordHash(hash)) {
      throw new SnapshotException(
          "the password of user "
              + name(key).replaceAll("\\p{Cc}", "?")
              + " is not a bcrypt hash with a cost of at most 14; set it again and take a new snapshot");
    }
    SortedSet<String> granted = new TreeSet<>();
    user.repeated(3).forEach(role -> granted.add(name(role)));
    // A role that does not exist grants nothing.
    granted.removeIf(role -> !role.equals(AccessControl.ROOT) && !roles.containsKey(role));
    users.put(
        name(key), new User(hash, since.getOrDefault(name(key), Math.max(1, revision)), granted));
  }

  private Protobuf parse(byte[] key, byte[] value) {
    bytesRead += key.length + value.length;
    // etcd's encoding repeats each name, so it may be larger than Synod's encoding.
    requireAtMost(bytesRead, 3L * AccessControl.MAX_BYTES);
    return new Protobuf(value);
  }

  private static void requireAtMost(long bytes, long limit) {
    if (bytes > limit) {
      throw new SnapshotException(
          "its users and roles exceed 1 MiB; delete some and take a new snapshot");
    }
  }

  private static String name(byte[] encoded) {
    String name = new String(encoded, UTF_8);
    if (name.length() > AccessControl.MAX_NAME_LENGTH
        || !Arrays.equals(name.getBytes(UTF_8), encoded)) {
      throw new SnapshotException(
          "the name of a user or role is not UTF-8 or has more than "
              + AccessControl.MAX_NAME_LENGTH
              + " characters; replace it and take a new snapshot");
    }
    return name;
  }

  /** Returns the users and roles that have been read. */
  AccessControl toAccess() {
    if (!isEnabled && users.isEmpty() && roles.isEmpty()) {
      return AccessControl.NONE;
    }
    User root = users.get(AccessControl.ROOT);
    require(
        !isEnabled || (root != null && root.roles().contains(AccessControl.ROOT)),
        "authentication is enabled, but there is no user root with the role root");
    AccessControl access =
        new AccessControl(Math.max(1, revision), isEnabled, new byte[0], users, roles);
    requireAtMost(access.encode().length, AccessControl.MAX_BYTES);
    return access;
  }
}
