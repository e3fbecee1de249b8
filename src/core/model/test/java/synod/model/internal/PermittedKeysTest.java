package synod.model.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.model.internal.AccessControl.Verdict;

class PermittedKeysTest {
  private static final int ROLES = 20_000;

  private static KeyRange range(int from, int to) {
    return new KeyRange(
        ("" + (100_000 + from)).getBytes(UTF_8), ("" + (100_000 + to)).getBytes(UTF_8));
  }

  private static User user(Set<String> roles) {
    return new User("", 1, new TreeSet<>(roles));
  }

  /** A check that visited every role for every range would take 400 million lookups. */
  @Test
  void aRangeMaySpanTheGrantsOfThousandsOfRoles() {
    TreeMap<String, Role> roles = new TreeMap<>();
    for (int i = 0; i < ROLES; i++) {
      roles.put("r" + i, new Role(List.of(new Grant(range(i, i + 1), true, i != 7))));
    }
    Map<String, User> users =
        Map.of(
            "root",
            user(Set.of("root")),
            "ann",
            user(roles.keySet()),
            "bob",
            user(Set.of("r1", "r3")),
            "eve",
            user(Set.of()));
    AccessControl access = new AccessControl(1, true, new byte[0], new TreeMap<>(users), roles);
    Principal ann = new Principal("ann", 1);
    Principal bob = new Principal("bob", 1);

    assertThat(access.authorize(ann, range(0, ROLES), false)).isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(ann, range(0, ROLES + 1), false)).isEqualTo(Verdict.DENIED);
    assertThat(access.authorize(ann, range(0, ROLES), true)).isEqualTo(Verdict.DENIED);
    assertThat(access.authorize(ann, range(8, ROLES), true)).isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(bob, range(3, 4), true)).isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(bob, range(1, 4), false)).isEqualTo(Verdict.DENIED);
    assertThat(access.authorize(new Principal("eve", 1), range(1, 2), false))
        .isEqualTo(Verdict.DENIED);
  }

  @Test
  void usersWhoShareALargeRoleCanTakeTurnsWithoutCombiningIt() {
    List<Grant> grants = new ArrayList<>();
    for (int i = 0; i < 40_000; i++) {
      grants.add(new Grant(range(2 * i, 2 * i + 1), true, true));
    }
    Role own = new Role(List.of(new Grant(range(1, 2), true, true)));
    PermittedKeys permitted = new PermittedKeys(Map.of("large", new Role(grants), "own", own));
    List<User> users = List.of(user(Set.of("large", "own")), user(Set.of("large", "own")));
    Runnable checks =
        () -> {
          for (User user : users) {
            assertThat(permitted.covers(user, range(0, 3), true)).isTrue();
            assertThat(permitted.covers(user, range(0, 4), true)).isFalse();
            assertThat(permitted.mayWriteAny(user)).isTrue();
          }
        };
    checks.run();

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    checks.run();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
  }

  @Test
  void separateRolesPermitWhatTheirUnionPermits() {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      Map<String, Role> roles = new TreeMap<>();
      for (int i = random.nextInt(25); i > 0; i--) {
        int from = random.nextInt(20);
        roles.put(
            "r" + i,
            new Role(List.of(new Grant(range(from, from + random.nextInt(4)), true, false))));
      }
      KeyRangeSet union = KeyRangeSet.union(roles.values().stream().map(Role::readable).toList());
      PermittedKeys permitted = new PermittedKeys(roles);
      User user = user(roles.keySet());
      for (int i = 0; i < 100; i++) {
        KeyRange range = range(random.nextInt(24), random.nextInt(24));
        assertThat(permitted.covers(user, range, false)).isEqualTo(union.covers(range));
      }
    }
  }
}
