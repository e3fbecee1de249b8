package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static synod.etcd.messages.Permission.Type.READ;
import static synod.etcd.messages.Permission.Type.READWRITE;
import static synod.etcd.messages.Permission.Type.WRITE;
import static synod.storage.backup.BoltReader.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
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
import synod.etcd.messages.EtcdFiles.StoredRole;
import synod.etcd.messages.EtcdFiles.StoredUser;
import synod.etcd.messages.Permission;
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
 * authUsers  name = {@link StoredUser}
 * authRoles  name = {@link StoredRole}
 * </pre>
 */
final class EtcdAccess {
  static final String SETTINGS = "auth";
  static final String USERS = "authUsers";
  static final String ROLES = "authRoles";

  private static final String ENABLED = "authEnabled";
  private static final String REVISION = "authRevision";
  static final Set<String> SETTING_NAMES = Set.of(ENABLED, REVISION);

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
      Map<String, T> byName, BiFunction<ByteString, T, Message> write) {
    List<Entry> entries = new ArrayList<>();
    byName.forEach(
        (name, value) -> {
          Message record = write.apply(ByteString.copyFromUtf8(name), value);
          entries.add(EtcdSchema.entry(name, record.toByteArray()));
        });
    entries.sort(Comparator.comparing(Entry::key, Arrays::compareUnsigned));
    return entries;
  }

  private static Message write(ByteString name, User user) {
    StoredUser.Builder to = StoredUser.newBuilder().setName(name);
    to.setPasswordHash(ByteString.copyFromUtf8(user.passwordHash()));
    user.roles().stream()
        .map(ByteString::copyFromUtf8)
        .sorted(ByteString.unsignedLexicographicalComparator())
        .forEach(to::addRoles);
    to.getOptionsBuilder().setNoPassword(user.passwordHash().isEmpty());
    return to.build();
  }

  private static Message write(ByteString name, Role role) {
    StoredRole.Builder to = StoredRole.newBuilder().setName(name);
    for (Grant grant : role.grants()) {
      to.addPermissionsBuilder()
          .setPermType(!grant.mayWrite() ? READ : grant.mayRead() ? READWRITE : WRITE)
          .setKey(ByteString.copyFrom(grant.range().key()))
          .setRangeEnd(ByteString.copyFrom(grant.range().end()));
    }
    return to.build();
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
    for (Permission permission : parse(StoredRole.parser(), key, value).getPermissionsList()) {
      Permission.Type type = EtcdSchema.wellTyped(permission).getPermType();
      require(type != Permission.Type.UNRECOGNIZED, "a permission has an unknown type");
      byte[] from = permission.getKey().toByteArray();
      byte[] end = permission.getRangeEnd().toByteArray();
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
    StoredUser user = parse(StoredUser.parser(), key, value);
    boolean hasPassword = !EtcdSchema.wellTyped(user.getOptions()).getNoPassword();
    String hash = hasPassword ? user.getPasswordHash().toStringUtf8() : "";
    if (hasPassword && hash.isEmpty()) {
      // Here, an empty hash means no_password, and such a user can never be given a password.
      hash = AccessControl.DUMMY_HASH;
    } else if (hasPassword && !AccessControl.isPasswordHash(hash)) {
      throw new SnapshotException(
          "the password of user "
              + name(key).replaceAll("\\p{Cc}", "?")
              + " is not a bcrypt hash with a cost of at most 14; set it again and take a new snapshot");
    }
    SortedSet<String> granted = new TreeSet<>();
    user.getRolesList().forEach(role -> granted.add(name(role.toByteArray())));
    // A role that does not exist grants nothing.
    granted.removeIf(role -> !role.equals(AccessControl.ROOT) && !roles.containsKey(role));
    users.put(
        name(key), new User(hash, since.getOrDefault(name(key), Math.max(1, revision)), granted));
  }

  private <M extends Message> M parse(Parser<M> parser, byte[] key, byte[] value) {
    bytesRead += key.length + value.length;
    // etcd's encoding repeats each name, so it may be larger than Synod's encoding.
    requireAtMost(bytesRead, 3L * AccessControl.MAX_BYTES);
    return EtcdSchema.parse(parser, value);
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
