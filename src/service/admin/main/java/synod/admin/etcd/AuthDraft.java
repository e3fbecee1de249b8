package synod.admin.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static synod.access.log.AuditLog.quoted;
import static synod.api.etcd.rpc.EtcdError.Code.FAILED_PRECONDITION;
import static synod.api.etcd.rpc.EtcdError.Code.INVALID_ARGUMENT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.api.etcd.rpc.EtcdError;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;

/**
 * A change to users and roles that has not been proposed yet. Its methods throw an {@link
 * EtcdError} for any change that etcd would reject.
 */
public final class AuthDraft {
  static final EtcdError NO_SUCH_USER = EtcdError.of(FAILED_PRECONDITION, "user name not found");
  static final EtcdError NO_SUCH_ROLE = EtcdError.of(FAILED_PRECONDITION, "role name not found");

  private static final String ROOT = AccessControl.ROOT;
  static final EtcdError INVALID_MANAGEMENT =
      EtcdError.of(INVALID_ARGUMENT, "invalid auth management");

  private static final Comparator<Grant> BY_KEY =
      Comparator.<Grant, byte[]>comparing(grant -> grant.range().key(), Arrays::compareUnsigned)
          .thenComparing(grant -> grant.range().end(), Arrays::compareUnsigned);

  private final AccessControl before;
  private final TreeMap<String, User> users;
  private final TreeMap<String, Role> roles;
  private boolean isEnabled;
  private byte[] tokenKey;
  private String summary = "changed nothing";

  AuthDraft(AccessControl before) {
    this.before = before;
    users = new TreeMap<>(before.users());
    roles = new TreeMap<>(before.roles());
    isEnabled = before.isEnabled();
    tokenKey = before.tokenKey();
  }

  /** Returns the edited users and roles, which replace the originals once the change is applied. */
  AccessControl toAccess() {
    return new AccessControl(nextRevision(), isEnabled, tokenKey, users, roles);
  }

  /** Describes the change for the audit log. */
  String summary() {
    return summary;
  }

  private long nextRevision() {
    return before.revision() + 1;
  }

  /**
   * Enables authentication.
   *
   * @param newKey the key that signs user tokens; tokens issued earlier become invalid
   */
  void enable(byte[] newKey) {
    if (isEnabled) {
      return;
    }
    if (!users.containsKey(ROOT)) {
      throw EtcdError.of(FAILED_PRECONDITION, "root user does not exist");
    }
    if (!users.get(ROOT).roles().contains(ROOT)) {
      throw EtcdError.of(FAILED_PRECONDITION, "root user does not have root role");
    }
    if (users.get(ROOT).passwordHash().equals(AccessControl.DUMMY_HASH)) {
      throw EtcdError.of(
          FAILED_PRECONDITION,
          "root has an empty password, and could not log in. Set one with \"etcdctl user passwd root\"");
    }
    isEnabled = true;
    tokenKey = newKey;
    summary = "enabled authentication";
  }

  void disable() {
    summary = "disabled authentication";
    isEnabled = false;
  }

  // Users

  private User user(String name) {
    User user = users.get(name);
    if (user == null) {
      throw NO_SUCH_USER;
    }
    return user;
  }

  void addUser(String name, String passwordHash) {
    summary = "added user " + quoted(name);
    requireName(name, "user name is empty");
    if (users.containsKey(name)) {
      throw EtcdError.of(FAILED_PRECONDITION, "user name already exists");
    }
    users.put(name, new User(passwordHash, nextRevision(), new TreeSet<>()));
  }

  void deleteUser(String name) {
    summary = "deleted user " + quoted(name);
    if (isEnabled && name.equals(ROOT)) {
      throw INVALID_MANAGEMENT;
    }
    user(name);
    users.remove(name);
  }

