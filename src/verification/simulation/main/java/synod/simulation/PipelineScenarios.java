package synod.simulation;

import static synod.simulation.Script.FOREVER;
import static synod.simulation.base.Swarm.MILLI;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import synod.membership.Members;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.simulation.node.Operator;
import synod.simulation.node.SimNode;
import synod.simulation.rule.EarlyLearning;

/**
 * The steps of the scenarios on a slow network, where many slots are open and a follower learns its
 * writes before the leader does.
 */
final class PipelineScenarios extends LogScenarios {
  /** The default settings, but with batches that a small write fills. */
  static final PaxosSettings SETTINGS =
      new PaxosSettings(
          PaxosSettings.DEFAULT.heartbeatInterval(),
          PaxosSettings.DEFAULT.electionTimeoutMin(),
          PaxosSettings.DEFAULT.electionTimeoutMax(),
          PaxosSettings.DEFAULT.retransmitInterval(),
          PaxosSettings.DEFAULT.pipelineDepth(),
          60,
          PaxosSettings.DEFAULT.partBytes());

  /** The number of writers per gateway. Three gateways then offer more than a pipeline. */
  private static final int WRITERS = SETTINGS.pipelineDepth() / 2;

  private static final long ROUND_TRIP = 100 * MILLI;

  private static final long TIMEOUT_MILLIS = 10_000;

  private final EarlyLearning early;
  private boolean isLoaded;

  PipelineScenarios(Script script) {
    super(script);
    early = sim.watch().earlyLearning();
    // The first write at a gateway also opens its session.
    Stream.of(a, b, c).forEach(node -> script.write(node, "first"));
    sim.nodes()
        .forEach(from -> sim.nodes().forEach(to -> sim.network().lag(from, to, ROUND_TRIP / 2)));
    settle();
  }

  // Quorums

  void writesInOneRoundTrip() {
    for (SimNode node : List.of(second, third, leader)) {
      long began = sim.queue().now();
      long slot = commit(node, Script.put("at " + node));
      script.require(
          "a write takes one round trip", sim.queue().now() - began < ROUND_TRIP * 5 / 4);
      script.require(
          "a follower learns first", early.learnedFirst(node, slot) == !node.isLeading());
      script.read(leader, "at " + node, true);
      settle();
    }
  }

  void fiveVoters() {
    List<SimNode> all = List.of(a, b, c, d, sim.node("e"));
    all.forEach(node -> script.write(node, "first"));
    // The leader must forget the round trips that it has measured before the network became slow.
    script.pass(40 * ROUND_TRIP);
    for (SimNode node : all) {
      script.read(node, "first", true);
      long began = sim.queue().now();
      script.read(node, "first", true);
      script.require("a read takes one round trip", sim.queue().now() - began < ROUND_TRIP * 5 / 4);
      takesThreeHops(node);
      settle();
    }
  }

  void twoMembers() {
    script.change(leader, nodes -> nodes.filter(node -> !node.name().equals(third.name())));
    learnsFirst(second);
    survivesTheLeader(second);
  }

  /** A majority of four needs a third vote, but a phase-2 quorum of two does not. */
  void fourMembers() {
    script.add(leader, d);
    takesThreeHops(d);
    script.change(leader, nodes -> nodes, 3, 2);
    learnsFirst(d);
    survivesTheLeader(d);
  }

  void flexibleQuorums() {
    script.change(leader, nodes -> nodes, 2, 3);
    takesThreeHops(second);
    script.change(leader, nodes -> nodes, 3, 1);
    waitsForTheLeader(second);
    script.change(leader, nodes -> nodes, 3, 2);
    learnsFirst(second);
    survivesTheLeader(second);
  }

  /** The demoted member still has an acceptor's disk, and the new replica never had one. */
  void replicasWithoutAVote() {
    addReplica();
    waitsForTheLeader(d);
    learnsFirst(third);
    keepVotes(leader, second);
    waitsForTheLeader(third);
    learnsFirst(second);
  }

  // Slots whose votes never reach the leader

