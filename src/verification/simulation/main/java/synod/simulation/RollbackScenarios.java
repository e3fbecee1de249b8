package synod.simulation;

import static synod.simulation.Script.A_WHILE;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import synod.membership.DiskDoubt;
import synod.membership.MemberState;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;

/** The steps of the scenarios in which a member starts on a copy of its disk. */
final class RollbackScenarios extends MembershipScenarios {
  private static final long MILLI = Swarm.MILLI;

  /** Longer than it takes every node to send a report. */
  private static final long A_REPORT = 200 * MILLI;

  RollbackScenarios(Script script) {
    super(script);
  }

  void laterEpoch() {
    SimDisk.Image old = c.disk().image();
    script.endEpoch(a.isLeading() ? a : b.isLeading() ? b : c, a.view().members());
    script.await("c enters the next epoch", () -> c.epoch() > 0);
    script.awaitVotes(a, b, c);
    rollBackBehindWhatBHasSeen(old);
    resumesWithA();
  }

  /** The new ID outlives the processes that have noticed the copy. */
  void laterVote() {
    SimDisk.Image old = c.disk().image();
    script.write(a, "second");
    rollBackBehindWhatBHasSeen(old);
    Stream.of(b, c).forEach(SimNode::crash);
    staysUnavailable(b);
    resumesWithA();
  }

  /** All members restart, so nobody has seen c further ahead. Only a still holds the write. */
  void imageBesideASlowHolder() {
    script.await("b applies all slots", () -> b.servesUpTo() == a.servesUpTo());
    script.isolate(b);
    SimDisk.Image old = c.disk().image();
    script.write(a, "paid");
    Stream.of(a, b, c).forEach(SimNode::crash);
    c.disk().mount(old.outdatedIn(0));
    // The others would otherwise often fetch the write from the learner of a before the election.
    sim.network().lose(Message.ChosenValues.class::isInstance);
    script.reconnect(b);
    Stream.of(a, b, c).forEach(SimNode::start);
    script.await("the acceptor of a runs", () -> a.acceptor().isPresent());
    a.disk().setSyncsHang(true);
    script.read(b, "paid", true);
    script.write(b, "later");
    script.read(b, "paid", true);
    sim.network().heal();
    a.disk().setSyncsHang(false);
    script.read(a, "later", true);
    script.awaitVotes(a, b, c);
  }

  /**
   * c learns from a what its image has forgotten. Then a is gone, and b has never had the write.
   */
  void imageOutlivesItsDoubt() {
    // A promise would report a trimmed slot as chosen.
    sim.network().lose(Message.Durable.class::isInstance);
    script.await("b applies all slots", () -> b.servesUpTo() == a.servesUpTo());
    script.isolate(b);
    SimDisk.Image old = c.disk().image();
    script.write(a, "paid");
    // Otherwise a would forget that the write is chosen, and propose it to c again.
    script.await("a records the write", () -> a.disk().chosen().upTo() == a.servesUpTo());
    Stream.of(a, c).forEach(SimNode::crash);
    c.disk().mount(old.outdatedIn(0));
    Stream.of(a, c).forEach(SimNode::start);
    // As the leader, c would propose the write again, and so vote for it.
    c.keepDown(Set.of(Role.PROPOSER));
    script.read(c, "paid", true);
    script.await("the doubt of c ends", () -> doubtOf(c) == DiskDoubt.NONE);
    script.require(
        "c has no vote for the write", c.disk().acceptorLog().learnedUpTo() > b.servesUpTo());
    script.isolate(a);
    // b would otherwise often fetch the write before its campaign.
    sim.network()
        .lose(
            message ->
                message instanceof Message.Durable || message instanceof Message.ChosenValues);
    script.reconnect(b);
    script.pass(A_WHILE / 5);
    sim.network().heal();
    script.read(b, "paid", true);
    script.write(b, "later");
    script.read(c, "later", true);
  }

  private static DiskDoubt doubtOf(SimNode node) {
    return node.view().reports().get(node.name()).doubt();
  }

