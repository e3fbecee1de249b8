package synod.simulation;

import static synod.simulation.Script.FOREVER;
import static synod.simulation.base.Swarm.MILLI;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.membership.ChangeRequest;
import synod.membership.Member;
import synod.membership.Members;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.simulation.node.Operator;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;
import synod.store.InMemoryReplica;

/** The steps of the scenarios about the log: elections, trimming, reads and the end of an epoch. */
class LogScenarios extends MembershipScenarios {
  final SimNode leader;

  /** The two members that do not lead when the scenario begins. */
  final SimNode second;

  final SimNode third;

  LogScenarios(Script script) {
    super(script);
    script.write(a, "first");
    List<SimNode> nodes =
        Stream.of(a, b, c).sorted(Comparator.comparing(node -> !node.isLeading())).toList();
    leader = nodes.get(0);
    second = nodes.get(1);
    third = nodes.get(2);
  }

  /** The two acceptors of the last election have different values, and one of them is chosen. */
  void laterValueWins() {
    script.pass(50 * MILLI);
    script.isolate(leader);
    script.refuses(leader, Script.put("lost"), 50 * MILLI);
    stop(third, Role.LEARNER, Role.PROPOSER);
    script.write(second, "paid");
    script.isolate(second);
    script.reconnect(leader);
    script.read(leader, "paid", true);
  }

  /** Only a has trimmed its log. The candidate gets its promise, but could get votes from b. */
  void candidateNeedsTrimmedSlots() {
    script.isolate(c);
    stop(b, Role.PROPOSER);
    b.stop(Role.LEARNER, 1_500 * MILLI);
    write(a, 20);
    b.stop(Role.ACCEPTOR, 2_500 * MILLI);
    script.await("a trims its log", () -> a.disk().acceptorLog().trimmedBelow() > 15);
    Stream.of(a, b).forEach(node -> stop(node, Role.PROPOSER, Role.LEARNER));
    script.await("the acceptor of b resumes", () -> b.acceptor().isPresent());
    sim.network().cut(b, c, 1);
    script.reconnect(c);
    script.refuses(c, Script.get("key"), 1_500 * MILLI);
    sim.network().cut(b, c, -1);
    script.restart(a);
    script.read(c, "key", true);
  }

  void replicaAndTrimming() {
    script.change(
        a, nodes -> Stream.concat(nodes, Stream.of(d.member().withRoles(Operator.REPLICA))));
    d.start();
    script.awaitVotes(a, b, c);
    script.isolate(c);
    stop(b, Role.LEARNER, Role.PROPOSER);
    write(d, 20);
  }

  void temporaryDiskAndTrimming() {
    script.isolate(c);
    stop(b, Role.LEARNER, Role.PROPOSER);
    write(a, 20);
    stop(a, Role.PROPOSER);
    script.restart(c, SimDisk::toggleMount);
    script.reconnect(c);
    script.await("c catches up", () -> c.servesUpTo() == a.servesUpTo());
    script.pass(500 * MILLI);
  }

  void changeArrivesTwice() {
    Members before = leader.membership().view().members();
    script.endEpoch(leader, before);
    script.await("the epoch ends", () -> leader.epoch() > before.epoch());
    script.write(leader, "paid");
    Stream.of(a, b, c).forEach(node -> script.endEpoch(node, before));
    write(leader, 2);
    script.require("a change is applied once", leader.epoch() == before.epoch() + 1);
  }

  void catchingUpWithoutALeader() {
    script.isolate(c);
    script.write(a, "paid");
    Stream.of(a, b, c).forEach(node -> stop(node, Role.PROPOSER));
    script.reconnect(c);
    script.await("c catches up", () -> c.servesUpTo() == a.servesUpTo());
  }

