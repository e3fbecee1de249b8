package synod.node.actor;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.gateway.Gateway;
import synod.model.Query;
import synod.node.message.GatewayMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.store.KvStateMachine;
import synod.store.ReadView;

/**
 * The gateway's reads of this node's replica. Each is answered as soon as the replica has applied
 * what the read must see.
 */
final class LocalReads {
  private final NodeContext node;
  private final RoleRef<GatewayMessage> gateway;

  /** Reads of slots or revisions that aren't applied yet, by the gateway's id. */
  private final Map<Long, Gateway.LocalRead> waiting = new TreeMap<>();

  LocalReads(NodeContext node, RoleRef<GatewayMessage> gateway) {
    this.node = node;
    this.gateway = gateway;
  }

  void answerOrWait(Gateway.LocalRead read, KvStateMachine machine) {
    // Reads from an earlier incarnation of the gateway no longer have a caller.
    waiting.values().removeIf(old -> old.incarnation() != read.incarnation() || isOverdue(old));
    if (isOverdue(read)) {
      return;
    }
    if (neverHad(read.minRevision())) {
      gateway.tell(
          new GatewayMessage.ReadRefused(
              read.incarnation(),
              read.id(),
              "revision "
                  + read.minRevision()
                  + " is of the time before this store was restored from a backup, and what it"
                  + " changed isn't here: read without a least revision"));
      return;
    }
    if (isReached(read, machine)) {
      waiting.remove(read.id());
      answer(read, machine);
    } else {
      waiting.put(read.id(), read);
    }
  }

  /** Whether the disk may be needed to answer this read. */
  static boolean mayBlock(Gateway.LocalRead read, KvStateMachine machine) {
    return read.queries().stream().anyMatch(query -> !(query instanceof Query.Revisions));
  }

  /** Answers the waiting reads that the replica has caught up with. */
  void answerReached(KvStateMachine machine) {
    waiting.values().removeIf(this::isOverdue);
    Iterator<Gateway.LocalRead> reads = waiting.values().iterator();
    while (reads.hasNext()) {
      Gateway.LocalRead read = reads.next();
      if (isReached(read, machine)) {
        reads.remove();
        answer(read, machine);
      }
    }
  }

  private boolean neverHad(long revision) {
    try (ReadView view = node.views().pin()) {
      return view.neverHad(revision);
    }
  }

  private boolean isOverdue(Gateway.LocalRead read) {
    return read.deadline() - node.now() <= 0;
  }

  private static boolean isReached(Gateway.LocalRead read, KvStateMachine machine) {
    return machine.applied() >= read.minSlot() && machine.revision() >= read.minRevision();
  }

  private void answer(Gateway.LocalRead read, KvStateMachine machine) {
    List<Query.Answer> answers = new ArrayList<>(read.queries().size());
    read.queries().forEach(query -> answers.add(machine.read(query)));
    gateway.tell(
        new GatewayMessage.ReadAnswers(read.incarnation(), read.id(), answers, machine.applied()));
  }
}
