package synod.sim;

import java.util.List;
import java.util.stream.Stream;
import synod.membership.NodeRecord;
import synod.paxos.DurableRecord;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.sim.base.Swarm;
import synod.sim.node.SimDisk;
import synod.sim.node.SimNode;
import synod.store.backend.MemoryStore;

/**
 * The steps of the scenarios in which a restored cluster replaces the first one. Its log begins
 * after slots for which no acceptor has a vote, which no guard may take for lost votes. The rules
 * that assume one cluster are suspended, so the scenarios check the data themselves.
 */
final class RestoreScenarios extends MembershipScenarios {
  private final String replaced;
  private final MemoryStore backup;
  private final long slot;

  RestoreScenarios(Script script) {
    super(script);
    script.write(a, "saved");
    replaced = a.disk().membership().clusterId();
    backup = a.disk().image().state();
    slot = a.servesUpTo();
    script.write(a, "unsaved");
    sim.watch().allowForks();
    sim.operator().useEtcdFlags();
  }

  /** The members are restored one by one, so the old cluster still runs beside the first one. */
  void restoreAll() {
    for (SimNode node : List.of(a, b, c)) {
      restore(node);
      script.pass(sim.random().nextLong(1_000 * Swarm.MILLI));
    }
    script.awaitVotes(a, b, c);
    Stream.of(a, b, c).forEach(SimNode::crash);
    script.read(b, "saved", true);
    script.read(b, "unsaved", false);
    script.awaitVotes(a, b, c);
    a.lose();
    script.restart(c);
    script.write(b, "later");
  }

  /** The survivor's configuration lists the lost members again after its first start. */
  void forceNewCluster() {
    b.lose();
    c.lose();
    sim.operator().pin(a);
    restore(a);
    script.write(a, "later");
    sim.operator().pin(a, b.member(), c.member());
    script.restart(a);
    script.read(a, "saved", true);
    script.read(a, "later", true);
  }

  /** Writes a disk as {@code Restore} does. */
  private void restore(SimNode node) {
    String origin = node.isWitness() ? "" : "backup";
    NodeRecord stored = NodeRecord.restored(node.disk().newId(), origin, List.of(replaced));
    if (node.isWitness()) {
      script.restart(node, disk -> disk.replace(stored));
      return;
    }
    MemoryAcceptorLog log = new MemoryAcceptorLog();
    log.write(List.of(new DurableRecord.Trimmed(slot + 1)));
    script.restart(
        node,
        disk ->
            disk.mount(
                new SimDisk.Image(stored, log, backup.copy(), slot, -1, SimDisk.Damage.NONE)));
  }
}
