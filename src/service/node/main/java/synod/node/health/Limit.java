package synod.node.health;

import java.util.Locale;

/** A limit on the clients of a node. docs/reference/limits.md describes each one. */
public enum Limit {
  /** The memory for the connections, streams and watches of authenticated clients. */
  OPEN(
      "the memory for connections and watches is used up",
      "Give the node a larger heap, or spread the clients over more members."),

  /** The memory for the requests of authenticated clients. */
  REQUESTS(
      "the memory for requests is used up",
      "Give the node a larger heap, or send fewer large requests at once."),

  /** The memory for responses. */
  RESPONSES(
      "the memory for responses is used up",
      "Find the clients that do not read their responses, or give the node a larger heap."),

  /** The memory for the connections of unauthenticated clients. */
  STRANGERS(
      "the memory for unauthenticated clients is used up",
      "Block the source of a flood with a firewall, or give the node a larger heap."),

  /** The number of new connections that wait until the node has time for them. */
  BACKLOG(
      "too many new connections are waiting for their handshakes",
      "Give the node more CPU time, spread the clients over more members, or use an ECDSA key."),

  /** The number of started connections that wait for CPU time before their first requests. */
  NEWCOMERS(
      "many new connections are waiting for CPU time",
      "Give the node more CPU time, or spread the clients over more members."),

  /** The number of new clients whose first requests have no response yet. */
  UNANSWERED(
      "many new clients are waiting for their first responses",
      "Reduce the load, or check the disks and the network of the members."),

  /** The number of renewals that wait for their batch or for its result. */
  RENEWALS(
      "many lease renewals are waiting for the cluster",
      "Use longer TTLs, or check the disks and the network of the members."),

  /** The pause of new watches that start in the past while a fleet returns. */
  REPLAY(
      "new watches are waiting until a surge of clients has ended",
      "Give the node more CPU time, or spread the clients over more members."),

  /** The number of connections for which the process has file descriptors. */
  CONNECTIONS(
      "the file descriptors for connections are used up",
      "Raise the node's limit on open files (ulimit -Hn, or LimitNOFILE with systemd), and restart it."),

  /** The number of requests that wait for the cluster. */
  GATEWAY(
      "too many requests are waiting for the cluster",
      "Reduce the load, or check the disks and the network of the members.");

  private final String description;
  private final String remedy;

  Limit(String description, String remedy) {
    this.description = description;
    this.remedy = remedy;
  }

  /** The name in metrics and messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What it means that the limit is reached, as a clause. */
  public String description() {
    return description;
  }

  /** What the operator can do if the limit is reached, as a sentence. */
  public String remedy() {
    return remedy;
  }
}
