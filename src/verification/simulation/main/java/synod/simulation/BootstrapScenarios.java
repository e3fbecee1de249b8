package synod.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import synod.membership.BootstrapResult;
import synod.membership.BootstrapResult.Status;
import synod.membership.MemberState;
import synod.membership.NodeRecord;
import synod.node.advice.ChangeAdvice;
import synod.node.advice.MemberAdvice;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;

/**
 * The steps of the scenarios about {@code synod bootstrap}, on five nodes that have not met yet.
 */
final class BootstrapScenarios {
  private static final long SILENCE = 1_000 * Swarm.MILLI;
  private static final Duration TIMEOUT = Script.BOOTSTRAP_TIMEOUT;

  private final Script script;
  private final Simulation sim;
  private final List<SimNode> all;
  private final SimNode a;
  private final SimNode b;
  private final SimNode c;
  private final SimNode d;
  private final SimNode e;

  /** The links that are cut, as pairs of sender and receiver. */
  private final Set<List<SimNode>> cuts = new HashSet<>();

  BootstrapScenarios(Script script) {
    this.script = script;
    sim = script.sim;
    a = sim.node("a");
    b = sim.node("b");
    c = sim.node("c");
    d = sim.node("d");
    e = sim.node("e");
    all = List.of(a, b, c, d, e);
  }

  void lateMembers() {
    connectOnly(b, c);
    expect(b, Status.REFUSED, "needs 3 acceptors");
    connectOnly(b, c, d);
    expect(c, Status.NOT_FOUNDER, "to b");
    script.refuses(b, Script.put("early"), SILENCE);
    expect(b, Status.FORMED, "no failure until a, e have started");
    script.write(c, "first");
    expect(c, Status.REFUSED, "already belongs");

    connect((from, to) -> true);
    script.during(
        SILENCE,
        "a late node has lost nothing",
        () -> !MemberAdvice.problem(a.view().state()).orElse("").contains("has lost"));
    script.awaitVotes(a, b, c, d, e);
    b.lose();
    c.lose();
    script.read(a, "first", true);
  }

  /** The founder forms its cluster, and is cut off before anybody has heard of that. */
  void vanishedFounder() {
    connectOnly(a, b, c);
    a.membership().bootstrap(TIMEOUT, result -> {});
    script.await("b and c agree", () -> hasAgreed(b) && hasAgreed(c));
    connect((from, to) -> from != a && from != e && to != e);
    script.await("a forms the cluster", () -> a.disk().membership().isFormed());
    script.restart(b);
    script.restart(c);
    connectOnly(b, c, d);
    expect(b, Status.REFUSED, "Start a");
    oneClusterServes();
  }

  /** Commands arrive at any node, while links fail and nodes crash in the middle of them. */
  void competingCommands() {
    SplittableRandom random = sim.random();
    for (int round = 0; round < 12 && !sim.epochs().isFormed(); round++) {
      connect((from, to) -> random.nextInt(4) > 0 && !(from == e && to == a));
      script.pass(SILENCE);
      for (int step = 0; step < 20; step++) {
        SimNode node = all.get(random.nextInt(all.size()));
        switch (random.nextInt(8)) {
          case 0 -> script.restart(node);
          case 1 -> connect((from, to) -> from != node && !cuts.contains(List.of(from, to)));
          default -> node.membership().bootstrap(TIMEOUT, result -> {});
        }
        script.pass(random.nextLong(Swarm.MILLI));
      }
    }
    oneClusterServes();
  }

  /** The proposal of a first includes b, which has formed a cluster unheard, and then omits it. */
  void threeProposals() {
    connect((from, to) -> from != e && to != e);
    script.pass(SILENCE);
    connect((from, to) -> from != e && to != e && !(from == a && to == b));
    script.pass(SILENCE);
    b.membership().bootstrap(TIMEOUT, result -> {});
    script.await("c and d agree", () -> hasAgreed(c) && hasAgreed(d));
    connect((from, to) -> from != b && !cuts.contains(List.of(from, to)));
    expect(a, Status.ABANDONED, "in time");
    expect(a, Status.REFUSED, "Start b");
    oneClusterServes();
  }

  void diskEmptiedAfterTheCommand() {
    connectOnly(a, b, c);
    a.membership().bootstrap(TIMEOUT, result -> {});
    script.restart(c, SimDisk::replace);
    script.refuses(a, Script.put("first"), Script.A_WHILE);
  }

  void wrongStatement() {
    String old = runFirstCluster();
    connect((from, to) -> false);
    script.pass(SILENCE);
    bootstrapSecondCluster();
    onlyTheOldMembersAreFenced(old);
  }