  /** a answers, but neither promises nor shows its log, so the election gives up on it. */
  void restartBesideAMuteWitness() {
    Stream.of(a, b, c).forEach(SimNode::crash);
    Stream.of(a, b, c).forEach(SimNode::start);
    sim.network().lose(Message.LogExcerpt.class::isInstance);
    a.disk().setSyncsHang(true);
    script.write(b, "later");
  }

  /** Nobody has seen c further ahead, but c can see that its files are copies. */
  void filesBesideASilentHolder() {
    script.isolate(b);
    SimDisk.Image old = c.disk().image();
    script.write(a, "paid");
    script.isolate(a);
    script.rollBack(c, old.asFiles());
    script.reconnect(b);
    staysUnavailable(b);
    script.refuses(b, Script.get("paid"), A_WHILE / 5);
    script.restart(c);
    staysUnavailable(b);
    resumesWithA();
  }

  /** Every member starts on copied files. They keep their votes, and soon tolerate a failure. */
  void clusterIsMoved() {
    moveAll();
    a.lose();
    script.restart(b);
    script.write(c, "later");
  }

  /** The original of c lacks a write that only a holds, and nobody remembers a position of c. */
  void originalAfterAMove() {
    c.crash();
    SimDisk.Image original = c.disk().image();
    moveAll();
    script.isolate(b);
    script.write(a, "paid");
    script.isolate(a);
    b.crash();
    script.rollBack(c, original);
    script.reconnect(b);
    b.start();
    staysUnavailable(b);
    resumesWithA();
  }

  /** The operator moves one directory after the other to a disk with room. */
  void fullDisksAreMoved() {
    List<SimNode> all = List.of(a, b, c);
    all.forEach(node -> node.setLowSpace(true));
    script.pass(A_REPORT);
    script.refuses(b, Script.put("refused"), A_WHILE / 5);
    for (SimNode node : all) {
      script.restart(node, disk -> disk.mount(disk.image().asFiles()));
      node.setLowSpace(false);
      script.awaitVotes(node);
      script.read(node, "first", true);
      if (node != a) {
        script.write(a, "after " + node.name());
      }
    }
    script.awaitVotes(a, b, c);
  }

  private void moveAll() {
    List<SimNode> all = List.of(a, b, c);
    all.forEach(SimNode::crash);
    all.forEach(node -> node.disk().mount(node.disk().image().asFiles()));
    script.read(b, "first", true);
    script.await(
        "the copies are confirmed",
        () -> all.stream().noneMatch(node -> node.disk().membership().isCopy()));
    script.require(
        "no disk has lost its vote", all.stream().allMatch(node -> node.view().hasVoterDisk()));
    script.await(
        "the copies are named",
        () ->
            all.stream()
                .allMatch(
                    node -> sim.epochs().latest().voterDisks().containsValue(node.disk().id())));
    script.await(
        "all enter that epoch",
        () -> all.stream().allMatch(node -> node.epoch() == sim.epochs().latest().epoch()));
    script.awaitVotes(a, b, c);
  }

  private void rollBackBehindWhatBHasSeen(SimDisk.Image old) {
    script.pass(A_REPORT);
    script.isolate(b);
    script.write(a, "paid");
    script.isolate(a);
    script.rollBack(c, old);
    script.reconnect(b);
    staysUnavailable(b);
    script.require("c has given up its vote", c.is(MemberState.Kind.CATCHING_UP));
  }

  private void resumesWithA() {
    script.reconnect(a);
    script.read(b, "paid", true);
    script.awaitVotes(a, b, c);
    script.await("c is ready", () -> c.view().state().equals(MemberState.VOTING));
    // This write needs the vote of c under its new ID.
    script.isolate(a);
    script.write(b, "repaired");
  }

  /** The rules excuse a loss after an old copy has voted, so only this check would find it. */
  private void staysUnavailable(SimNode gateway) {
    script.refuses(gateway, Script.put("later"), A_WHILE);
  }
}
