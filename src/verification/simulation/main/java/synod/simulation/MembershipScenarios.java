package synod.simulation;

import static synod.membership.MemberState.Kind.APPLYING;
import static synod.membership.MemberState.Kind.DIVERGED;
import static synod.membership.MemberState.Kind.FENCED;
import static synod.simulation.Script.A_WHILE;
import static synod.simulation.Script.FOREVER;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import synod.membership.ChangeRequest;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.node.advice.MemberAdvice;
import synod.paxos.Role;
import synod.simulation.base.Swarm;
import synod.simulation.fault.MachineFaults;
import synod.simulation.node.Operator;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;
import synod.store.InMemoryReplica;

/** The steps of the scenarios about membership. */
class MembershipScenarios {
  final Script script;
  final Simulation sim;
  final SimNode a;
  final SimNode b;
  final SimNode c;
  final SimNode d;

  /** The disk of a from the time when it was the only member. */
  private SimDisk.Image alone;

  MembershipScenarios(Script script) {
    this.script = script;
    sim = script.sim;
    a = sim.node("a");
    b = sim.node("b");
    c = sim.node("c");
    d = sim.node("d");
    script.write(a, "first");
    if (sim.swarm().acceptors().size() == 1) {
      sim.operator().useEtcdFlags();
      sim.operator().pin(a);
      alone = script.copy(a);
      script.add(a, b);
      script.add(a, c);
      script.write(a, "paid");
    }
    script.awaitVotes(a, b, c);
  }

  void powerCut() {
    Stream.of(a, b, c).forEach(SimNode::crash);
    script.read(b, "first", true);
    script.awaitVotes(a, b, c);
  }

  void restartWithOneDead() {
    c.lose();
    script.restart(b);
    script.write(a, "second");
    script.awaitVotes(a, b);
    Stream.of(a, b).forEach(SimNode::crash);
    script.read(b, "second", true);
    script.awaitVotes(a, b);
  }

  /** The member a has already waited for c, so b need not wait again. */
  void restartBesideASilentMember() {
    c.lose();
    script.pass(2 * b.suspectTimeout());
    restartQuickly(b);
  }

  /** The link between a and b has failed, so every quorum needs c, which restarts. */
  void restartBetweenSites() {
    sim.network().cut(a, b, 1);
    sim.network().cut(b, a, 1);
    for (int restart = 0; restart < 2; restart++) {
      script.pass(2 * c.suspectTimeout());
      script.write(c, "paid");
      restartQuickly(c);
    }
  }

  private void restartQuickly(SimNode node) {
    script.restart(node);
    script.awaitVotes(node);
    script.require("the pause is short", node.uptime() < node.suspectTimeout() / 2);
    script.write(node, "later");
  }

  /** Makes the given nodes voters, and the other members replicas. */
  void keepVotes(SimNode... voters) {
    script.change(
        a,
        nodes ->
            nodes.map(
                node ->
                    List.of(voters).contains(sim.node(node.name()))
                        ? sim.node(node.name()).member()
                        : node.withRoles(Operator.REPLICA)));
  }

  /**
   * Only a and c get a write. The copy of c from before it is so recent that b cannot notice it.
   */
  void onlyCopy() {
    script.isolate(b);
    SimDisk.Image old = c.disk().image();
    script.write(a, "paid");
    script.isolate(a);
    script.rollBack(c, old);
    script.reconnect(b);
    script.write(b, "later");
    script.require("the guarantee allows the loss", sim.watch().allowsForks());
    if (sim.random().nextBoolean()) {
      script.restart(a);
    }
    script.reconnect(a);
    keepsItsWritesUntilEmptied();
    script.read(a, "paid", false);
  }

  private void keepsItsWritesUntilEmptied() {
    script.await("a finds the fork", () -> a.is(DIVERGED));
    script.restart(a);
    script.refuses(a, staleRead(), A_WHILE);
    script.write(b, "meanwhile");
    script.restart(a, SimDisk::replace);
    script.awaitVotes(b, c, a);
    script.read(a, "meanwhile", true);
  }