  /** The first reports of d and e after their pause still say that they hear a leader. */
  void frozenMembersWake() {
    String old = runFirstCluster();
    List.of(d, e).forEach(node -> node.pause(Script.A_WHILE));
    bootstrapSecondCluster();
    connect((from, to) -> true);
    script.during(Script.A_WHILE, "the new cluster goes on", () -> !a.is(MemberState.Kind.FENCED));
    onlyTheOldMembersAreFenced(old);
  }

  void quorumReachesForeignPair() {
    runForeignPair();
    connect((from, to) -> true);
    script.pass(SILENCE);
    script.require("d and e are fenced", isPairFenced());
  }

  void oneMemberReachesForeignPair() {
    runForeignPair();
    connectPairOnlyTo(c);
    script.await("d and e are fenced", this::isPairFenced);
    connectOnly(d, e);
    script.during(Script.A_WHILE, "the fence outlasts the reports", this::isPairFenced);
  }

  void foreignPairStartsBesideOneMember() {
    runForeignPair();
    for (SimNode node : List.of(d, e)) {
      sim.operator().pin(node, c.member(), d.member(), e.member());
      script.restart(node);
    }
    connectPairOnlyTo(c);
    script.refuses(d, Script.get("trial"), Script.A_WHILE);
    script.require("d and e are fenced", isPairFenced());
  }

  /**
   * Cuts the members d and e off, and lets them form a cluster in which they confirm each other.
   */
  private void runForeignPair() {
    runFirstCluster();
    connect((from, to) -> isInPair(from) == isInPair(to));
    for (SimNode node : List.of(d, e)) {
      sim.operator().pin(node, d.member(), e.member());
      script.restart(node, SimDisk::replace);
    }
    script.write(d, "trial");
    script.read(e, "trial", true);
  }

  private void connectPairOnlyTo(SimNode member) {
    connect((from, to) -> from == member || to == member || isInPair(from) == isInPair(to));
  }

  private boolean isInPair(SimNode node) {
    return node == d || node == e;
  }

  private boolean isPairFenced() {
    return d.is(MemberState.Kind.FENCED) && e.is(MemberState.Kind.FENCED);
  }

  /** Returns the cluster's ID. */
  private String runFirstCluster() {
    script.awaitVotes(a, b, c, d, e);
    script.write(d, "paid");
    script.read(e, "paid", true);
    sim.watch().allowForks();
    return d.disk().membership().clusterId();
  }

  private void bootstrapSecondCluster() {
    List.of(a, b, c).forEach(node -> script.restart(node, SimDisk::replace));
    connectOnly(a, b, c);
    expect(a, Status.FORMED, "");
    script.write(a, "apart");
  }

  private void onlyTheOldMembersAreFenced(String old) {
    connect((from, to) -> true);
    BooleanSupplier areFenced =
        () ->
            Stream.of(d, e)
                .allMatch(
                    node ->
                        node.is(MemberState.Kind.FENCED)
                            && node.disk().membership().clusterId().equals(old));
    script.await("the old members are fenced", areFenced);
    script.during(Script.A_WHILE, "the old members keep their data", areFenced);
    script.read(b, "apart", true);
  }

  private void oneClusterServes() {
    connect((from, to) -> true);
    script.pass(TIMEOUT.toNanos());
    script.write(e, "first");
    script.awaitVotes(a, b, c, d, e);
    all.forEach(node -> script.read(node, "first", true));
  }

  private static boolean hasAgreed(SimNode node) {
    return node.disk().membership().stage() == NodeRecord.Stage.AGREED;
  }

  private void expect(SimNode node, Status status, String detail) {
    BootstrapResult result = script.bootstrap(node);
    if (result.status() != status || !ChangeAdvice.of(result, node.name()).contains(detail)) {
      throw new SimulationFailure("a bootstrap ends as " + status, "%s answers %s", node, result);
    }
  }

  private void connectOnly(SimNode... nodes) {
    connect((from, to) -> List.of(nodes).containsAll(List.of(from, to)));
    script.pass(2 * SILENCE);
  }

  private void connect(BiPredicate<SimNode, SimNode> works) {
    for (SimNode from : all) {
      for (SimNode to : all) {
        boolean isUp = from == to || works.test(from, to);
        if (isUp ? cuts.remove(List.of(from, to)) : cuts.add(List.of(from, to))) {
          sim.network().cut(from, to, isUp ? -1 : 1);
        }
      }
    }
  }
}
