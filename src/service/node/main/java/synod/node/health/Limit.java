package synod.node.health;

import java.util.Locale;

/** A limit on the clients of a node. docs/limits.md describes each one. */
public enum Limit {
  /** The memory for the connections, streams and watches of authenticated clients. */
  OPEN("Give the node a larger heap, or spread the clients over more members."),

  /** The memory for the requests of authenticated clients. */
  REQUESTS("Give the node a larger heap, or send fewer large requests at once."),

  /** The memory for responses. */
  RESPONSES("Find the clients that do not read their responses, or give the node a larger heap."),

  /** The memory for the connections of clients that have not shown valid credentials yet. */
  STRANGERS("Block the source of a flood with a firewall, or give the node a larger heap."),

  /** The number of new connections that wait until the node has time for their handshakes. */
  BACKLOG(
      "Give the node more CPU time, spread the clients over more members, or use an ECDSA key."),

  /** The number of connections for which the process has file descriptors. */
  CONNECTIONS("Raise the node's limit on open files (ulimit -Hn, or LimitNOFILE with systemd)."),

  /** The number of requests that wait for the cluster. */
  GATEWAY("Reduce the load, or check the disks and the network of the members.");

  private final String remedy;

  Limit(String remedy) {
    this.remedy = remedy;
  }

  /** The name in metrics and messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What the operator can do if the limit is reached, as a sentence. */
  public String remedy() {
    return remedy;
  }
}