  void copyFromBeforeGrowth() {
    catchUpFromBeforeGrowth();
    script.require("a has a new ID", !a.disk().id().equals(alone.membership().disk()));
  }

  /** The other members restart, so that nobody remembers how far the disk had come. */
  void unnoticedCopyFromBeforeGrowth() {
    script.isolate(a);
    Stream.of(b, c).forEach(SimNode::crash);
    script.write(b, "later");
    script.reconnect(a);
    catchUpFromBeforeGrowth();
    script.require("a keeps its ID", a.disk().id().equals(alone.membership().disk()));
  }

  private void catchUpFromBeforeGrowth() {
    script.rollBack(a, alone);
    script.read(a, "paid", true);
    script.awaitVotes(b, c, a);
  }

  void copyReachedLate() {
    script.isolate(a);
    script.rollBack(a, alone);
    sim.watch().allowForks();
    script.write(a, "apart");
    script.reconnect(a);
    keepsItsWritesUntilEmptied();
    script.read(a, "paid", true);
  }

  void firstMemberWiped() {
    script.restart(a, SimDisk::replace);
    script.await("a is reached", () -> a.disk().membership().claim() != null);
    script.isolate(a);
    script.restart(a);
    script.refuses(a, Script.put("apart"), A_WHILE);
    script.reconnect(a);
    script.read(a, "paid", true);
    script.awaitVotes(b, c, a);
  }

  /** The second cluster gives way by itself, unless it has been written. */
  void wipedAndReachedLate() {
    script.isolate(a);
    script.restart(a, SimDisk::replace);
    sim.watch().allowForks();
    script.read(a, "paid", false);
    boolean isWritten = sim.random().nextBoolean();
    if (isWritten) {
      script.write(a, "apart");
    }
    script.reconnect(a);
    if (isWritten) {
      staysFencedUntilEmptied(a);
    }
    script.awaitVotes(b, c, a);
    script.read(a, "paid", true);
  }

  void foreignDisk() {
    script.restart(c, disk -> disk.mount(MachineFaults.foreignDisk(c, true)));
    staysFencedUntilEmptied(c);
    script.awaitVotes(a, b, c);
    script.read(c, "first", true);
  }

  void foreignDiskAndLateNetwork() {
    sim.operator().useEtcdFlags();
    script.isolate(c);
    script.restart(c, disk -> disk.mount(MachineFaults.foreignDisk(c, true)));
    script.during(A_WHILE, "the foreign data is not served", () -> !c.isLeading());
    script.require(
        "c says for whom it waits",
        MemberAdvice.problem(c.view().state()).orElse("").contains("lists a, b"));
    script.reconnect(c);
    staysFencedUntilEmptied(c);
    script.awaitVotes(a, b, c);
  }

  /** The configuration of the last member still lists the members that were removed. */
  void shrunkCluster() {
    sim.operator().useEtcdFlags();
    sim.operator().pin(a, b.member(), c.member());
    script.change(a, nodes -> nodes.filter(node -> node.name().equals("a")));
    script.write(a, "alone");
    b.lose();
    c.lose();
    script.restart(a);
    script.read(a, "alone", true);
  }

  private void staysFencedUntilEmptied(SimNode node) {
    script.await(node + " is fenced", () -> node.disk().membership().claim() != null);
    script.refuses(node, staleRead(), A_WHILE);
    script.isolate(node);
    script.restart(node);
    script.during(A_WHILE, "the fence is durable", () -> node.is(FENCED));
    script.reconnect(node);
    script.restart(node, SimDisk::replace);
  }

  /** Every member of a grown cluster repairs itself, but only while the others have a quorum. */
  void damage() {
    for (SimNode node : List.of(a, b, c)) {
      SimNode other = node == a ? b : a;
      script.isolate(other);
      String disk = node.disk().id();
      SimDisk.Damage damage =
          sim.random().nextBoolean() ? SimDisk.Damage.STATE : SimDisk.Damage.LOG;
      script.restart(node, damaged -> damaged.damage(damage));
      script.during(
          2_000 * Swarm.MILLI,
          "damaged data is kept without a quorum",
          () -> node.disk().id().equals(disk));
      script.reconnect(other);
      script.read(node, "paid", true);
      script.awaitVotes(a, b, c);
    }
  }

