package synod.client.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.config.ClientSettings.Node;

/**
 * Chooses the client's node: the leader while it answers, otherwise any node that does. Reports
 * each failover once, when the new node has answered. Belongs to its {@link ClientCore}.
 */
final class NodeSelector {
  /** Time for which a failed node isn't used again, even if others report it as the leader. */
  private static final long DISTRUST_NANOS = Duration.ofSeconds(2).toNanos();

  /** The same for one that has never answered: perhaps it can't be reached from here at all. */
  private static final long LONG_DISTRUST_NANOS = Duration.ofMinutes(1).toNanos();

  /** The client's own ones, and those that they have named. */
  private List<Node> nodes;

  private final List<Node> given;
  private final Logger log;
  private final Consumer<Failover> listener;
  private final Map<Node, Long> heardAt = new HashMap<>();
  private final Map<Node, Long> failedAt = new HashMap<>();
  private int current;

  /** The last node that answered; null before the first. */
  private Node served;

  /** Why {@link #served} was left; null while it is the current one. */
  private String reason;

  /** Reason for leaving the last node that was left. */
  private String trouble = "no node has answered yet";

  NodeSelector(ClientSettings settings, int first, Logger log) {
    this.nodes = settings.nodes();
    this.given = nodes;
    this.listener = settings.failoverListener();
    this.current = first;
    this.log = log;
  }

  Node current() {
    return nodes.get(current);
  }

  int size() {
    return nodes.size();
  }

  /**
   * Takes the present members of the cluster. Those that the client was given remain, since it may
   * reach a node only at the address that it was told; an address isn't used twice.
   */
  void learn(List<Node> members) {
    List<Node> all = new ArrayList<>(members);
    given.stream().filter(node -> members.stream().noneMatch(node::hasAddressOf)).forEach(all::add);
    if (members.isEmpty() || all.equals(nodes)) {
      return;
    }
    Node before = current();
    nodes = List.copyOf(all);
    log.debug("The cluster's nodes are {}", nodes);
    current = 0;
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).hasAddressOf(before)) {
        current = i;
      }
    }
    served = served == before && current().hasAddressOf(before) ? current() : served;
  }

  /** The most recent problem with a node, for people. */
  String trouble() {
    return trouble;
  }

  /** A node has answered, even if only to refuse. */
  void heard(Node node, long now) {
    heardAt.put(node, now);
  }

  /** Whether a node has answered since this time. */
  boolean isHeardSince(Node node, long time) {
    Long last = heardAt.get(node);
    return last != null && last - time > 0;
  }

  /** A node served a request. */
  void answered(Node node) {
    if (node == served || node != current()) {
      return;
    }
    if (served != null) {
      log.info("Failed over from node {} to {}: {}", served.name(), node.name(), reason);
      listener.accept(new Failover(served.name(), node.name(), reason));
    }
    served = node;
    reason = null;
  }

  /**
   * The current node reports the leader: requests to the leader itself save a hop.
   *
   * @param leader its name; ignored if it isn't one of the client's nodes
   */
  void leads(String leader, long now) {
    if (current() != served || served.name().equals(leader)) {
      return;
    }
    for (int i = 0; i < nodes.size(); i++) {
      Long failed = failedAt.get(nodes.get(i));
      if (nodes.get(i).name().equals(leader)
          && (failed == null || now - failed >= distrust(nodes.get(i)))) {
        current = i;
        served = nodes.get(i);
      }
    }
  }

  private long distrust(Node node) {
    return heardAt.containsKey(node) ? DISTRUST_NANOS : LONG_DISTRUST_NANOS;
  }

  /** A node was silent or couldn't serve: switch to the next, unless that has happened already. */
  void failed(Node node, String why, long now) {
    failedAt.put(node, now);
    trouble = "node " + node.name() + ": " + why;
    if (node != current()) {
      return;
    }
    if (node == served) {
      reason = why;
    }
    current = (current + 1) % nodes.size();
  }
}
