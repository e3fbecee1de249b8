package synod.cli.workload;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.HttpNode;
import synod.cli.io.JsonOutput;
import synod.cli.local.LocalNode;
import synod.concurrent.Poll;
import synod.paxos.Quorums;

/** A snapshot of the status of all nodes. Nodes that do not respond are omitted. */
public record NodeStatuses(Map<String, JsonNode> nodes) {
  /** Time limit for a cluster to become healthy after the last fault. */
  public static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(30);

  /** Requests the status of one node. */
  public static JsonNode status(HttpNode node, Http http) throws IOException {
    return JsonOutput.parse(http.get(node.url() + "/v1/status").requireOk().text());
  }

  /**
   * Polls the nodes until their status is healthy, and returns that status.
   *
   * @throws CommandFailedException after {@link #HEALTH_TIMEOUT}
   */
  public static NodeStatuses await(
      List<? extends HttpNode> nodes, Http http, Predicate<NodeStatuses> healthy) {
    NodeStatuses statuses =
        Poll.repeat(HEALTH_TIMEOUT, Poll.INTERVAL, () -> read(nodes, http), healthy);
    if (!healthy.test(statuses)) {
      throw new CommandFailedException(
          "the cluster didn't become healthy within %d s; down: %s, answering: %s"
              .formatted(
                  HEALTH_TIMEOUT.toSeconds(), statuses.down().keySet(), statuses.nodes().keySet()));
    }
    return statuses;
  }

  public static NodeStatuses read(List<? extends HttpNode> nodes, Http http) {
    Map<String, JsonNode> seen = new LinkedHashMap<>();
    for (HttpNode node : nodes) {
      try {
        seen.put(node.name(), status(node, http));
      } catch (IOException e) {
        // Treat the node as unresponsive.
      }
    }
    return new NodeStatuses(seen);
  }

  /** Returns the node that reports itself as leader with the highest ballot. */
  public Optional<String> leader() {
    return nodes.keySet().stream()
        .filter(name -> of(name).path("leading").asBoolean())
        .max(Comparator.comparing(this::of, LocalNode.BY_BALLOT));
  }

  /** The ballot of the leader that a node knows, in the notation of the logs. */
  public String ballot(String node) {
    JsonNode leader = of(node).path("leader");
    long epoch = leader.path("epoch").asLong();
    return (epoch > 0 ? epoch + ":" : "")
        + leader.path("round").asText()
        + "."
        + leader.path("proposer").asText();
  }

  /**
   * Maps each role that is not up, such as {@code n3 acceptor}, to the milliseconds until it
   * restarts.
   */
  public Map<String, Long> down() {
    return ofRoles("backInMillis", role -> !role.path("state").asText().equals("up"));
  }

  /** Returns a numeric field of each selected role, keyed by names such as {@code n3 acceptor}. */
  private Map<String, Long> ofRoles(String field, Predicate<JsonNode> selected) {
    Map<String, Long> values = new TreeMap<>();
    nodes.forEach(
        (name, status) -> {
          for (Map.Entry<String, JsonNode> role : status.path("roles").properties()) {
            if (selected.test(role.getValue())) {
              values.put(name + " " + role.getKey(), role.getValue().path(field).asLong());
            }
          }
        });
    return values;
  }

  /**
   * Returns whether the node responded and has the given role, regardless of whether the role is
   * up.
   */
  public boolean runs(String node, String role) {
    return nodes.containsKey(node) && of(node).path("roles").has(role);
  }

  /** The nodes whose acceptors are up. */
  public Set<String> upAcceptors() {
    return nodes.keySet().stream()
        .filter(name -> of(name).at("/roles/acceptor/state").asText().equals("up"))
        .collect(Collectors.toSet());
  }

  /** The acceptors and their quorums, according to the first node that responded. */
  public Quorums quorums() {
    JsonNode config =
        nodes.values().stream()
            .findFirst()
            .orElseThrow(() -> new CommandFailedException("no node answers"))
            .path("config");
    List<String> acceptors = JsonOutput.texts(config.path("acceptors"));
    JsonNode sizes = config.path("quorums");
    return new Quorums(acceptors, sizes.path("phase1").asInt(), sizes.path("phase2").asInt());
  }

  /**
   * Returns whether fault injection has stopped so many acceptors that at least one Paxos phase
   * lacks a quorum.
   */
  public boolean lacksQuorum(Quorums quorums) {
    long stopped =
        down().entrySet().stream()
            .filter(role -> role.getKey().endsWith(" acceptor") && role.getValue() > 0)
            .count();
    return quorums.size() - stopped < Math.max(quorums.phase1(), quorums.phase2());
  }

  /**
   * Returns the number of times that fault injection has stopped each role, keyed by names such as
   * {@code n3 acceptor}.
   */
  public Map<String, Long> stops() {
    return ofRoles("stops", role -> true);
  }

  /** Returns whether the expected number of nodes responded and all their roles are up. */
  public boolean isWhole(int expected) {
    return nodes.size() == expected && down().isEmpty();
  }

  /** Returns whether {@link #isWhole} is true and all replicas have applied the same slots. */
  public boolean atRest(int expected) {
    return isWhole(expected)
        && nodes.values().stream()
                .map(status -> status.path("slots").path("applied").asLong())
                .distinct()
                .count()
            == 1;
  }

  /** Describes each route between two nodes that does not use Akka. */
  public List<String> detours() {
    List<String> detours = new ArrayList<>();
    for (String from : nodes.keySet()) {
      for (String to : nodes.keySet()) {
        JsonNode route = of(from).at("/transport/routes").path(to);
        if (!from.equals(to) && !route.path("via").asText().equals("akka")) {
          detours.add(from + " to " + to + ": " + route.path("reason").asText("no route"));
        }
      }
    }
    return detours;
  }

  private JsonNode of(String node) {
    return requireNonNull(nodes.get(node), node + " did not answer");
  }
}