  /** Node c installs a snapshot but fails to take its own, which b then needs. */
  void failedSnapshot() {
    script.isolate(c);
    write(a, 40);
    Stream.of(a, b, c).forEach(node -> stop(node, Role.PROPOSER));
    c.disk().snapshots().setFailing(true);
    script.reconnect(c);
    script.await("c catches up", () -> c.servesUpTo() == a.servesUpTo());
    script.pass(100 * MILLI);
    script.require("c has installed a snapshot", c.disk().snapshots().held() > 0);
    script.require("c has none to offer", c.disk().snapshots().newest().isEmpty());

    c.disk().snapshots().setFailing(false);
    stop(a, Role.LEARNER);
    script.restart(b, SimDisk::replace);
    script.await("b catches up", () -> b.servesUpTo() == c.servesUpTo());
  }

  void laggardCampaigns() {
    script.isolate(c);
    write(a, PaxosSettings.CAUGHT_UP_SLOTS + 10);
    for (SimNode node : List.of(a, b)) {
      stop(node, Role.PROPOSER);
      sim.network().lag(node, c, 30 * MILLI);
    }
    script.reconnect(c);
    script.write(c, "later");
  }

  /** The index for the first read arrives after a write, when the second read is waiting too. */
  void readAfterASlowRead() {
    script.pass(50 * MILLI);
    sim.network().lag(leader, second, 100 * MILLI);
    sim.network().cut(third, second, 1);
    script.refuses(second, Script.get("paid"), 10 * MILLI);
    script.write(leader, "paid");
    script.read(second, "paid", true);
  }

  void readsInOneRoundTrip() {
    long roundTrip = 40 * MILLI;
    sim.nodes()
        .forEach(from -> sim.nodes().forEach(to -> sim.network().lag(from, to, roundTrip / 2)));
    for (SimNode node : List.of(a, b, c)) {
      long fastest = Long.MAX_VALUE;
      for (int i = 0; i < 40; i++) {
        long began = sim.queue().now();
        script.read(node, "first", true);
        fastest = Math.min(fastest, sim.queue().now() - began);
      }
      script.require("a read takes one round trip", fastest < roundTrip * 5 / 4);
    }
  }

  /** The answers for the first read arrive when the restarted gateway's first read is waiting. */
  void gatewayRestartsDuringARead() {
    for (SimNode follower : List.of(second, third)) {
      sim.network().lag(follower, leader, 60 * MILLI);
    }
    for (int life = 0; life < 2; life++) {
      leader.stop(Role.GATEWAY, MILLI);
      script.pass(2 * MILLI);
      script.refuses(leader, Script.get("first"), 25 * MILLI);
      Stream.of(second, third).forEach(node -> sim.network().cut(leader, node, 1));
    }
    script.pass(100 * MILLI);
  }

  /** A write is proposed before the leader hears that both followers are low on disk space. */
  void electionOnFullDisks() {
    for (SimNode follower : List.of(second, third)) {
      stop(follower, Role.PROPOSER);
      follower.setLowSpace(true);
    }
    script.attempts(second, Script.put("early")).getAsBoolean();
    script.pass(100 * MILLI);
    leader.stop(Role.PROPOSER, MILLI);
    script.pass(2 * MILLI);
    for (SimNode node : List.of(a, b, c)) {
      script.await("reads continue on full disks", script.attempts(node, Script.get("first")));
    }
    // Without the third answer, a read must wait until the leader's last vote is chosen.
    script.isolate(third);
    script.await("reads continue on full disks", script.attempts(second, Script.get("first")));
    script.reconnect(third);

    long logTime = leader.logTime();
    script.refuses(second, Script.put("late"), Script.A_WHILE);
    third.setLowSpace(false);
    script.write(second, "paid");
    script.require(
        "leases wait for disk space", (leader.logTime() - logTime) * MILLI < Script.A_WHILE / 4);
  }

  void writeOnFullDisks() {
    Stream.of(a, b, c).forEach(node -> node.setLowSpace(true));
    script.pass(100 * MILLI);
    List<Outcome> outcomes = new ArrayList<>();
    second.request(new Request(0, Script.put("refused"), null, 300), outcomes::add);
    script.pass(20 * MILLI);
    script.require(
        "a write is refused at once",
        outcomes.size() == 1 && outcomes.get(0) instanceof Outcome.Refused);

    Stream.of(a, b, c).forEach(node -> node.setLowSpace(false));
    script.write(second, "paid");
    script.read(second, "refused", false);
  }

