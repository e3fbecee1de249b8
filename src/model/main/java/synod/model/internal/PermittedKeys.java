package synod.model.internal;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;

/**
 * The keys that each user may read and write, with the user's roles combined. A permission check is
 * therefore one binary search, however many roles and ranges the user has. Thread-safe.
 */
final class PermittedKeys {
  /**
   * The combined sets are forgotten once they have this many ranges in total. Users share their
   * roles, so the sets of all users together could be far larger than the roles.
   */
  private static final int MAX_RANGES = 1 << 16;

  /** An entry of the cache takes as much memory as this many ranges. */
  private static final int RANGES_PER_ENTRY = 8;

  private final Map<String, Role> roles;
  private final Map<User, Combined> combined = new IdentityHashMap<>(0);
  private int ranges;

  private record Combined(KeyRangeSet readable, KeyRangeSet writable) {}

  PermittedKeys(Map<String, Role> roles) {
    this.roles = roles;
  }

  /**
   * @param user must not have the role {@link AccessControl#ROOT}
   * @param writes true for the writable keys, false for the readable keys
   */
  KeyRangeSet of(User user, boolean writes) {
    if (user.roles().size() == 1) {
      Role only = role(user.roles().first());
      return writes ? only.writable() : only.readable();
    }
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
