package synod.access.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.User;
import synod.model.internal.Principal;

class UserTokensTest {
  private static final Duration TTL = Duration.ofSeconds(40);
  private static final Principal ANN = new Principal("ann", 3);

  private long now = 1_000_000;
  private final AccessControl access = access(1);
  private final UserTokens one = new UserTokens(TTL, () -> now, () -> "c1");
  private final UserTokens other = new UserTokens(TTL, () -> now, () -> "c1");
  private final String token = one.issue(ANN, access);

  private static AccessControl access(int key) {
    TreeMap<String, User> users = new TreeMap<>();
    users.put("root", new User("", 1, new TreeSet<>(List.of("root"))));
    return new AccessControl(1, true, new byte[] {(byte) key}, users, new TreeMap<>());
  }

  private void pass(Duration time) {
    now += time.toMillis();
  }

  @Test
  void everyNodeAcceptsATokenUntilItExpires() {
    pass(TTL);
    assertThat(other.of(token, access)).isEqualTo(ANN);
    assertThat(new UserTokens(TTL, () -> now + 1, () -> "c1").of(token, access))
        .isEqualTo(Principal.NOBODY);
  }

  /** The restored cluster has the same signing key. */
  @Test
  void aRestoredClusterRejectsTheTokensOfTheOriginalCluster() {
    assertThat(new UserTokens(TTL, () -> now, () -> "c2").of(token, access))
        .isEqualTo(Principal.NOBODY);
  }

  @Test
  void usingATokenExtendsItsLifetime() {
    for (int i = 0; i < 5; i++) {
      pass(TTL);
      assertThat(one.of(token, access)).isEqualTo(ANN);
    }
    pass(TTL.plusMillis(1));
    assertThat(one.of(token, access)).isEqualTo(Principal.NOBODY);
    assertThat(one.of(token, access)).isEqualTo(Principal.NOBODY);
  }

  @Test
  void aTokenCannotBeForgedWithoutTheKey() {
    assertThat(one.of(token, access)).isEqualTo(ANN);
    assertThat(one.of(token, access(2))).isEqualTo(Principal.NOBODY);
    // Skip the last character, because not all of its bits are significant.
    for (int i = 0; i < token.length() - 1; i++) {
      char changed = token.charAt(i) == 'A' ? 'Q' : 'A';
      String forged = token.substring(0, i) + changed + token.substring(i + 1);
      assertThat(one.of(forged, access)).isEqualTo(Principal.NOBODY);
    }
    for (String none : List.of("", "a", "ä", "x".repeat(100))) {
      assertThat(one.of(none, access)).isEqualTo(Principal.NOBODY);
      assertThat(one.of(none, AccessControl.NONE)).isEqualTo(Principal.NOBODY);
    }
  }

  @Test
  void tokensWithLongNamesAreRememberedInSmallerNumbers() {
    pass(TTL);
    assertThat(one.of(token, access)).isEqualTo(ANN);
    for (int i = 0; i < 2_000; i++) {
      Principal user = new Principal("€".repeat(AccessControl.MAX_NAME_LENGTH), i);
      assertThat(one.of(one.issue(user, access), access)).isEqualTo(user);
    }
    pass(TTL);
    assertThat(one.of(token, access)).isEqualTo(Principal.NOBODY);
  }
}