  /** The values are so large that a few of them use up what the learner may still store. */
  void leaderAloneOnAFullDisk() {
    // A snapshot of these values would take too long in the small parts of a scenario.
    Stream.of(second, third).forEach(node -> node.disk().snapshots().keepSlotsAsInProduction());
    leader.setLowSpace(true);
    script.await(
        "a leader without space hands over", () -> second.isLeading() || third.isLeading());
    script.write(second, "early");
    script.pass(100 * MILLI);
    long voted = leader.disk().acceptorLog().lastSlot();
    String large = "x".repeat(Script.QUICK.bufferBytes() / 16);
    for (int i = 0; i < 20; i++) {
      Operation put = new Operation.Write(InMemoryReplica.put("key", large));
      script.await("the others continue", script.attempts(second, put));
    }
    script.write(second, "paid");
    script.refuses(leader, Script.get("paid"), 500 * MILLI);
    script.require("a full disk gets no votes", leader.disk().acceptorLog().lastSlot() == voted);
    script.require("its learner pauses", leader.servesUpTo() < second.servesUpTo());

    leader.setLowSpace(false);
    script.read(leader, "paid", true);
  }

  /** The others take several snapshots, and their acceptors trim the slots that it lacks. */
  void replicaLagsSlightly() {
    leader.disk().snapshots().keepSlotsAsInProduction();
    script.isolate(third);
    long missing = third.servesUpTo() + 1;
    write(leader, 40);
    script.await(
        "the votes are trimmed", () -> leader.disk().acceptorLog().trimmedBelow() > missing);
    script.pass(100 * MILLI);
    script.require(
        "the log is kept for a replica that lags slightly",
        leader.disk().chosen().covers(missing, missing));

    write(leader, PaxosSettings.CAUGHT_UP_SLOTS);
    script.await("the log is released", () -> !leader.disk().chosen().covers(missing, missing));
  }

  void readAtAnOldCopy() {
    SimDisk.Image copy = script.copy(third);
    write(leader, 5);
    script.pass(third.suspectTimeout());
    // The repair needs a vote from this acceptor, so the copy stays without one.
    second.stop(Role.ACCEPTOR, 100 * MILLI);
    script.rollBack(third, copy);
    script.read(third, "key", true);
  }

  /** The followers are a read quorum, and need no leader. */
  void unheardLeaderGetsReads() {
    script.read(second, "first", true);
    for (SimNode follower : List.of(second, third)) {
      stop(follower, Role.PROPOSER);
      sim.network().cut(leader, follower, 1);
    }
    script.await("the leader resigns", () -> !leader.isLeading());
    script.read(second, "first", true);
  }

  /**
   * The first fetch is admitted just before the removal, and answered after it. The second is late.
   */
  void fetchMeetsRemoval() {
    Members before = leader.view().members();
    List<Member> kept = List.of(leader.member(), second.member());
    sim.operator()
        .request(
            leader,
            new ChangeRequest(
                before.epoch(), kept, 0, 0, Map.of(), Set.of(), Duration.ofSeconds(2)),
            result -> {});
    script.await("the epoch ends", () -> leader.epoch() > before.epoch());
    Effect.Send fetch =
        new Effect.ToLearner(leader.name(), new Message.FetchChosen(leader.servesUpTo()));
    for (int i = 0; i < 2; i++) {
      leader.receive(third.name(), third.incarnation(), fetch);
      script.pass(10 * MILLI);
    }
  }

