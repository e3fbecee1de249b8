package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.store.InMemoryReplica.bytes;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.model.internal.AccessControl.Verdict;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.expiry.Leases;
import synod.store.expiry.Sessions;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

class AccessControlTest {
  private static final Principal ANN = new Principal("ann", 1);

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  private static AccessControl access(long revision, Grant... grants) {
    TreeMap<String, User> users = new TreeMap<>();
    users.put("root", new User("hash", 1, new TreeSet<>(List.of("root"))));
    users.put("ann", new User("hash", 1, new TreeSet<>(List.of("app"))));
    TreeMap<String, Role> roles = new TreeMap<>();
    roles.put("app", new Role(List.of(grants)));
    return new AccessControl(revision, true, new byte[0], users, roles);
  }

  private static Grant all(String from, String to) {
    return new Grant(new KeyRange(bytes(from), bytes(to)), true, true);
  }

  private static Result denied(Verdict verdict) {
    return new Result.NotPermitted(verdict);
  }

  private void begin(Grant... grants) {

    assertThat(client.apply(new Command.SetAccess(access(1, grants)))).isEqualTo(new Result.Done());
  }

  private Result by(Principal principal, Command command) {
    return client.apply(new Command.Authorized(principal, false, command));
  }

  @Test
  void aWriteCheckedEarlierIsNotAppliedOnceTheRightIsGone() {
    begin(all("a", "c"));
    assertThat(by(ANN, InMemoryReplica.put("b", "1"))).isInstanceOf(Result.Applied.class);
    client.apply(new Command.SetAccess(access(2, all("a", "b"))));
    assertThat(by(ANN, InMemoryReplica.put("b", "2"))).isEqualTo(denied(Verdict.DENIED));
    assertThat(replica.get("b").value()).isEqualTo(bytes("1"));
  }

  /**
   * A node that has not yet learned that authentication is enabled sends commands without a user.
   */
  @Test
  void whileItIsEnabledNothingIsAppliedThatNobodyHasSent() {
    begin();
    assertThat(client.put("a", "1")).isEqualTo(denied(Verdict.NO_USER));
    assertThat(by(Principal.NOBODY, InMemoryReplica.put("a", "1")))
        .isEqualTo(denied(Verdict.NO_USER));
    assertThat(by(Principal.NODE, InMemoryReplica.put("a", "1")))
        .isInstanceOf(Result.Applied.class);
    assertThat(client.apply(new Command.KeepAlive())).isEqualTo(new Result.Done());
  }

  /**
   * If another sender could use the session, the node's writes would be mistaken for retries and
   * answered without being applied.
   */
  @Test
  void aNodesOwnSessionIsForThatNodeAlone() {
    begin(all("a", "c"));
    SessionCommand far =
        InMemoryReplica.sent(client.session, 9_000, 8_999, new Command.KeepAlive());
    byte[] fromOther = BatchCodec.encode(7, "n2", List.of(far));
    assertThat(replica.apply(EntryCodec.encode(replica.time, List.of(fromOther))))
        .containsExactly(new Result.SessionExpired());
    Command named = new Command.Authorized(ANN, true, InMemoryReplica.put("a", "1"));
    assertThat(replica.applyOne(InMemoryReplica.sent(client.session, 9_000, 8_999, named)))
        .isEqualTo(new Result.SessionExpired());
    replica.restart();
    assertThat(by(ANN, InMemoryReplica.put("a", "2"))).isInstanceOf(Result.Applied.class);
  }

  @Test
  void aClientsSessionIsForItsUserAlone() {
    begin(all("a", "c"));
    Command open = new Command.Authorized(ANN, false, new Command.OpenSession(60_000, "10.0.0.1"));
    SessionId session =
        ((Result.SessionOpened) replica.applyOne(new SessionCommand(0, null, 0, 0, open)))
            .session();
    replica.restart();
    Principal bob = new Principal("bob", 1);
    for (Command command : List.of(new Command.KeepAlive(), new Command.CloseSession())) {
      assertThat(in(session, 9, bob, command)).isEqualTo(new Result.SessionExpired());
      assertThat(replica.applyOne(InMemoryReplica.sent(session, 9, 8, command)))
          .isEqualTo(new Result.SessionExpired());
    }
    assertThat(in(session, 1, ANN, InMemoryReplica.put("a", "1")))
        .isInstanceOf(Result.Applied.class);
    assertThat(in(session, 2, Principal.NODE, new Command.CloseSession()))
        .isEqualTo(new Result.Done());
  }

