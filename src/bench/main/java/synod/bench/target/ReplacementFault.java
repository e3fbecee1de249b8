package synod.bench.target;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.bench.load.Driver;
import synod.cli.io.CommandFailedException;
import synod.node.config.NodeConfig;

/**
 * Replaces a voting member with the cluster's one non-voting node. All nodes keep running, so only
 * the membership change itself is measured.
 */
public final class ReplacementFault extends SynodFault {
  public static final String OF_LEADER = "replace";
  public static final String OF_FOLLOWER = "replace-follower";

  /** Time limit for a new cluster to accept membership changes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final long PAUSE_MILLIS = 100;
  private static final List<String> ALL = List.of("acceptor", "proposer", "learner", "gateway");
  private static final List<String> WITHOUT_VOTE = List.of("learner", "gateway");

  private final Web web = new Web();

  /**
   * @param servers the voting nodes plus one spare node
   * @param how {@link #OF_LEADER} or {@link #OF_FOLLOWER}
   */
  public ReplacementFault(
      String how, SynodServers servers, Function<NodeConfig.Node, Driver> connecting) {
    super(how, servers, connecting);
  }

  @Override
  public void prepare(Consumer<String> progress) {
    super.prepare(progress);
    victim = servers.nodes().get(servers.nodes().size() - 1);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        strike();
        return;
      } catch (CommandFailedException e) {
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
      try {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandFailedException("interrupted", e);
      }
    }
  }

  @Override
  protected NodeConfig.Node pick() {
    NodeConfig.Node leader = super.pick();
    if (how().equals(OF_LEADER)) {
      return leader;
    }
    for (JsonNode member : members(leader).path("members")) {
      if (votes(member) && !isOf(member, leader)) {
        return servers.nodes().stream().filter(node -> isOf(member, node)).findAny().orElseThrow();
      }
    }
    throw new CommandFailedException("no other node than the leader votes");
  }

  /** Makes the victim a non-voter and promotes the spare node. */
  @Override
  public void strike() {
    NodeConfig.Node asked =
        servers.nodes().stream().filter(node -> !node.equals(victim)).findFirst().orElseThrow();
    JsonNode present = members(asked);
    ArrayNode members = (ArrayNode) present.path("members");
    for (JsonNode member : members) {
      boolean leaves = isOf(member, victim);
      if (leaves || !votes(member)) {
        ArrayNode roles = ((ObjectNode) member).putNull("disk").putArray("roles");
        (leaves ? WITHOUT_VOTE : ALL).forEach(roles::add);
      }
    }
    JsonNode body = JsonNodeFactory.instance.objectNode().set("members", members);
    try {
      web.put(url(asked), present.path("epoch").asLong(), body);
    } catch (IOException e) {
      throw new CommandFailedException("the members didn't change: " + e.getMessage(), e);
    }
  }

  private JsonNode members(NodeConfig.Node asked) {
    try {
      return web.json(url(asked));
    } catch (IOException e) {
      throw new CommandFailedException("the members aren't known: " + e.getMessage(), e);
    }
  }

  private static String url(NodeConfig.Node asked) {
    return SynodServers.url(asked) + "/v1/members";
  }

  private static boolean isOf(JsonNode member, NodeConfig.Node node) {
    return member.path("name").asText().equals(node.name());
  }

  private static boolean votes(JsonNode member) {
    return member.path("roles").toString().contains("acceptor");
  }
}