  void setPassword(String name, String passwordHash) {
    summary = "changed the password of user " + quoted(name);
    if (user(name).passwordHash().isEmpty()) {
      throw EtcdError.of(
          FAILED_PRECONDITION,
          "the user was added with no_password. Delete the user and add it with a password"
              + (isEnabled && name.equals(ROOT) ? ", while authentication is disabled" : ""));
    }
    users.put(name, new User(passwordHash, nextRevision(), user(name).roles()));
  }

  void grantRole(String name, String role) {
    summary = "granted role " + quoted(role) + " to user " + quoted(name);
    User user = user(name);
    if (!role.equals(ROOT)) {
      role(role);
    }
    SortedSet<String> granted = new TreeSet<>(user.roles());
    granted.add(role);
    users.put(name, new User(user.passwordHash(), user.credentialRevision(), granted));
  }

  void revokeRole(String name, String role) {
    summary = "revoked role " + quoted(role) + " from user " + quoted(name);
    if (isEnabled && name.equals(ROOT) && role.equals(ROOT)) {
      throw INVALID_MANAGEMENT;
    }
    User user = user(name);
    SortedSet<String> left = new TreeSet<>(user.roles());
    if (!left.remove(role)) {
      throw EtcdError.of(FAILED_PRECONDITION, "role is not granted to the user");
    }
    users.put(name, new User(user.passwordHash(), user.credentialRevision(), left));
  }

  // Roles

  private Role role(String name) {
    Role role = roles.get(name);
    if (role == null) {
      throw NO_SUCH_ROLE;
    }
    return role;
  }

  public void addRole(String name) {
    summary = "added role " + quoted(name);
    requireName(name, "role name is empty");
    if (roles.containsKey(name)) {
      throw EtcdError.of(FAILED_PRECONDITION, "role name already exists");
    }
    roles.put(name, new Role(List.of()));
  }

  void deleteRole(String name) {
    summary = "deleted role " + quoted(name);
    if (isEnabled && name.equals(ROOT)) {
      throw INVALID_MANAGEMENT;
    }
    role(name);
    roles.remove(name);
    users.replaceAll(
        (each, user) -> {
          SortedSet<String> left = new TreeSet<>(user.roles());
          return left.remove(name)
              ? new User(user.passwordHash(), user.credentialRevision(), left)
              : user;
        });
  }

  /** Grants a permission, replacing any permission that the role has on the same range. */
  void grant(String name, Grant grant) {
    summary =
        "granted role "
            + quoted(name)
            + (grant.mayRead() ? " read" : "")
            + (grant.mayWrite() ? " write" : "")
            + " on "
            + text(grant.range());
    List<Grant> grants = without(role(name), grant.range());
    grants.add(grant);
    grants.sort(BY_KEY);
    roles.put(name, new Role(grants));
  }

  void revoke(String name, KeyRange range) {
    summary = "revoked from role " + quoted(name) + " the permission on " + text(range);
    Role role = role(name);
    List<Grant> left = without(role, range);
    if (left.size() == role.grants().size()) {
      throw EtcdError.of(FAILED_PRECONDITION, "permission is not granted to the role");
    }
    roles.put(name, new Role(left));
  }

  private static String text(KeyRange range) {
    return quoted(new String(range.key(), ISO_8859_1))
        + (range.isOneKey() ? "" : " to " + quoted(new String(range.end(), ISO_8859_1)));
  }

  private static List<Grant> without(Role role, KeyRange range) {
    List<Grant> grants = new ArrayList<>(role.grants());
    grants.removeIf(grant -> grant.range().equals(range));
    return grants;
  }

  private static void requireName(String name, String ifEmpty) {
    if (name.isEmpty()) {
      throw EtcdError.of(INVALID_ARGUMENT, ifEmpty);
    }
    if (name.length() > AccessControl.MAX_NAME_LENGTH) {
      throw EtcdError.of(
          INVALID_ARGUMENT, "a name has at most " + AccessControl.MAX_NAME_LENGTH + " characters");
    }
  }
}
