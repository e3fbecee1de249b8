package synod.simulation.rule;

import java.util.List;
import java.util.TreeMap;
import synod.model.internal.FeatureLevel;
import synod.paxos.Ballot;
import synod.simulation.node.Watcher;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;
import synod.store.ReadViews;
import synod.store.backend.MemoryStore;

/**
 * An independent replica that applies the chosen values, as derived from the acceptors' disks. This
 * replica provides the expected state after every slot and the expected result of every command.
 */
public final class ReferenceReplica implements Watcher {
  private final ReplicasAgree replicas;
  private final ExactlyOnceChecker exactlyOnce;
  private final MemoryStore store = new MemoryStore();
  private final ReadViews views = new ReadViews();
  private final KvStateMachine machine = new KvStateMachine(store, FeatureLevel.LATEST, views);

  /** Chosen values that cannot be applied yet because an earlier slot is not chosen. */
  private final TreeMap<Long, byte[]> waiting = new TreeMap<>();

  public ReferenceReplica(ReplicasAgree replicas, ExactlyOnceChecker exactlyOnce) {
    this.replicas = replicas;
    this.exactlyOnce = exactlyOnce;
  }

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    if (slot > machine.applied()) {
      waiting.putIfAbsent(slot, value);
    }
    while (!waiting.isEmpty() && waiting.firstKey() == machine.applied() + 1) {
      long next = machine.applied() + 1;
      List<byte[]> values = List.of(waiting.remove(next));
      exactlyOnce.learn(next, values, InMemoryReplica.applyWithPrevious(machine, views, values));
      store.flush();
      replicas.compare("the log", machine);
    }
  }
}
