package synod.model.internal;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * The users, the roles and their permissions on keys. This is part of the replicated state, and
 * {@link Command.SetAccess} replaces it as a whole. Immutable.
 *
 * <p>Invariant: while access control is enabled, a client's command changes keys or leases only if
 * its {@link Principal} has the permission at the command's position in the log. Gateways also
 * check permissions, but their state may be stale; their check only keeps commands that would be
 * refused out of the log.
 */
public final class AccessControl {
  /**
   * The name of the role with all permissions, and of the user who must have that role while access
   * control is enabled.
   */
  public static final String ROOT = "root";

  /** The initial state, without users or roles. */
  public static final AccessControl NONE =
      new AccessControl(0, false, new byte[0], new TreeMap<>(), new TreeMap<>());

  /** Maximum encoded size of all users and roles, in bytes. */
  public static final int MAX_BYTES = 1024 * 1024;

  /** Maximum length of a user name or role name. */
  public static final int MAX_NAME_LENGTH = 256;

  /**
   * Maximum number of sessions, and also the maximum number of leases, that a user without any
   * write permission may hold.
   */
  public static final int MAX_HELD_BY_READER = 100;

  private static final int VERSION = 1;

  /** The approximate heap size of a user or role, without its name, roles and grants. */
  private static final long ENTRY_BYTES = 320;

  /** The approximate heap size of a grant or of a user's role, without its keys or name. */
  private static final long PART_BYTES = 96;

  /** A valid bcrypt hash that no password matches. */
  public static final String DUMMY_HASH = "$2a$10$" + ".".repeat(53);

