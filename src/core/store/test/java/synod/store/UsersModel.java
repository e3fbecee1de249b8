package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.model.internal.AccessControl.Verdict;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Transaction;

/**
 * The users and roles of the reference {@link Model}. It checks a range permission by testing every
 * key at which the granted ranges could have a gap.
 */
final class UsersModel {
  AccessControl access = AccessControl.NONE;

  /**
   * Checks whether a principal may send a command. The caller checks permissions on a lease's keys.
   */
  Verdict judge(Principal who, Command command) {
    if (!access.isEnabled()
        || who.equals(Principal.NODE)
        || command instanceof Command.Internal
        || command instanceof Command.KeepAlive) {
      return Verdict.ALLOWED;
    }
    if (who.equals(Principal.NOBODY)) {
      return Verdict.NO_USER;
    }
    User user = access.users().get(who.user());
    if (user == null || user.credentialRevision() != who.credentialRevision()) {
      return Verdict.OUTDATED;
    }
    return mayDo(user, command) ? Verdict.ALLOWED : Verdict.DENIED;
  }

  boolean isUnrestricted(Principal who) {
    User user = access.users().get(who.user());
    return !access.isEnabled()
        || who.equals(Principal.NODE)
        || (user != null
            && user.credentialRevision() == who.credentialRevision()
            && user.roles().contains("root"));
  }

  boolean mayWrite(Principal who, KeyRange range) {
    return !access.isEnabled()
        || who.equals(Principal.NODE)
        || may(access.users().get(who.user()), range, true);
  }

  private boolean mayDo(User user, Command command) {
    if (command instanceof Command.KeyWrite write) {
      return mayPut(
          user, write.key(), write.wantPrevious() || write.condition() != Command.Condition.NONE);
    }
    return !(command instanceof Command.Transact transact) || mayDo(user, transact.transaction());
  }

  private boolean mayPut(User user, byte[] key, boolean reads) {
    return may(user, KeyRange.of(key), true) && (!reads || may(user, KeyRange.of(key), false));
  }

  private boolean mayDo(User user, Transaction transaction) {
    List<Transaction.Step> steps = new ArrayList<>(transaction.success());
    steps.addAll(transaction.failure());
    boolean may =
        transaction.comparisons().stream().allMatch(each -> may(user, each.range(), false));
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Put put) {
        may &= mayPut(user, put.key(), put.wantPrevious());
      } else if (step instanceof Transaction.Delete delete) {
        may &= may(user, delete.range(), true);
        may &= !delete.wantPrevious() || may(user, delete.range(), false);
      } else if (step instanceof Transaction.Read read) {
        may &= may(user, read.selection().range(), false);
      } else if (step instanceof Transaction.NestedTransaction nested) {
        may &= mayDo(user, nested.transaction());
      }
    }
    return may;
  }

  private boolean may(User user, KeyRange wanted, boolean writes) {
    if (user.roles().contains("root")) {
      return true;
    }
    List<Grant> grants =
        user.roles().stream()
            .flatMap(role -> access.roles().get(role).grants().stream())
            .filter(grant -> writes ? grant.mayWrite() : grant.mayRead())
            .toList();
    List<String> gaps = new ArrayList<>();
    for (Grant grant : grants) {
      gaps.add(new String(grant.range().key(), UTF_8) + (grant.range().isOneKey() ? "\0" : ""));
      gaps.add(new String(grant.range().end(), UTF_8));
    }
    gaps.removeIf(key -> key.isEmpty() || !Model.contains(wanted, key.getBytes(UTF_8)));
    gaps.add(new String(wanted.key(), UTF_8));
    return gaps.stream()
        .allMatch(
            key ->
                grants.stream()
                    .anyMatch(grant -> Model.contains(grant.range(), key.getBytes(UTF_8))));
  }

  /**
   * Generates access control settings. Some include a user named "a", whose password revision
   * matches that of {@link #principals}.
   */
  static Arbitrary<AccessControl> some(Arbitrary<KeyRange> ranges, Arbitrary<Boolean> enabled) {
    Arbitrary<Boolean> may = Arbitraries.of(true, true, false);
    Arbitrary<Role> roles =
        Combinators.combine(ranges.filter(range -> range.key().length > 0), may, may)
            .as(Grant::new)
            .list()
            .ofMaxSize(4)
            .map(Role::new);
    Arbitrary<List<String>> ofUser = Arbitraries.of("r1", "r2").list().ofMaxSize(2);
    return Combinators.combine(enabled, ofUser, roles, roles)
        .as(
            (isEnabled, names, first, second) -> {
              TreeMap<String, User> users = new TreeMap<>();
              users.put("root", new User("hash", 1, new TreeSet<>(List.of("root"))));
              users.put("a", new User("", 1, new TreeSet<>(names)));
              TreeMap<String, Role> all = new TreeMap<>();
              all.put("r1", first);
              all.put("r2", second);
              return new AccessControl(0, isEnabled, new byte[] {1}, users, all);
            });
  }

  static Arbitrary<Principal> principals() {
    return Arbitraries.of(
        Principal.NODE,
        Principal.NOBODY,
        new Principal("a", 1),
        new Principal("a", 1),
        new Principal("a", 1),
        new Principal("root", 1),
        new Principal("a", 2),
        new Principal("b", 1));
  }

  static AccessControl withRevision(AccessControl access, long revision) {
    return new AccessControl(
        revision, access.isEnabled(), access.tokenKey(), access.users(), access.roles());
  }
}