  /** The leader's learner fetches the shared slot, and then applies the chosen slot after it. */
  void readAfterAFetchedSlot() {
    long shared = loseNextVotes();
    sim.network().lose(Message.Trimmed.class::isInstance);
    requireFirst(second, commit(second, Script.put("shared")));
    commit(leader, Script.put("paid"));
    script.read(leader, "paid", true);
    script.read(third, "paid", true);
    script.require("the shared slot is still open", !early.isCounted(shared));
  }

  void sharedSlotIsTrimmed() {
    Ballot ballot = ballotOf(leader);
    long shared = loseNextVotes();
    requireFirst(second, commit(second, Script.put("shared")));
    startLoad(leader, second);
    script.await(
        "the shared slot is trimmed", () -> second.disk().acceptorLog().trimmedBelow() > shared);
    script.await(
        "a new term begins",
        () ->
            Stream.of(a, b, c)
                .anyMatch(node -> node.isLeading() && ballotOf(node).isAbove(ballot)));
    script.require("no leader has counted the slot", !early.isCounted(shared));
    isLoaded = false;
    for (SimNode node : List.of(a, b, c)) {
      script.read(node, "shared", true);
      script.write(node, "paid");
    }
  }

  void changeInASharedSlot() {
    long last = endEpochAtAFollower();
    script.require("the leader counts the last slot", early.isCounted(last));
  }

  void leaderFetchesTheEndOfItsEpoch() {
    loseNextVotes();
    long last = endEpochAtAFollower();
    script.require("the leader fetches the last slot", !early.isCounted(last));
  }

  /** Returns the last slot of the epoch. */
  private long endEpochAtAFollower() {
    Members before = leader.view().members();
    long last = leader.servesUpTo() + 1;
    script.endEpoch(second, leader, before);
    script.await("the follower applies the change", () -> second.epoch() > before.epoch());
    requireFirst(second, last);
    script.await("the leader applies the change", () -> leader.epoch() > before.epoch());
    script.pass(ROUND_TRIP / 10);
    script.require("the leader campaigns at once", ballotOf(leader).epoch() > before.epoch());
    learnsFirst(second);
    return last;
  }

  // A full pipeline

  /**
   * Only the first leader stores its last entries, whose timestamps include a long idle time. The
   * second leader never sees them, and grants a lease. They are then chosen after that grant.
   */
  void leaseMeetsLateEntries() {
    long ttl = 2_000 * MILLI;
    script.pass(2 * ttl);
    Ballot ballot = ballotOf(leader);
    sim.network()
        .lose(message -> message instanceof Message.Accept late && late.ballot().equals(ballot));
    long lastLate = leader.servesUpTo() + SETTINGS.pipelineDepth();
    fillPipeline();
    isLoaded = false;
    script.isolate(leader);
    // The gateways would otherwise submit the same writes to the next leader.
    Stream.of(a, b, c).forEach(node -> node.stop(Role.GATEWAY, MILLI));
    third.stop(Role.PROPOSER, FOREVER);
    script.await("the second leader is elected", second::isLeading);
    settle();

    long grantedAt = sim.queue().now();
    long granted = commit(third, new Operation.Write(new Command.GrantLease(1, ttl / MILLI)));
    requireFirst(third, granted);
    script.require("the grant precedes late entries", granted < lastLate);
    script.isolate(second);
    script.reconnect(leader);
    script.await("the late entries are chosen", () -> third.servesUpTo() >= lastLate);
    startLoad(third);
    script.await("the lease ends", () -> third.leaseTime().leases() == 0);
    script.require("no lease ends early", sim.queue().now() - grantedAt >= ttl);
  }

  void handoverUnderLoad() {
    fillPipeline();
    staysCaughtUp(a, b, c);
    leader.here(leader::transferLeadership);
    within(2 * ROUND_TRIP, "a follower takes over", () -> second.isLeading() || third.isLeading());
    awaitEarlyLearning();
  }

  void promotionUnderLoad() {
    learnsFirst(second);
    fillPipeline();
    script.add(leader, d);
    awaitFullPipeline();
    staysCaughtUp(a, b, c, d);
  }

  /** A replica has no votes of its own, so it fetches every value after it is chosen. */
  void replicaUnderLoad() {
    addReplica();
    learnsFirst(second);
    fillPipeline();
    staysCaughtUp(a, b, c, d);
  }

  private void fillPipeline() {
    startLoad(a, b, c);
    awaitFullPipeline();
  }