  /** Matches bcrypt hashes that take at most 16 times as much work as the default cost of 10. */
  private static final Pattern PASSWORD_HASH =
      Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}");

  private final long revision;
  private final boolean isEnabled;
  private final byte[] tokenKey;
  private final SortedMap<String, User> users;
  private final SortedMap<String, Role> roles;
  private final PermittedKeys permitted;
  private final long heapBytes;

  /**
   * @throws IllegalArgumentException if access control is enabled but no user is permitted to
   *     administer it, or if a user has a role that does not exist
   */
  public AccessControl(
      long revision,
      boolean isEnabled,
      byte[] tokenKey,
      SortedMap<String, User> users,
      SortedMap<String, Role> roles) {
    this.revision = revision;
    this.isEnabled = isEnabled;
    this.tokenKey = Objects.requireNonNull(tokenKey, "tokenKey");
    this.users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    this.roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
    permitted = new PermittedKeys(this.roles);
    heapBytes = estimateHeap(users, roles);
    if (isEnabled && (!users.containsKey(ROOT) || !users.get(ROOT).roles().contains(ROOT))) {
      throw new IllegalArgumentException("there is no user root with the role root");
    }
    for (User user : users.values()) {
      for (String role : user.roles()) {
        if (!role.equals(ROOT) && !roles.containsKey(role)) {
          throw new IllegalArgumentException("a user has a role that doesn't exist: " + role);
        }
      }
    }
  }

  private static long estimateHeap(Map<String, User> users, Map<String, Role> roles) {
    long bytes = ENTRY_BYTES * (users.size() + roles.size());
    for (Map.Entry<String, User> user : users.entrySet()) {
      bytes += user.getKey().length();
      for (String role : user.getValue().roles()) {
        bytes += PART_BYTES + role.length();
      }
    }
    for (Map.Entry<String, Role> role : roles.entrySet()) {
      bytes += role.getKey().length();
      for (Grant grant : role.getValue().grants()) {
        bytes += PART_BYTES + grant.range().key().length + grant.range().end().length;
      }
    }
    return bytes;
  }

  /**
   * The estimated heap usage in bytes. Each version is decoded again, so versions share nothing.
   */
  public long heapBytes() {
    return heapBytes;
  }

  /** The number of changes so far. */
  public long revision() {
    return revision;
  }

  /** If false, everything is permitted. */
  public boolean isEnabled() {
    return isEnabled;
  }

  /**
   * The key that signs users' login tokens. It is empty until access control is first enabled, and
   * after a restore from a backup until the first login.
   */
  public byte[] tokenKey() {
    return tokenKey;
  }

  public SortedMap<String, User> users() {
    return users;
  }

  public SortedMap<String, Role> roles() {
    return roles;
  }

  /**
   * @param passwordHash the bcrypt hash; empty if the user has no password
   * @param credentialRevision the revision at which the user was created or the password last
   *     changed; earlier logins are no longer valid
   */
  public record User(String passwordHash, long credentialRevision, SortedSet<String> roles) {
    public User {
      Objects.requireNonNull(passwordHash, "passwordHash");
      roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
    }
  }

  /**
   * A permission on a range of keys.
   *
   * @param range must not start at the empty key. That key is invalid, and combined with an empty
   *     end it could be mistaken for the range of all keys
   */
  public record Grant(KeyRange range, boolean mayRead, boolean mayWrite) {
    public Grant {
      if (range.key().length == 0) {
        throw new IllegalArgumentException("a range begins with the empty key");
      }
    }
  }

  /**
   * @param readable the keys that the role may read, derived from the grants
   * @param writable the keys that the role may write, derived from the grants
   */
  public record Role(List<Grant> grants, KeyRangeSet readable, KeyRangeSet writable) {
    public Role(List<Grant> grants) {
      this(
          List.copyOf(grants),
          KeyRangeSet.of(grants, Grant::mayRead),
          KeyRangeSet.of(grants, Grant::mayWrite));
    }
  }

  /** The result of a permission check. The ordinals are part of the binary format. */
  public enum Verdict {
    ALLOWED,
    DENIED,
    /** The request requires an authenticated user, but has none. */
    NO_USER,
    /** The user has been deleted or the password has changed since the user logged in. */
    OUTDATED
  }

  /** Whether the text is a bcrypt hash whose cost is low enough to accept. */
  public static boolean isPasswordHash(String text) {
    return PASSWORD_HASH.matcher(text).matches();
  }

  /** Checks whether a principal may perform operations that are open to all users. */
  public Verdict authorize(Principal principal) {
    return authorize(principal, user -> true);
  }

  /** Checks whether a principal may perform operations that need all permissions. */
  public Verdict authorizeUnrestricted(Principal principal) {
    return authorize(principal, user -> false);
  }

  /** Whether a principal has all permissions. */
  public boolean isUnrestricted(Principal principal) {
    return authorizeUnrestricted(principal) == Verdict.ALLOWED;
  }

  /**
   * Checks whether a principal may read or write all keys in a range.
   *
   * @param writes true to check for writing, false for reading
   */
  public Verdict authorize(Principal principal, KeyRange range, boolean writes) {
    return authorize(principal, user -> covers(user, range, writes));
  }

  /**
   * Checks whether a principal may send a command. Revoking a lease additionally requires write
   * permission on each of its keys, which is not checked here.
   */
  public Verdict authorize(Principal principal, Command command) {
    return concernsKeys(command)
        ? authorize(principal, user -> new AccessCheck(this, user).maySend(command))
        : Verdict.ALLOWED;
  }

  /**
   * Whether a command is neither an internal command nor a session command. See {@code
   * Session.admits}.
   */
  private static boolean concernsKeys(Command command) {
    return !(command instanceof Command.Internal
        || command.kind().effect() == CommandKind.Effect.SESSION);
  }

  /**
   * Checks whether a principal may send a query. Listing a lease's keys additionally requires read
   * permission on them, which is not checked here.
   */
  public Verdict authorize(Principal principal, Query query) {
    return authorize(principal, user -> new AccessCheck(this, user).mayAsk(query));
  }

  private Verdict authorize(Principal principal, Predicate<User> isAllowed) {
    if (!isEnabled || principal.equals(Principal.NODE)) {
      return Verdict.ALLOWED;
    }
    if (principal.equals(Principal.NOBODY)) {
      return Verdict.NO_USER;
    }
    User user = users.get(principal.user());
    if (user == null || user.credentialRevision() != principal.credentialRevision()) {
      return Verdict.OUTDATED;
    }
    return user.roles().contains(ROOT) || isAllowed.test(user) ? Verdict.ALLOWED : Verdict.DENIED;
  }

  /**
   * Whether an ordinary user may allocate another entry in a table that all users share. A user may
   * hold at most half of the entries that other users are not using.
   *
   * @param held the number of entries that the user has
   * @param free the number of unused entries
   */
  public boolean mayHoldMore(Principal user, int held, int free) {
    boolean writes = permitted.mayWriteAny(Objects.requireNonNull(users.get(user.user())));
    return held < free && (writes || held < MAX_HELD_BY_READER);
  }

  /**
   * Returns the keys that a principal may read or write, as sorted and disjoint ranges with an end.
   *
   * @param writes true for the writable keys, false for the readable keys
   */
  public List<KeyRange> permittedRanges(Principal principal, boolean writes) {
    return switch (authorizeUnrestricted(principal)) {
      case ALLOWED -> List.of(KeyRange.ALL);
      case DENIED ->
          permitted.combined(Objects.requireNonNull(users.get(principal.user())), writes).ranges();
      case NO_USER, OUTDATED -> List.of();
    };
  }

  /** Whether the combined roles of a user cover all keys in a range. */
  boolean covers(User user, KeyRange range, boolean writes) {
    return permitted.covers(user, range, writes);
  }

  /**
   * Checks whether a principal may read or write every key of a sorted set. The check skips to the
   * end of each permitted range, so it needs at most one lookup per range, however large the set
   * is.
   *
   * @param writes true to check for writing, false for reading
   */
  public Verdict authorizeAll(Principal principal, SortedKeys keys, boolean writes) {
    return authorize(
        principal,
        user -> {
          byte[] key = keys.firstFrom(new byte[0]);
          while (key != null) {
            byte[] end = permitted.endFrom(user, key, writes);
            if (end == null) {
              return false;
            }
            key = KeyRangeSet.isOpen(end) ? null : keys.firstFrom(end);
          }
          return true;
        });
  }

  /** A set of keys in unsigned byte order. */
  public interface SortedKeys {
    /** Returns the first key that is not less than the given key, or null if there is none. */
    byte @Nullable [] firstFrom(byte[] key);
  }

  /**
   * Returns the command in the form in which it is written to the log for this principal.
   *
   * @param choosesSession see {@link Command.Authorized}
   */
  public Command withPrincipal(Principal principal, boolean choosesSession, Command command) {
    return isEnabled && !(command instanceof Command.Internal)
        ? new Command.Authorized(principal, choosesSession, command)
        : command;
  }

  // Binary encoding

  public void write(ByteWriter to) {
    to.oneByte(VERSION).varint(revision).bool(isEnabled).bytes(tokenKey);
    to.list(
        List.copyOf(users.entrySet()),
        (writer, user) ->
            writer
                .string(user.getKey())
                .string(user.getValue().passwordHash())
                .varint(user.getValue().credentialRevision())
                .list(List.copyOf(user.getValue().roles()), ByteWriter::string));
    to.list(
        List.copyOf(roles.entrySet()),
        (writer, role) ->
            writer.string(role.getKey()).list(role.getValue().grants(), AccessControl::write));
  }

  private static void write(ByteWriter to, Grant grant) {
    to.bytes(grant.range().key()).bytes(grant.range().end());
    to.bool(grant.mayRead()).bool(grant.mayWrite());
  }

  public static AccessControl read(ByteReader from) {
    from.version(VERSION, "the users and roles");
    try {
      return readFields(from);
    } catch (IllegalArgumentException e) {
      throw from.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static AccessControl readFields(ByteReader from) {
    long revision = from.varint();
    boolean isEnabled = from.bool();
    byte[] tokenKey = from.bytes();
    SortedMap<String, User> users = new TreeMap<>();
    from.list(
        part ->
            users.put(
                part.string(),
                new User(
                    part.string(), part.varint(), new TreeSet<>(part.list(ByteReader::string)))));
    SortedMap<String, Role> roles = new TreeMap<>();
    from.list(part -> roles.put(part.string(), new Role(part.list(AccessControl::readGrant))));
    return new AccessControl(revision, isEnabled, tokenKey, users, roles);
  }

  private static Grant readGrant(ByteReader from) {
    return new Grant(new KeyRange(from.bytes(), from.bytes()), from.bool(), from.bool());
  }

  public byte[] encode() {
    ByteWriter to = new ByteWriter();
    write(to);
    return to.toBytes();
  }

  /**
   * Decodes the output of {@link #encode}. A null argument means that no user or role was ever
   * stored.
   */
  public static AccessControl decode(byte @Nullable [] stored) {
    if (stored == null) {
      return NONE;
    }
    ByteReader from = new ByteReader(stored);
    AccessControl access = read(from);
    from.end();
    return access;
  }

  /** Returns a description that omits the password hashes and the token key. */
  @Override
  public String toString() {
    return "AccessControl[revision=" + revision + ", isEnabled=" + isEnabled + "]";
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AccessControl that && Arrays.equals(encode(), that.encode());
  }

  @Override
  public int hashCode() {
    return Long.hashCode(revision);
  }
}
