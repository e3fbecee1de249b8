package synod.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.membership.ChangeResult.CannotPromote;
import synod.membership.ChangeResult.Ineligible;
import synod.membership.ChangeResult.NoHealthyQuorum;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/** Tests single decisions of n1's core, whose peers' reports are written by hand. */
class ConditionsTest {
  private static final long SLOT = 5_000;
  private static final Member N1 = MemberRulesTest.voter("n1");
  private static final Member N2 = MemberRulesTest.voter("n2");
  private static final Member N3 = MemberRulesTest.voter("n3");
  private static final Member N4 = MemberRulesTest.voter("n4");
  private static final Member REPLICA = N4.withRoles(Set.of(Role.LEARNER, Role.GATEWAY));
  private static final Members PRESENT = members(4, N1, N2, N3, REPLICA);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private Membership core;
  private LocalState local;
  private long now;

  @Test
  void aNodeThatCannotVoteIsNotPromoted() {
    List<Member> next = List.of(N1, N2, N4);
    ChangeRequest otherDisk = new ChangeRequest(4, next, 0, 0, Map.of("n4", "x"), Set.of(), SECOND);

    assertThat(whyRefused(next, healthy(REPLICA))).isEmpty();
    assertThat(whyRefused(next, healthy(N2)))
        .contains(new CannotPromote(new Ineligible.Silent("n4")));
    assertThat(whyRefused(next, report(REPLICA, PRESENT, progress(4, 100, true))))
        .contains(new CannotPromote(new Ineligible.Lags("n4", 4900)));
    assertThat(whyRefused(PRESENT, otherDisk, healthy(REPLICA)))
        .contains(new CannotPromote(new Ineligible.OtherDisk("n4", "n4")));
  }

  /** An acceptor that votes in the current epoch may be unable to reach the next epoch. */
  @Test
  void theNewMembersMustHaveAHealthyQuorum() {
    assertThat(
            whyRefused(List.of(N1, N2), report(N2, PRESENT, progress(4, SLOT, false)), healthy(N3)))
        .contains(new NoHealthyQuorum(2, List.of("n1"), List.of(new Ineligible.RoleIsDown("n2"))));
    assertThat(whyRefused(List.of(N2, N3)))
        .contains(
            new NoHealthyQuorum(
                2, List.of(), List.of(new Ineligible.Silent("n2"), new Ineligible.Silent("n3"))));
  }

  /** Without this check, a mistyped address would leave no quorum to undo the change. */
  @Test
  void movingAnAcceptorRequiresAHealthyQuorumWithoutIt() {
    Member moved = new Member("n1", "new.lab", 25520, 8080, N1.roles());
    List<Member> next = List.of(moved, N2, N3);

    assertThat(whyRefused(next, healthy(N2), healthy(N3))).isEmpty();
    assertThat(whyRefused(next, healthy(N2)))
        .contains(
            new NoHealthyQuorum(
                2,
                List.of("n2"),
                List.of(new Ineligible.NotAtNewAddress("n1"), new Ineligible.Silent("n3"))));
    assertThat(whyRefused(members(4, N1), new ChangeRequest(4, List.of(moved), SECOND))).isEmpty();
  }

  @Test
  void aRemovedNodeIsNeededUntilTheNewMembersHaveALeader() {
    Members without = members(4, N2, N3);
    start(without, List.of(N1, N2, N3), 3);

    receive(report(N2, without, progress(3, SLOT, true)));
    assertThat(core.view().state())
        .isEqualTo(
            new MemberState(MemberState.Kind.REMOVED, StateReason.Simple.REMOVED_BUT_NEEDED));
    receive(report(N2, without, progress(4, SLOT, true)));
    assertThat(core.view().state())
        .isEqualTo(new MemberState(MemberState.Kind.REMOVED, StateReason.Simple.REMOVED));
  }

  @Test
  void votesAreKeptUntilTheViewShowsTheLearnersEpochWithoutThem() {
    Members without = members(4, N2, N3);
    start(without, List.of(N1, N2, N3), 4);
    assertThat(core.view().mayHoldVotesIn(without.toEpoch())).isTrue();

    receive(report(N2, without, progress(4, SLOT, true)));
    assertThat(core.view().mayHoldVotesIn(without.toEpoch())).isFalse();
    assertThat(core.view().mayHoldVotesIn(members(5, N1, N2, N3).toEpoch())).isTrue();
  }