  /** Only the successor has applied the change, so a quorum still answers in the old epoch. */
  void handoverAtTheEndOfAnEpoch() {
    Members before = leader.membership().view().members();
    Ballot ballot = leader.proposer().orElseThrow().ballot();
    Stream.of(leader, third).forEach(node -> node.stop(Role.LEARNER, 500 * MILLI));
    script.endEpoch(leader, before);
    script.await("the epoch ends", () -> second.epoch() > before.epoch());
    leader.send(new Effect.ToProposer(second.name(), new Message.Handover(ballot)));
    script.write(second, "paid");
  }

  /**
   * Only the leader's learner knows that a slot is chosen, and it stops after the next election.
   */
  void leaderLosesItsLearner() {
    Stream.of(second, third).forEach(node -> node.keepDown(Set.of(Role.LEARNER, Role.PROPOSER)));
    script.write(leader, "paid");
    leader.stop(Role.PROPOSER, MILLI);
    script.await("the leader is elected again", leader::isLeading);
    // The followers are now too far behind to accept a handover.
    write(leader, PaxosSettings.CAUGHT_UP_SLOTS + 10);
    stop(leader, Role.LEARNER);
    Stream.of(second, third).forEach(node -> node.keepDown(Set.of()));
    script.await("the majority serves", script.attempts(second, Script.get("paid")));
    script.read(third, "paid", true);
  }

  void leaderLosesALearnerThatNobodyNeeds() {
    script.isolate(third);
    script.write(second, "paid");
    stop(second, Role.PROPOSER);
    leader.stop(Role.PROPOSER, MILLI);
    script.await("the leader is elected again", leader::isLeading);
    stop(leader, Role.LEARNER);
    sim.network().cut(second, third, 1);
    script.reconnect(third);
    script.during(1_000 * MILLI, "the leader stays", leader::isLeading);
  }

  void onlyProposerLosesItsDisk() {
    Set<Role> others = EnumSet.complementOf(EnumSet.of(Role.PROPOSER));
    script.change(
        a, nodes -> nodes.map(node -> node.name().equals("a") ? node : node.withRoles(others)));
    script.write(b, "paid");
    for (Consumer<SimDisk> fault :
        List.<Consumer<SimDisk>>of(
            SimDisk::replace,
            disk -> disk.damage(SimDisk.Damage.STATE),
            disk -> disk.damage(SimDisk.Damage.LOG))) {
      script.restart(a, fault);
      script.read(a, "paid", true);
      script.awaitVotes(a, b, c);
    }
  }

  /** More slots are chosen during the hang than notices may wait for the learner. */
  void learnerHangs() {
    third.hangStorageWork();
    third.here(() -> third.learner().orElseThrow().askForDigest(() -> {}));
    write(leader, 300);
    script.write(leader, "paid");
    third.resumeStorageWork();
    script.read(third, "paid", true);
  }

  void followersRestart() {
    Ballot ballot = leader.proposer().orElseThrow().ballot();
    for (SimNode follower : List.of(second, third)) {
      script.restart(follower);
      script.awaitVotes(a, b, c);
      script.write(follower, "paid");
      script.pass(2 * follower.suspectTimeout());
      script.require("a restart begins no epoch", sim.epochs().changes() == 0);
      script.require(
          "a restart causes no election",
          leader.isLeading()
              && Stream.of(a, b, c)
                  .allMatch(node -> node.disk().acceptorLog().promised().equals(ballot)));
    }
  }

  /** The learner of c takes snapshots as a voter, while its view still shows a replica. */
  void viewLagsBehindAPromotion() {
    keepVotes(a, b);
    script.write(c, "second");
    c.membership().setLagging(true);
    keepVotes(a, b, c);
    write(a, 40);
    script.require("the view lags", c.view().appliedMembers().epoch() < c.epoch());
    c.membership().setLagging(false);
    script.awaitVotes(a, b, c);
  }

  private void write(SimNode gateway, int count) {
    for (int i = 0; i < count; i++) {
      script.write(gateway, "key");
    }
  }

  private static void stop(SimNode node, Role... roles) {
    Stream.of(roles).forEach(role -> node.stop(role, FOREVER));
  }
}
