package synod.model.internal;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;

/**
 * The keys that each user may read and write. A permission check is a few binary searches, however
 * many roles and ranges the user has. Thread-safe.
 *
 * <p>Combining roles takes time in proportion to their size, and the results do not all fit in the
 * cache. The roles of a user are therefore combined only if searching each of them is not enough.
 */
final class PermittedKeys {
  /**
   * The combined sets are forgotten once they have this many ranges in total. Users share their
   * roles, so the sets of all users together could be far larger than the roles.
   */
  private static final int MAX_RANGES = 1 << 16;

  /** An entry of the cache takes as much memory as this many ranges. */
  private static final int RANGES_PER_ENTRY = 8;

  /** Maximum number of a user's roles that are searched one by one. */
  private static final int MAX_SEPARATE_ROLES = 16;

  /** Maximum number of consecutive ranges of separate roles that a check follows. */
  private static final int MAX_LINKS = 4;

  private final Map<String, Role> roles;
  private final Map<User, Combined> combined = new IdentityHashMap<>(0);
  private int ranges;

  private record Combined(KeyRangeSet readable, KeyRangeSet writable) {}

  PermittedKeys(Map<String, Role> roles) {
    this.roles = roles;
  }

  /**
   * Whether a user's roles together have all keys of a range, as in {@link KeyRangeSet#covers}.
   *
   * @param user must not have the role {@link AccessControl#ROOT}, here and in the other methods
   * @param writes true for the writable keys, false for the readable keys
   */
  boolean covers(User user, KeyRange range, boolean writes) {
    byte[] from = range.key();
    for (int i = 0; i < MAX_LINKS; i++) {
      byte[] end = endFrom(user, from, writes);
      if (end == null) {
        return false;
      } else if (range.isOneKey() || !KeyRangeSet.isBehind(range.end(), end)) {
        return true;
      }
      from = end;
    }
    return combined(user, writes).covers(range);
  }

  /**
   * Returns the end of a permitted range that contains a key, or null if the key is not permitted.
   * Another permitted range may begin at that end.
   */
  byte @Nullable [] endFrom(User user, byte[] key, boolean writes) {
    byte[] furthest = null;
    for (KeyRangeSet set : sets(user, writes)) {
      byte[] end = set.endFrom(key);
      if (end != null && (furthest == null || KeyRangeSet.isBehind(end, furthest))) {
        furthest = end;
      }
    }
    return furthest;
  }

  /** Whether a user may write any key. */
  boolean mayWriteAny(User user) {
    return sets(user, true).stream().anyMatch(set -> !set.ranges().isEmpty());
  }

  /** A few sets whose union is the user's permitted keys. */
  private List<KeyRangeSet> sets(User user, boolean writes) {
    if (user.roles().size() > MAX_SEPARATE_ROLES) {
      return List.of(combined(user, writes));
    }
    List<KeyRangeSet> sets = new ArrayList<>(user.roles().size());
    for (String name : user.roles()) {
      Role role = role(name);
      sets.add(writes ? role.writable() : role.readable());
    }
    return sets;
  }

  KeyRangeSet combined(User user, boolean writes) {
    Combined keys = combine(user);
    return writes ? keys.writable : keys.readable;
  }

  private synchronized Combined combine(User user) {
    Combined keys = combined.get(user);
    if (keys == null) {
      if (ranges > MAX_RANGES) {
        combined.clear();
        ranges = 0;
      }
      List<Role> own = user.roles().stream().map(this::role).toList();
      keys =
          new Combined(
              KeyRangeSet.union(own.stream().map(Role::readable).toList()),
              KeyRangeSet.union(own.stream().map(Role::writable).toList()));
      combined.put(user, keys);
      ranges += RANGES_PER_ENTRY + keys.readable.ranges().size() + keys.writable.ranges().size();
    }
    return keys;
  }

  private Role role(String name) {
    return Objects.requireNonNull(roles.get(name), name);
  }
}