  private Result in(SessionId session, long sequence, Principal who, Command command) {
    Command by = new Command.Authorized(who, true, command);
    return replica.applyOne(InMemoryReplica.sent(session, sequence, sequence - 1, by));
  }

  @Test
  void whoeverHasTheNameOfAFormerUserIsSomebodyElse() {
    begin(all("a", "c"));
    Principal former = new Principal("ann", 0);
    assertThat(by(former, InMemoryReplica.put("a", "1"))).isEqualTo(denied(Verdict.OUTDATED));
  }

  @Test
  void aRangeMayLieInTheGrantsOfSeveralRolesTogether() {
    AccessControl access = access(1, all("a", "c"), all("c", "e"), all("f", ""), all("g", "\0"));
    assertThat(access.authorize(ANN, new KeyRange(bytes("b"), bytes("e")), true))
        .isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(ANN, new KeyRange(bytes("b"), bytes("f")), true))
        .isEqualTo(Verdict.DENIED);
    assertThat(access.authorize(ANN, KeyRange.of(bytes("f")), true)).isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(ANN, KeyRange.of(bytes("fa")), true)).isEqualTo(Verdict.DENIED);
    assertThat(access.authorize(ANN, new KeyRange(bytes("h"), bytes("\0")), true))
        .isEqualTo(Verdict.ALLOWED);
    assertThat(access.authorize(ANN, new KeyRange(bytes("f"), bytes("\0")), true))
        .isEqualTo(Verdict.DENIED);
  }

  @Test
  void noRoleHasTheEmptyKey() {
    assertThatThrownBy(() -> all("", "")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aLeaseIsEndedOnlyByThoseWhoMayDeleteItsKeys() {
    begin(all("a", "b"));
    by(Principal.NODE, new Command.GrantLease(7, 60_000));
    by(Principal.NODE, putWithLease("b"));
    assertThat(by(ANN, new Command.RevokeLease(7))).isEqualTo(denied(Verdict.DENIED));
    assertThat(replica.get("b")).isNotNull();
    assertThat(by(new Principal("root", 1), new Command.RevokeLease(7)))
        .isInstanceOf(Result.LeaseRevoked.class);
  }

  @Test
  void aUserMayNotAddKeysToALeaseWithoutPermissionToRevokeIt() {
    begin(all("a", "b"));
    by(Principal.NODE, new Command.GrantLease(7, 60_000));
    assertThat(by(ANN, putWithLease("a1"))).isInstanceOf(Result.Transacted.class);
    by(Principal.NODE, putWithLease("b"));
    assertThat(by(ANN, putWithLease("a2"))).isEqualTo(denied(Verdict.DENIED));
    Command put = new Command.Put(bytes("a2"), bytes(""), Command.Condition.NONE, false, 7);
    assertThat(by(ANN, put)).isEqualTo(denied(Verdict.DENIED));
    assertThat(by(ANN, putWithLease("a1"))).isInstanceOf(Result.Transacted.class);
  }

  @Test
  void aLeaseIsRenewedOnlyByUsersWhoMayWriteItsKeys() {
    begin(all("a", "b"));
    Command renew = new Command.RenewLeases(List.of(6L, 7L));
    by(Principal.NODE, new Command.GrantLease(7, 60_000));
    by(Principal.NODE, putWithLease("a1"));
    assertThat(by(ANN, renew)).isEqualTo(new Result.LeasesRenewed(List.of(0L, 60_000L)));
    by(Principal.NODE, putWithLease("b"));
    assertThat(by(ANN, renew)).isEqualTo(denied(Verdict.DENIED));
  }

  @Test
  void everyKeyOfALargeLeaseIsChecked() {
    begin(all("a", "b"), all("c", "d"));
    Command renew = new Command.RenewLeases(List.of(7L));
    by(Principal.NODE, new Command.GrantLease(7, 60_000));
    for (int i = 0; i < 40; i++) {
      assertThat(by(ANN, putWithLease("a" + i))).isInstanceOf(Result.Transacted.class);
      assertThat(by(ANN, putWithLease("c" + i))).isInstanceOf(Result.Transacted.class);
    }
    for (String foreign : List.of("b", "bz", "d")) {
      assertThat(by(ANN, renew)).isInstanceOf(Result.LeasesRenewed.class);
      by(Principal.NODE, putWithLease(foreign));
      assertThat(by(ANN, renew)).isEqualTo(denied(Verdict.DENIED));
      assertThat(by(ANN, putWithLease("a-more"))).isEqualTo(denied(Verdict.DENIED));
      assertThat(by(ANN, new Command.RevokeLease(7))).isEqualTo(denied(Verdict.DENIED));
      by(Principal.NODE, InMemoryReplica.put(foreign, "detached"));
    }
  }

  @Test
  void onlyRootCompacts() {

    client.apply(new Command.SetAccess(access(1)));

    assertThat(by(ANN, new Command.Compact(1))).isEqualTo(denied(Verdict.DENIED));
    assertThat(by(new Principal("root", 1), new Command.Compact(1)))
        .isInstanceOf(Result.Compacted.class);
  }

  /**
   * Returns the number of leases granted to the user "ann" when each request comes from a different
   * address.
   */
  private long leasesOfAnn(int requests) {
    return client
        .applyMany(
            requests, i -> new Command.Authorized(ANN, false, new Command.GrantLease(0, 600_000)))
        .stream()
        .filter(Result.LeaseGranted.class::isInstance)
        .count();
  }

  private Result open(Principal user, String address) {
    Command open = new Command.Authorized(user, false, new Command.OpenSession(600_000, address));
    return replica.applyOne(new SessionCommand(0, null, 0, 0, open));
  }

  private long sessionsOfAnn(int requests) {
    return IntStream.range(0, requests)
        .filter(i -> open(ANN, "host" + i) instanceof Result.SessionOpened)
        .count();
  }

  @Test
  void aUserWhoMayNotWriteGetsFewLeasesAndSessions() {
    begin();
    assertThat(leasesOfAnn(200)).isEqualTo(AccessControl.MAX_HELD_BY_READER);
    assertThat(sessionsOfAnn(200)).isEqualTo(AccessControl.MAX_HELD_BY_READER);
    replica.restart();
    assertThat(leasesOfAnn(1) + sessionsOfAnn(1)).isZero();
    assertThat(open(Principal.NOBODY, "host")).isEqualTo(denied(Verdict.NO_USER));
  }

  @Test
  void aUserLeavesHalfOfTheLeasesAndSessionsToOthers() {
    begin(all("a", "b"));
    assertThat(sessionsOfAnn(5_000)).isEqualTo((Sessions.MAX_OPEN - Sessions.RESERVED) / 2);
    assertThat(leasesOfAnn(61_000)).isEqualTo(Leases.MAX_OF_USERS / 2);
  }

  @Test
  void aUserCannotUseUpTheSessionsOfOthersAtTheSameAddress() {
    begin(all("a", "b"));
    IntStream.range(0, Sessions.MAX_OF_CLIENT).forEach(i -> open(ANN, "host"));
    assertThat(open(ANN, "host")).isEqualTo(new Result.TooManySessions());
    assertThat(open(new Principal("root", 1), "host")).isInstanceOf(Result.SessionOpened.class);
  }

  private static Command putWithLease(String key) {
    Transaction.Step put = new Transaction.Put(bytes(key), bytes("1"), 7, false);
    return new Command.Transact(new Transaction(List.of(), List.of(put), List.of()));
  }

  @Test
  void aChangeBasedOnAnOlderStateChangesNothing() {
    begin();
    assertThat(client.apply(new Command.SetAccess(access(1))))
        .isEqualTo(new Result.ConditionFailed(1));
    replica.restart();
    assertThat(replica.machine.access()).isEqualTo(access(1));
  }

  @Test
  void itCannotBeEnabledWithoutSomebodyWhoMayChangeIt() {
    assertThatThrownBy(
            () -> new AccessControl(1, true, new byte[0], new TreeMap<>(), new TreeMap<>()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
