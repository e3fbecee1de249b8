package synod.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import synod.node.admin.ReplicaDigest;
import synod.paxos.Entry;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore.Change;

class DigestsTest {
  private final MemoryStore store = new MemoryStore();
  private final Digests digests = new Digests();

  @Test
  void entriesAreAppliedWhileADigestIsComputed() {
    for (byte i = 0; i < 5; i++) {
      store.commit(List.of(new Change(new byte[] {'v', i}, new byte[1 << 20])));
    }
    KvStateMachine machine = new KvStateMachine(store);
    machine.apply(1, List.of(Entry.NO_OP));
    byte[] first = machine.digest();
    Queue<ReplicaDigest> early = new ArrayDeque<>();
    Queue<ReplicaDigest> late = new ArrayDeque<>();

    digests.ask(early::add);
    digests.step(machine, 1 << 20);
    digests.ask(late::add);
    int steps = 1;
    for (long slot = 2; digests.isWanted(); slot++, steps++) {
      machine.apply(slot, List.of(Entry.NO_OP));
      digests.step(machine, 1 << 20);
    }

    assertThat(steps).isGreaterThan(10);
    ReplicaDigest answer = early.remove();
    assertThat(answer.slot()).isEqualTo(1);
    assertThat(answer.sha256()).isEqualTo(first);
    assertThat(late.remove().slot()).isBetween(5L, 10L);
  }

  @Test
  void anInterruptedDigestStartsAgain() {
    store.commit(List.of(new Change(new byte[] {'v', 1}, new byte[2 << 20])));
    KvStateMachine machine = new KvStateMachine(store);
    Queue<ReplicaDigest> asker = new ArrayDeque<>();
    digests.ask(asker::add);
    digests.step(machine, 1 << 20);
    digests.interrupt();
    machine.apply(1, List.of(Entry.NO_OP));
    while (digests.isWanted()) {
      digests.step(machine, 1 << 20);
    }
    assertThat(asker.remove().sha256()).isEqualTo(machine.digest());
  }
}
