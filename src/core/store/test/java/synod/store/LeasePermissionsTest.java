package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.store.backend.MemoryStore;

class LeasePermissionsTest {
  private static final Principal ANN = new Principal("ann", 1);
  private static final long LEASE = 7;

  private int searches;
  private final InMemoryReplica replica =
      new InMemoryReplica(
          new MemoryStore() {
            @Override
            public synchronized Cursor scan(byte[] from, byte[] to) {
              searches++;
              return super.scan(from, to);
            }
          });
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void neitherAlternatingUsersNorMovingKeysRepeatASearchOfTheStore() {
    client.apply(new Command.GrantLease(LEASE, 60_000));
    client.apply(new Command.SetAccess(access(1, "c")));
    Command renew = new Command.RenewLeases(List.of(LEASE));
    List<Command> cycle =
        List.of(
            new Command.Authorized(ANN, false, renew),
            new Command.Authorized(new Principal("bob", 1), false, renew),
            new Command.Authorized(Principal.NODE, false, attach("m")),
            new Command.Authorized(ANN, false, renew),
            new Command.Authorized(Principal.NODE, false, InMemoryReplica.put("m", "detached")));
    searches = 0;

    client.applyMany(100, i -> cycle.get(i % cycle.size()));

    assertThat(searches).isLessThan(5);
  }

  @Test
  void verdictsFollowTheChangesWithinOneEntry() {
    client.apply(new Command.GrantLease(LEASE, 60_000));
    client.apply(new Command.SetAccess(access(1, "c")));
    Command renew = new Command.Authorized(ANN, false, new Command.RenewLeases(List.of(LEASE)));
    List<Command> changes =
        List.of(
            new Command.Authorized(ANN, false, attach("b")),
            new Command.Authorized(Principal.NODE, false, attach("m")),
            new Command.Authorized(Principal.NODE, false, InMemoryReplica.put("m", "detached")),
            new Command.SetAccess(access(2, "b")));

    List<Result> results = client.applyMany(8, i -> i % 2 == 0 ? changes.get(i / 2) : renew);

    assertThat(results.stream().map(result -> result instanceof Result.NotPermitted))
        .containsExactly(false, false, false, true, false, false, false, true);
  }

  private static Command attach(String key) {
    return new Command.Put(bytes(key), bytes(""), Command.Condition.NONE, false, LEASE);
  }

  /** Ann may write the keys from "a" up to the given end. */
  private static AccessControl access(long revision, String end) {
    TreeMap<String, User> users = new TreeMap<>();
    users.put("root", new User("hash", 1, new TreeSet<>(List.of("root"))));
    users.put("ann", new User("hash", 1, new TreeSet<>(List.of("app"))));
    users.put("bob", new User("hash", 1, new TreeSet<>(List.of("app"))));
    TreeMap<String, Role> roles = new TreeMap<>();
    Grant grant = new Grant(new KeyRange(bytes("a"), bytes(end)), true, true);
    roles.put("app", new Role(List.of(grant)));
    return new AccessControl(revision, true, new byte[0], users, roles);
  }
}