  @Test
  void aPromiseLeavesOnlyWhileTheNodeVotesInItsEpoch() {
    start(PRESENT, PRESENT.nodes(), 4);
    receive(healthy(N2));
    assertThat(mayPromise(4)).as("while checking").isFalse();

    Stream.of(N3, REPLICA, N2).map(ConditionsTest::healthy).forEach(this::receive);
    assertThat(mayPromise(4)).isTrue();
    assertThat(mayPromise(3)).isFalse();
  }

  @Test
  void aReadIsConfirmedOnlyInTheNodesEpochAndByADiskBeyondDoubt() {
    start(PRESENT, PRESENT.nodes(), 4);
    receive(report(N2, PRESENT, progress(4, SLOT - 1, true)));
    Stream.of(N3, REPLICA).map(ConditionsTest::healthy).forEach(this::receive);
    receive(report(N2, PRESENT, progress(4, SLOT - 1, true)));
    assertThat(mayPromise(4)).isTrue();
    assertThat(mayConfirmRead(4, "n2")).as("while a witness lags").isFalse();
    assertThat(mayConfirmRead(4, "n1")).as("for its own gateway").isFalse();

    receive(healthy(N2));
    assertThat(mayConfirmRead(4, "n2")).isTrue();
    assertThat(mayConfirmRead(3, "n2")).isFalse();
  }

  private boolean mayConfirmRead(long epoch, String gateway) {
    return core.view().maySend(gateway, new Message.LastVote(1, epoch, SLOT, Ballot.NONE));
  }

  private boolean mayPromise(long epoch) {
    Message.VoteReport none = new Message.VoteReport(1, List.of(), 0, 1);
    return core.view().maySend("n2", new Message.Promise(new Ballot(epoch, 1, "n2", 2), none));
  }

  @Test
  void aNodeThatReplaysTheEpochsBeforeItsAdditionStays() {
    start(members(4, N2, N3), List.of(N1, N2, N3), 4);

    receive(report(N3, members(5, N1, N2, N3), progress(5, SLOT, true)));

    assertThat(core.view().state().kind()).isEqualTo(MemberState.Kind.CATCHING_UP);
  }

  @Test
  void anEmptyNodeFormsNoClusterOnceARunningClusterHasClaimedIt() {
    core =
        new Membership(
            settings(List.of(N1)), NodeRecord.empty("empty"), 1, now, () -> "new", () -> "next");
    local =
        new LocalState(
            Epoch.FIRST, RoleProgress.NONE, 0, 0, Optional.empty(), Optional.empty(), new byte[0]);

    receive(healthy(N2));
    core.disconnected(N2.address());
    for (int second = 0; second < 60; second++) {
      now += SECOND.toNanos();
      saved(core.tick(local, now));
    }

    assertThat(core.view().state().kind()).isEqualTo(MemberState.Kind.APPLYING);
    assertThat(core.view().durable().claim().members()).isEqualTo(PRESENT);
  }

  @Test
  void aRepeatedReportOnlyMovesItsDeadline() {
    comeToRest();
    PeerReport before = core.view().reports().get("n1");
    now += SECOND.toNanos();

    core.received(N2.address(), healthy(N2), () -> fail("the local state is read"), now);

    assertThat(core.view().peers().get("n2").servedUntil()).isEqualTo(now + 3 * SECOND.toNanos());
    assertThat(core.tick(local, now)).singleElement().isInstanceOf(MembershipEffect.Publish.class);
    assertThat(core.view().reports().get("n1")).isSameAs(before);
  }

  @Test
  void newsEndsTheRestAtOnce() {
    comeToRest();
    receive(report(N2, PRESENT, progress(4, SLOT + 1, true)));
    assertThat(core.view().reports().get("n2").progress().applied()).isEqualTo(SLOT + 1);

    comeToRest();
    core.disconnected(N2.address());
    core.tick(local, now);
    assertThat(core.view().reports()).doesNotContainKey("n2");

    comeToRest();
    byte[] health = {1};
    Optional<String> none = Optional.empty();
    core.tick(new LocalState(local.epoch(), local.progress(), 0, SLOT, none, none, health), now);
    assertThat(core.view().reports().get("n1").health()).isEqualTo(health);
  }

  @Test
  void aNodeAtRestNoticesASilenceInTime() {
    comeToRest();
    exchange(2, N3, REPLICA);
    assertThat(core.view().reports()).containsKey("n2");

    exchange(1, N3, REPLICA);
    assertThat(core.view().reports()).doesNotContainKey("n2");
  }

