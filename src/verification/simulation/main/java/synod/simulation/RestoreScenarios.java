package synod.simulation;

import static synod.membership.MemberState.Kind.FENCED;

import java.util.List;
import java.util.stream.Stream;
import synod.membership.NodeRecord;
import synod.model.KeyChange;
import synod.model.internal.AccessControl;
import synod.paxos.DurableRecord;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;
import synod.store.InMemoryReplica;
import synod.store.StateBuilder;
import synod.store.backend.MemoryStore;

/**
 * The steps of the scenarios in which a restored cluster replaces the first one. Its log begins
 * after slots for which no acceptor has a vote. The rules that assume one cluster are suspended, so
 * the scenarios check the data themselves.
 */
final class RestoreScenarios extends MembershipScenarios {
  private final String replaced;
  private final MemoryStore backup = new MemoryStore();
  private final long slot;

  RestoreScenarios(Script script) {
    super(script);
    script.write(a, "saved");
    replaced = a.disk().membership().clusterId();
    slot = a.servesUpTo();
    // Like a real backup, this state has the keys, but no record of the log that wrote them.
    StateBuilder state = new StateBuilder(backup, 0, a.logTime());
    state.add(
        new KeyChange(2, InMemoryReplica.bytes("saved"), InMemoryReplica.bytes("yes"), 2, 1, 0));
    state.finish(slot, 2, AccessControl.NONE);
    backup.write();
    backup.flush();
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

  /** The first report of c after its pause still says that it hears a leader. */
  void frozenMemberWakes() {
    c.pause(Script.A_WHILE);
    script.isolate(c);
    forceAndAdd(b);
    script.reconnect(c);
    script.during(2 * Script.A_WHILE, "the forced cluster goes on", () -> !b.is(FENCED));
    script.write(b, "later");
  }

  /** No client has written to the restored cluster, and c has got the backup's keys from a. */
  void wrongBootstrap() {
    forceAndAdd(b, c);
    script.read(c, "saved", true);
    String restored = c.disk().membership().clusterId();
    script.isolate(c);
    for (SimNode node : List.of(a, b)) {
      sim.operator().pin(node, a.member(), b.member(), c.member());
      script.restart(node, SimDisk::replace);
    }
    script.pass(Script.A_WHILE);
    script.bootstrap(a);
    script.read(a, "saved", false);

    script.reconnect(c);
    script.await("c is fenced", () -> c.is(FENCED));
    script.during(
        Script.A_WHILE,
        "c keeps the only copy of the keys",
        () -> c.disk().membership().clusterId().equals(restored));
  }

  /** Forces a new cluster from a, and adds other members with empty disks. */
  private void forceAndAdd(SimNode... added) {
    for (SimNode node : added) {
      script.isolate(node);
      sim.operator().pin(node, a.member());
      script.restart(node, SimDisk::replace);
    }
    sim.operator().pin(a);
    restore(a);
    script.read(a, "saved", true);
    for (SimNode node : added) {
      script.reconnect(node);
      script.add(a, node);
    }
  }

  /** Writes a disk as {@code Restore} does. */
  private void restore(SimNode node) {
    NodeRecord stored = NodeRecord.restored(node.disk().newId(), "backup", List.of(replaced));
    MemoryAcceptorLog log = new MemoryAcceptorLog();
    log.write(List.of(new DurableRecord.Trimmed(slot + 1)));
    script.restart(
        node,
        disk ->
            disk.mount(
                new SimDisk.Image(stored, log, backup.copy(), slot, -1, SimDisk.Damage.NONE)));
  }
}
