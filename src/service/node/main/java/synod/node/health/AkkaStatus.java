package synod.node.health;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.node.state.NodeHealth;

/**
 * A node's place in the Akka cluster. It is only displayed; safety never depends on it.
 *
 * @param address the address of the node's actor system
 * @param joinedThrough the nodes that this node has asked to admit it; itself if it is the founder
 * @param routes the routes to the members that answer and use Akka, by name
 * @param health what the node reports to its peers
 */
public record AkkaStatus(
    String address,
    List<String> joinedThrough,
    SortedMap<String, Route> routes,
    NodeHealth.Akka health) {
  /** The status until the actor system has started. */
  public static final AkkaStatus STARTING =
      new AkkaStatus("", List.of(), Collections.emptySortedMap(), NodeHealth.Akka.STARTING);

  /** What to do about a lasting fallback to the peer channel. */
  public static final String REMEDY =
      "Requests are not affected. If a node calls itself by a host that the other nodes cannot reach, correct that host in its cluster.conf, and restart it."
          + " Otherwise, check that all nodes can reach each other's akka-port."
          + " Then restart the nodes that are quarantined or have been removed from the Akka cluster, one at a time.";

  /**
   * How small Paxos messages reach a peer.
   *
   * @param via {@code akka} or {@code channel}
   * @param inbox the path of the actor that receives the peer's messages; null on the channel
   * @param reason why the channel is used; null if it is not
   */
  public record Route(String via, @Nullable String inbox, @Nullable String reason) {
    public static Route akka(String inbox) {
      return new Route("akka", inbox, null);
    }

    public static Route channel(String reason) {
      return new Route("channel", null, reason);
    }

    /** The route to a peer that answers, but whose transport or release has no inbox for it. */
    public static Route unoffered(String peer) {
      return channel(peer + " offers no route through Akka");
    }

    /** Whether the messages travel through Akka. */
    public boolean usesAkka() {
      return reason == null;
    }
  }
}
