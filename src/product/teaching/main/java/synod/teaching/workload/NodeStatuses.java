package synod.teaching.workload;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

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
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import synod.admin.status.StatusJson;
import synod.admin.status.StatusJson.QuorumsJson;
import synod.admin.status.StatusJson.RoleJson;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.node.health.AkkaStatus;
import synod.node.state.RoleState;
import synod.paxos.Quorums;
import synod.platform.concurrent.Poll;

/** A snapshot of the status of all nodes. Nodes that do not respond are omitted. */
public record NodeStatuses(Map<String, StatusJson> nodes) {
  /** Time limit for a cluster to become healthy after the last fault. */
  public static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(30);

  /** Requests the status of one node. */
  public static StatusJson status(HttpNode node, Http http) throws IOException {
    return http.get(node.url() + "/v1/status").requireOk().read(StatusJson.class);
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
    Map<String, StatusJson> seen = new LinkedHashMap<>();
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
        .filter(name -> of(name).leading())
        .max(Comparator.comparing(this::of, LocalNode.BY_BALLOT));
  }

  /** The ballot of the leader that a node knows, in the notation of the logs. */
  public String ballot(String node) {
    return of(node).leaderBallot().toString();
  }

  /**
   * Maps each role that is not up, such as {@code n3 acceptor}, to the milliseconds until it
   * restarts.
   */
  public Map<String, Long> down() {
    return ofRoles(
        role -> requireNonNullElse(role.backInMillis(), 0L), role -> !role.is(RoleState.UP));
  }

  /** Returns a numeric field of each selected role, keyed by names such as {@code n3 acceptor}. */
  private Map<String, Long> ofRoles(ToLongFunction<RoleJson> field, Predicate<RoleJson> selected) {
    Map<String, Long> values = new TreeMap<>();
    nodes.forEach(
        (name, status) -> {
          for (Map.Entry<String, RoleJson> role : status.roles().entrySet()) {
            if (selected.test(role.getValue())) {
              values.put(name + " " + role.getKey(), field.applyAsLong(role.getValue()));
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
    return nodes.containsKey(node) && of(node).roles().containsKey(role);
  }

  /** The nodes whose acceptors are up. */
  public Set<String> upAcceptors() {
    return nodes.keySet().stream()
        .filter(name -> of(name).isUp("acceptor"))
        .collect(Collectors.toSet());
  }

  /** The acceptors and their quorums, according to the first node that responded. */
  public Quorums quorums() {
    StatusJson.Config config =
        nodes.values().stream()
            .findFirst()
            .orElseThrow(() -> new CommandFailedException("no node answers"))
            .config();
    QuorumsJson sizes = config.quorums();
    return new Quorums(List.copyOf(config.acceptors()), sizes.phase1(), sizes.phase2());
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
    return quorums.size() - stopped < quorums.bothPhases();
  }

  /**
   * Returns the number of times that fault injection has stopped each role, keyed by names such as
   * {@code n3 acceptor}.
   */
  public Map<String, Long> stops() {
    return ofRoles(RoleJson::stops, role -> true);
  }

  /** Returns whether the expected number of nodes responded and all their roles are up. */
  public boolean isWhole(int expected) {
    return nodes.size() == expected && down().isEmpty();
  }

  /** Returns whether {@link #isWhole} is true and all replicas have applied the same slots. */
  public boolean atRest(int expected) {
    return isWhole(expected)
        && nodes.values().stream().map(status -> status.slots().applied()).distinct().count() == 1;
  }

  /** Describes each route between two nodes that does not use Akka. */
  public List<String> detours() {
    List<String> detours = new ArrayList<>();
    for (String from : nodes.keySet()) {
      for (String to : nodes.keySet()) {
        AkkaStatus.Route route =
            of(from).transport().routes().getOrDefault(to, AkkaStatus.Route.channel("no route"));
        if (!from.equals(to) && !route.usesAkka()) {
          detours.add(from + " to " + to + ": " + route.reason());
        }
      }
    }
    return detours;
  }

  private StatusJson of(String node) {
    return requireNonNull(nodes.get(node), node + " did not answer");
  }
}