  private void comeToRest() {
    start(PRESENT, PRESENT.nodes(), 4);
    exchange(15, N2, N3, REPLICA);
    assertThat(core.isAtRest()).isTrue();
  }

  private void exchange(int seconds, Member... peers) {
    for (int i = 0; i < seconds; i++) {
      now += SECOND.toNanos();
      Stream.of(peers).map(ConditionsTest::healthy).forEach(this::receive);
      saved(core.tick(local, now));
    }
  }

  private Optional<ChangeResult.Reason> whyRefused(List<Member> next, PeerReport... reports) {
    return whyRefused(PRESENT, new ChangeRequest(4, next, SECOND), reports);
  }

  /** Returns why a change is refused; empty if it is submitted. */
  private Optional<ChangeResult.Reason> whyRefused(
      Members current, ChangeRequest request, PeerReport... reports) {
    start(current, current.nodes(), 4);
    Stream.of(reports).forEach(this::receive);
    List<MembershipEffect> effects = new ArrayList<>(core.change(1, request, local, now));
    effects.addAll(core.tick(local, now));
    effects.addAll(core.tick(local, now));
    for (MembershipEffect effect : effects) {
      if (effect instanceof MembershipEffect.Changed changed) {
        return changed.result().reason();
      }
    }
    assertThat(effects).hasAtLeastOneElementOfType(MembershipEffect.Submit.class);
    return Optional.empty();
  }

  private void start(Members members, List<Member> listed, long leaderEpoch) {
    NodeRecord stored = NodeRecord.empty("n1").in(NodeRecord.Stage.FORMED, members, "n1");
    core = new Membership(settings(listed), stored, 1, now, () -> "new", () -> "next");
    local =
        new LocalState(
            members.toEpoch(),
            progress(leaderEpoch, SLOT, true),
            0,
            SLOT,
            Optional.empty(),
            Optional.empty(),
            new byte[0]);
  }

  private void receive(PeerReport report) {
    saved(core.received(report.self().address(), report, () -> local, now));
  }

  private void saved(List<MembershipEffect> effects) {
    if (effects.stream().anyMatch(MembershipEffect.Save.class::isInstance)) {
      saved(core.saved(local, now));
    }
  }

  private static MembershipSettings settings(List<Member> listed) {
    PaxosSettings paxos =
        new PaxosSettings(
            SECOND.dividedBy(10), SECOND.dividedBy(2), SECOND, SECOND, 1, 1 << 10, 1 << 10);
    return new MembershipSettings(
        N1,
        listed,
        Quorums.majority(listed.stream().map(Member::name).toList()),
        true,
        List.of(),
        true,
        false,
        paxos);
  }

  /** Each disk has the name of its node. */
  private static Members members(long epoch, Member... nodes) {
    SortedMap<String, String> voterDisks = new TreeMap<>();
    Stream.of(nodes)
        .filter(node -> node.has(Role.ACCEPTOR))
        .forEach(node -> voterDisks.put(node.name(), node.name()));
    return new Members(
        "cluster",
        "",
        epoch,
        17,
        epoch,
        List.of(nodes),
        List.of(),
        Quorums.majority(List.copyOf(voterDisks.keySet())),
        voterDisks,
        new TreeMap<>());
  }

  private static long incarnation(Member node) {
    return Long.parseLong(node.name().substring(1));
  }

  private static RoleProgress progress(long leaderEpoch, long applied, boolean accepts) {
    return new RoleProgress(
        4,
        applied,
        applied,
        applied,
        new Ballot(leaderEpoch, 1, "n2", 2),
        false,
        true,
        accepts,
        true,
        LeaderHistory.EMPTY);
  }

  private static PeerReport healthy(Member node) {
    return report(node, PRESENT, progress(4, SLOT, true));
  }

  /** The report answers n1's first poll, and has found no fork. */
  private static PeerReport report(Member node, Members members, RoleProgress progress) {
    return new PeerReport(
        node,
        incarnation(node),
        NodeRecord.Stage.FORMED,
        node.name(),
        members,
        "",
        "",
        MemberState.Kind.VOTING,
        progress,
        true,
        List.of(),
        0,
        List.of(new PeerReport.Echo(1, 1, true, null)),
        new byte[0],
        PeerObservations.NONE,
        null,
        DiskDoubt.NONE,
        FounderList.NONE);
  }
}
