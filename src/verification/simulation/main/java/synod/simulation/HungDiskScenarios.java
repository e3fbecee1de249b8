package synod.simulation;

import static synod.simulation.Script.FOREVER;
import static synod.simulation.base.Swarm.MILLI;

import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.node.SimNode;

/**
 * The steps of the scenarios in which one follower is down, and the syncs of the other hang. The
 * leader then has a vote that cannot be chosen, so reads depend on its word for the silent node.
 */
final class HungDiskScenarios extends LogScenarios {
  private static final long UNTIL_SILENT = 1_000 * MILLI;

  HungDiskScenarios(Script script) {
    super(script);
    second.stop(Role.PROPOSER, FOREVER);
    script.write(leader, "paid");
    script.pass(UNTIL_SILENT);
    third.lose();
  }

  void readsContinue() {
    hangAWrite();
    for (int i = 0; i < 3; i++) {
      for (SimNode node : List.of(leader, second)) {
        script.read(node, "paid", true);
        script.read(node, "stuck", false);
      }
      script.pass(UNTIL_SILENT);
    }
    second.disk().setSyncsHang(false);
    script.write(second, "later");
  }

  void readsContinueInANewTerm() {
    leader.stop(Role.PROPOSER, MILLI);
    script.await("the leader is elected again", leader::isLeading);
    readsContinue();
  }

  /** The leader does not hear that the follower has promised a higher ballot. */
  void deposedLeaderVouches() {
    hangAWrite();
    Ballot ballot = leader.proposer().orElseThrow().ballot();
    Ballot higher = new Ballot(ballot.epoch(), ballot.round() + 1, third.name(), 0);
    sim.network()
        .lose(
            message ->
                message instanceof Message.HeartbeatAck || message instanceof Message.Rejected);
    second.acceptor().orElseThrow().deliver(third.name(), new Message.Prepare(higher, 1));
    script.refuses(second, Script.get("paid"), 300 * MILLI);
  }

  private void hangAWrite() {
    script.pass(UNTIL_SILENT);
    second.disk().setSyncsHang(true);
    script.refuses(leader, Script.put("stuck"), 50 * MILLI);
    script.require(
        "the leader's vote is ahead", leader.disk().acceptorLog().lastSlot() > leader.servesUpTo());
  }
}
