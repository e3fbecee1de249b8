package synod.access.users;

import java.util.Set;
import java.util.stream.Collectors;
import synod.node.security.Permission;

/**
 * What a route or an RPC requires of its caller. Every route and RPC declares a requirement, and
 * {@link Caller#check} enforces it. A token from the node's configuration needs the listed
 * permissions. All other callers must meet the {@link Level} once authentication is enabled.
 */
public enum Requirement {
  /** Requires nothing. Used for health probes, logins and the files of the live page. */
  NONE(Level.ANYONE),
  /** As in etcd, enabling user authentication does not protect metrics, but a tokens file does. */
  METRICS(Level.ANYONE, Permission.READ),
  /** For etcd's watch stream, on which each watch is authorized separately. */
  WATCH(Level.UNAUTHENTICATED, Permission.READ),
  READ_KEYS(Level.USER, Permission.READ),
  WRITE_KEYS(Level.USER, Permission.WRITE),
  /** For reading members, alarms, etcd's endpoint status, and the caller's own user and roles. */
  DISCOVER(Level.USER, Permission.READ),
  /** For reading Synod's status, hashes, events, sessions and log levels. */
  INSPECT(Level.ROOT, Permission.READ),
  COMPACT(Level.ROOT, Permission.WRITE),
  ADMIN(Level.ROOT, Permission.ADMIN),
  MEMBERS(Level.ROOT, Permission.MEMBERS),
  /** Forms a new cluster, which has no users yet. A node that has a cluster always refuses. */
  BOOTSTRAP(Level.ROOT, Permission.MEMBERS),
  CHAOS(Level.ROOT, Permission.CHAOS),
  BACKUP(Level.ROOT, Permission.BACKUP),
  /**
   * Requires a token with every permission, because a caller who can change users can become root.
   */
  CHANGE_USERS(Level.ROOT, Permission.values());

  /** The least privileged kind of caller that is admitted when authentication is enabled. */
  public enum Level {
    /** Any caller, even while the node does not know whether authentication is enabled. */
    ANYONE,
    UNAUTHENTICATED,
    USER,
    ROOT
  }

  private final Level level;
  private final Set<Permission> permissions;

  Requirement(Level level, Permission... permissions) {
    this.level = level;
    this.permissions = Set.of(permissions);
  }

  public Level level() {
    return level;
  }

  Set<Permission> permissions() {
    return permissions;
  }

  /** The permissions that a token needs, as the tokens file lists them. */
  public String labels() {
    return permissions.stream().map(Permission::label).collect(Collectors.joining(","));
  }

  /** Whether requests with this requirement change nothing, so that clients may repeat them. */
  public boolean isReadOnly() {
    return permissions.equals(Set.of(Permission.READ));
  }

  /**
   * Whether the request's permissions are checked again against an up-to-date replica before the
   * request takes effect. Such a request may wait for a leader even if the node does not know yet
   * whether authentication is enabled.
   */
  public boolean isCheckedByStore() {
    return this == READ_KEYS || this == WRITE_KEYS || this == CHANGE_USERS;
  }
}