  private void awaitFullPipeline() {
    script.await(
        "the pipeline is full",
        () -> leader.proposer().orElseThrow().slotsInFlight() == SETTINGS.pipelineDepth());
  }

  private void awaitEarlyLearning() {
    int before = early.slots();
    script.await("a follower learns first", () -> early.slots() > before);
  }

  /** Checks the condition on which a node's readiness depends. */
  private void staysCaughtUp(SimNode... nodes) {
    script.during(
        20 * ROUND_TRIP,
        "healthy nodes stay ready",
        () -> Stream.of(nodes).allMatch(node -> node.backlog() <= PaxosSettings.CAUGHT_UP_SLOTS));
  }

  /** Starts writers at each of the gateways. Each write fills a batch, and so gets its own slot. */
  private void startLoad(SimNode... gateways) {
    isLoaded = true;
    for (int i = 0; i < WRITERS; i++) {
      Stream.of(gateways).forEach(this::keepWriting);
    }
  }

  private void keepWriting(SimNode gateway) {
    if (isLoaded) {
      Operation write = Script.put("k".repeat(SETTINGS.maxBatchBytes()));
      gateway.request(
          new Request(0, write, null, TIMEOUT_MILLIS),
          outcome -> sim.queue().after(MILLI, () -> keepWriting(gateway)));
    }
  }

  // Steps

  private void addReplica() {
    script.change(
        leader, nodes -> Stream.concat(nodes, Stream.of(d.member().withRoles(Operator.REPLICA))));
    d.start();
    script.await("d replicates", () -> d.servesUpTo() == leader.servesUpTo());
    settle();
  }

  private void learnsFirst(SimNode follower) {
    requireFirst(follower, commitWhenSettled(follower));
  }

  /**
   * The request goes to the leader and then to the acceptors, which report to the gateway's node.
   */
  private void takesThreeHops(SimNode gateway) {
    commit(gateway, Script.put("key"));
    settle();
    long began = sim.queue().now();
    commit(gateway, Script.put("key"));
    script.require(
        "a write takes one and a half round trips", sim.queue().now() - began < ROUND_TRIP * 7 / 4);
  }

  private void waitsForTheLeader(SimNode node) {
    script.require("two votes are not enough", !early.learnedFirst(node, commitWhenSettled(node)));
  }

  /** The leader crashes before it hears that the follower's write is chosen. */
  private void survivesTheLeader(SimNode follower) {
    settle();
    long slot = commit(follower, Script.put("survivor"));
    requireFirst(follower, slot);
    script.restart(leader);
    script.read(leader, "survivor", true);
  }

  private long commitWhenSettled(SimNode gateway) {
    commit(gateway, Script.put("key"));
    settle();
    script.require("the leader stays", leader.isLeading());
    return commit(gateway, Script.put("key"));
  }

  private void requireFirst(SimNode follower, long slot) {
    script.require("a follower learns first", early.learnedFirst(follower, slot));
  }

  /** Submits a write once, and returns its slot. */
  private long commit(SimNode gateway, Operation write) {
    List<Outcome> outcomes = new ArrayList<>();
    gateway.request(new Request(0, write, null, TIMEOUT_MILLIS), outcomes::add);
    script.await(gateway + " answers", () -> !outcomes.isEmpty());
    script.require(gateway + " writes", outcomes.get(0) instanceof Outcome.Written);
    return ((Outcome.Written) outcomes.get(0)).slot();
  }

  /** Loses the followers' votes for the leader's next slot, and returns that slot. */
  private long loseNextVotes() {
    Message.Accepted vote = new Message.Accepted(ballotOf(leader), leader.servesUpTo() + 1);
    sim.network().lose(vote::equals);
    return vote.slot();
  }

  private void within(long duration, String what, BooleanSupplier condition) {
    long deadline = sim.queue().now() + duration;
    script.await(what, condition);
    script.require(what, sim.queue().now() <= deadline);
  }

  /** Lets all open slots and notices reach all nodes. */
  private void settle() {
    script.pass(5 * ROUND_TRIP);
  }

  private static Ballot ballotOf(SimNode node) {
    return node.proposer().orElseThrow().ballot();
  }
}