  /** Only the damaged disk holds the entry that has given the other members their votes. */
  void damageAfterGrowth() {
    keepVotes(a);
    script.write(a, "paid");
    long epoch = a.epoch();
    List<Member> voters = List.of(a.member(), b.member(), c.member());
    sim.operator()
        .request(a, new ChangeRequest(epoch, voters, Duration.ofSeconds(1)), result -> {});
    script.await("a enters the next epoch", () -> a.epoch() > epoch);
    a.stop(Role.PROPOSER, FOREVER);
    Stream.of(a, b, c).forEach(node -> node.stop(Role.LEARNER, 200 * Swarm.MILLI));
    script.await("b hears of the epoch", () -> b.membership().view().members().epoch() > epoch);
    String disk = a.disk().id();
    script.restart(a, damaged -> damaged.damage(SimDisk.Damage.STATE));
    script.during(
        2_000 * Swarm.MILLI, "the only copy of an entry is kept", () -> a.disk().id().equals(disk));
  }

  /** The old disk of c lacks a write that only its replacement and a have. */
  void replacedDisk() {
    script.restart(c, SimDisk::toggleMount);
    script.awaitVotes(a, b, c);
    script.isolate(b);
    script.write(a, "paid");
    script.isolate(a);
    script.restart(c, SimDisk::toggleMount);
    script.reconnect(b);
    script.refuses(b, Script.put("later"), A_WHILE);
    script.reconnect(a);
    script.read(c, "paid", true);
    script.awaitVotes(a, b, c);
  }

  void frozenMember() {
    a.pause(A_WHILE);
    script.write(b, "paid");
    script.change(b, nodes -> nodes.filter(node -> !node.name().equals("a")));
    script.add(b, d);
    script.refuses(a, Script.get("paid"), A_WHILE);
    script.require("a learns of its removal", a.is(MemberState.Kind.REMOVED));
  }

  /** A second machine has the name of c, first with a clone of its disk and then with none. */
  void twin() {
    d.rename("c");
    d.disk().mount(script.copy(c).outdatedIn(Long.MAX_VALUE));
    c.lose();
    d.start();
    script.write(a, "paid");
    long paid = a.servesUpTo();
    script.during(A_WHILE, "the clone gets no data", () -> d.servesUpTo() < paid);
    script.restart(d, SimDisk::replace);
    script.during(A_WHILE, "the twin does not join", () -> !d.disk().membership().isFormed());
  }

  /** The only voter has lost its disk, and starts at another address. Its replicas still run. */
  void twinOfTheOnlyVoter() {
    keepVotes(a);
    a.lose();
    d.rename("a");
    sim.operator()
        .pin(d, b.member().withRoles(Operator.REPLICA), c.member().withRoles(Operator.REPLICA));
    d.start();
    staysOut("a node that knows a running cluster forms no other");
  }

  void onlyListedNodesJoin() {
    d.start();
    staysOut("a node that nobody lists stays out");
    sim.operator().list(d);
    script.awaitVotes(a, b, c, d);
    script.change(a, nodes -> nodes.filter(node -> !node.name().equals("d")));
    script.restart(d, SimDisk::replace);
    staysOut("a removed node stays out");
    script.restart(
        d,
        disk -> {
          disk.replace();
          d.rename("d_2");
        });
    sim.operator().list(d);
    staysOut("a removed machine stays out under another name");
    script.add(a, d);
    script.read(d, "first", true);
  }

  private void staysOut(String rule) {
    script.pass(2_000 * Swarm.MILLI);
    script.require(rule, d.is(APPLYING));
  }

  private static Operation staleRead() {
    return new Operation.StaleRead(new Query.Get(InMemoryReplica.bytes("first")), 0);
  }
}
