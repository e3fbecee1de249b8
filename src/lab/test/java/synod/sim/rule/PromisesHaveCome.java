package synod.sim.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.sim.SimulationFailure;
import synod.sim.client.Watcher;
import synod.sim.node.Computer;
import synod.sim.node.SimNode;

/**
 * Nothing is proposed at a ballot before a phase-1 quorum's promises of just this ballot have come
 * to its proposer.
 */
public final class PromisesHaveCome implements Watcher {
  private final Epochs epochs;

  /** The acceptors whose promises of a ballot have come to its proposer. */
  private final Map<Ballot, Set<String>> promised = new HashMap<>();

  public PromisesHaveCome(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (message instanceof Message.Promise promise) {
      promised.computeIfAbsent(promise.ballot(), any -> new HashSet<>()).add(from);
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Accept accept
        && !epochs
            .of(accept.ballot())
            .quorums()
            .isPhase1(promised.getOrDefault(accept.ballot(), Set.of()))) {
      throw new SimulationFailure(
          "leaders have their promises",
          "%s proposes at %s, and only %s have said that they promise it",
          from,
          accept.ballot(),
          promised.get(accept.ballot()));
    }
  }
}
