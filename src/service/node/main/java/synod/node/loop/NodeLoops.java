package synod.node.loop;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The two event loops of a node. Clients have their own loop, so that no work for a client can
 * delay a heartbeat or a vote. Thread-safe.
 *
 * <p>Besides these loops, the log's thread and the pools for storage and reads, a node has the
 * following threads, whose number is in parentheses:
 *
 * <ul>
 *   <li>{@code synod-tls} (at most 1): TLS handshakes of clients, with addresses taking turns.
 *   <li>{@code watchdog-NAME} (2): logging what one of the loops is doing when a turn runs long
 *       ({@code EventLoopWatchdog}).
 *   <li>{@code snapshots-NODE} (1): creating, verifying and receiving snapshots.
 *   <li>{@code synod-reclaimer} (at most 1): freeing the disk space of compacted history, and
 *       joining small tables.
 *   <li>{@code synod-cluster-file-NODE}, {@code synod-credentials-NODE}, {@code synod-backup-NODE}
 *       (1 for each task): work on files outside the data directory ({@code FileTasks}).
 *   <li>{@code synod.selector-dispatcher} (1): receiving messages through Akka. The roles' loop
 *       sends them ({@code RemotingExecutors}).
 *   <li>{@code synod.remoting-dispatcher} (2): the remaining work of Akka's remoting.
 *   <li>{@code akka.actor.default-dispatcher} (2 to 16): Akka's cluster, and other non-blocking
 *       work.
 * </ul>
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
