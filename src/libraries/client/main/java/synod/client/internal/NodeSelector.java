package synod.client.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.config.ClientSettings.Node;
import synod.logging.Log;

/**
 * Selects the node to use: the leader while it responds, otherwise any responsive node. Reports
 * each failover once, when the new node has responded. Confined to the client's thread.
 */
final class NodeSelector {
  /** The only reason for leaving a node that has not failed. */
  private static final String NOT_LISTED = "the cluster no longer lists it";

  /** How long a failed node is avoided, even if other nodes report it as the leader. */
  private static final long DISTRUST_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * How long a failed node is avoided if it has never responded, since it may be unreachable from
   * this client.
   */
  private static final long LONG_DISTRUST_NANOS = Duration.ofMinutes(1).toNanos();

  /** The configured nodes and the discovered nodes. */
  private final NodeRotation<Node> rotation;

  private final List<Node> given;
  private final Log log;
  private final Consumer<Failover> listener;
  private final Map<Node, Long> heardAt = new HashMap<>();
  private final Map<Node, Long> failedAt = new HashMap<>();
  private final Set<Node> foreign = new HashSet<>();

  /** The node that replaces all others for the time being; null if there is none. */
  private @Nullable Node only;

  /** The most recent node to serve a request; null until a node has done so. */
  private @Nullable Node served;

  /** The reason to report when another node replaces the {@link #served} node. */
  private String reason = NOT_LISTED;

  NodeSelector(ClientSettings settings, int first, Consumer<Failover> listener, Log log) {
    this.given = settings.nodes();
    this.rotation = new NodeRotation<>(given, first);
    this.listener = listener;
    this.log = log;
  }

  Node current() {
    return only != null ? only : rotation.current();
  }

  int size() {
    return only != null ? 1 : rotation.nodes().size();
  }

  /** Uses only the given node, or returns to the usual choice if it is null. */
  void useOnly(@Nullable Node node) {
    only = node;
    rotation.forgetTroubles();
  }

  /**
   * Updates the cluster's members. Configured nodes are kept, because a node may be reachable only
   * at its configured address. Duplicate addresses are dropped.
   */
  void learn(List<Node> members) {
    List<Node> all = new ArrayList<>(members);
    given.stream().filter(node -> members.stream().noneMatch(node::hasAddressOf)).forEach(all::add);
    if (members.isEmpty() || all.equals(rotation.nodes())) {
      return;
    }
    Node before = rotation.current();
    log.debug("The cluster's nodes are {}", all);
    int same = 0;
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).hasAddressOf(before)) {
        same = i;
      }
    }
    rotation.use(all, same);
    Node after = rotation.current();
    served = served == before && after.hasAddressOf(before) ? after : served;
  }

  /**
   * Describes each distinct failure with the addresses of its nodes, because a node that is off
   * must not hide what the others say.
   */
  String trouble() {
    Map<String, String> troubles = new TreeMap<>();
    rotation.troubles().forEach((node, trouble) -> troubles.put(describe(node), trouble.why()));
    if (troubles.isEmpty()) {
      return "no node has answered yet; the client is trying " + describe(current());
    }
    Map<String, String> byReason = new LinkedHashMap<>();
    troubles.forEach(
        (node, why) -> byReason.merge(why, node, (first, next) -> first + ", node " + next));
    return byReason.entrySet().stream()
        .map(entry -> "node " + entry.getValue() + ": " + entry.getKey())
        .collect(Collectors.joining("; "));
  }

  /** See {@link ConnectionException.Source}. */
  @Nullable ConnectionException connectionFailures() {
    return ConnectionException.of(rotation.troubles().values());
  }

  private static String describe(Node node) {
    String address = authority(node);
    return node.name().equals(address) ? address : node.name() + " at " + address;
  }

  /** Returns {@code HOST:PORT}, with an IPv6 address in brackets. */
  static String authority(Node node) {
    return (node.host().contains(":") ? "[" + node.host() + "]" : node.host()) + ":" + node.port();
  }

  /** Records any response from a node, including a refusal. */
  void heard(Node node, long now) {
    heardAt.put(node, now);
  }

  /**
   * Records that a node is not a Synod server. Returns whether that is true of all nodes, and has
   * always been.
   */
  boolean areAllForeign(Node node) {
    foreign.add(node);
    return heardAt.isEmpty() && foreign.containsAll(rotation.nodes());
  }

  /** Whether the application gave a node's address, or the cluster has replied from it. */
  boolean isKnown(Node node) {
    return node == only || heardAt.containsKey(node) || given.stream().anyMatch(node::hasAddressOf);
  }

  /** Whether a node has answered since this time. */
  boolean isHeardSince(Node node, long time) {
    Long last = heardAt.get(node);
    return last != null && last - time > 0;
  }

  /** Records that a node served a request, and reports a failover if the node has changed. */
  void answered(Node node) {
    rotation.forgetTroubles();
    if (node == served || node != rotation.current()) {
      return;
    }
    if (served != null) {
      log.info("Failed over from node {} to {}: {}", served.name(), node.name(), reason);
      listener.accept(new Failover(served.name(), node.name(), reason));
    }
    served = node;
    reason = NOT_LISTED;
  }

  /**
   * Switches to the leader that the current node reports, which saves a network hop.
   *
   * @param leader the leader's name; ignored if the client does not know that node
   */
  void leads(String leader, long now) {
    if (current() != served || served.name().equals(leader)) {
      return;
    }
    List<Node> nodes = rotation.nodes();
    for (int i = 0; i < nodes.size(); i++) {
      Long failed = failedAt.get(nodes.get(i));
      if (nodes.get(i).name().equals(leader)
          && (failed == null || now - failed >= distrust(nodes.get(i)))) {
        rotation.use(nodes, i);
        served = nodes.get(i);
      }
    }
  }

  private long distrust(Node node) {
    return heardAt.containsKey(node) ? DISTRUST_NANOS : LONG_DISTRUST_NANOS;
  }

  /**
   * Records that a node was unresponsive or unavailable. If it is the current node, switches to
   * another node.
   */
  void failed(Node node, NodeRotation.Trouble trouble, long now) {
    failedAt.put(node, now);
    if (node == served && node == rotation.current()) {
      reason = trouble.why();
    }
    rotation.failed(node, trouble);
  }
}
