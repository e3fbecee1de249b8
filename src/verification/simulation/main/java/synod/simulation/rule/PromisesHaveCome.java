package synod.simulation.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that a proposer proposes at a ballot only after it has received promises of exactly that
 * ballot from a phase-1 quorum.
 */
public final class PromisesHaveCome implements Watcher {
  private final Epochs epochs;

  /** For each ballot, the acceptors whose promises its proposer has received. */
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
