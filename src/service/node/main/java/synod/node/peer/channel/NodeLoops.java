package synod.node.peer.channel;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The two event loops of a node. Clients have their own loop, so that no work for a client can
 * delay a heartbeat or a vote. Thread-safe.
 *
 * @param roles runs the Paxos roles and the connections to other nodes
 * @param clients serves all client connections
 */
public record NodeLoops(NodeLoop roles, NodeLoop clients) {
  /** Creates the loops of the given node. Each thread starts with its first task. */
  public static NodeLoops of(String node) {
    return new NodeLoops(new NodeLoop("synod-" + node), new NodeLoop("clients-" + node));
  }

  /** Says which loop is {@linkplain NodeLoop#isStuck stuck}; empty if neither is. */
  public Optional<String> whyStuck() {
    return Stream.of(roles, clients)
        .filter(NodeLoop::isStuck)
        .map(loop -> "the thread " + loop.name() + " is stuck")
        .findFirst();
  }

  /** Stops both loops after their queued tasks have run. Does not block. */
  public void stop() {
    roles.stop();
    clients.stop();
  }

  /** See {@link NodeLoop#whenStopped}. */
  public CompletionStage<Boolean> whenStopped() {
    return roles.whenStopped().thenCombine(clients.whenStopped(), Boolean::logicalAnd);
  }
}
