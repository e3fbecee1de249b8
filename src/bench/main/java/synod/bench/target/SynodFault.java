package synod.bench.target;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.bench.load.Driver;
import synod.cli.io.CommandFailedException;
import synod.node.config.NodeConfig;

/** Base class of faults that affect one Synod node, by default the leader. */
public abstract class SynodFault implements ServerFault {
  private final String how;
  private final Function<NodeConfig.Node, Driver> connecting;
  private final Map<String, Driver> drivers = new LinkedHashMap<>();
  protected final SynodServers servers;
  protected NodeConfig.Node victim;

  /**
   * @param connecting creates a client that uses only one node
   */
  SynodFault(String how, SynodServers servers, Function<NodeConfig.Node, Driver> connecting) {
    this.how = how;
    this.servers = servers;
    this.connecting = connecting;
  }

  /** Kills the leader's process (SIGKILL). */
  public static ServerFault kill(
      SynodServers servers, Function<NodeConfig.Node, Driver> connecting) {
    return new SynodFault("kill", servers, connecting) {
      @Override
      public void strike() {
        servers.kill(victim);
      }
    };
  }

  /** Stops the leader's proposer by chaos; the rest of its node keeps running. */
  public static ServerFault chaos(
      SynodServers servers, Function<NodeConfig.Node, Driver> connecting) {
    return new SynodFault("chaos", servers, connecting) {
      private final Web web = new Web();

      @Override
      public void strike() {
        try {
          web.post(
              SynodServers.url(victim) + "/v1/chaos/kill",
              JsonNodeFactory.instance.objectNode().put("role", "proposer").put("downtime", "4s"));
        } catch (IOException e) {
          throw new CommandFailedException("chaos did not strike: " + e.getMessage(), e);
        }
      }
    };
  }

  /** Isolates the leader's machine from all others. */
  public static ServerFault cut(
      SynodServers servers, Function<NodeConfig.Node, Driver> connecting) {
    return new SynodFault("cut", servers, connecting) {
      @Override
      public void strike() {
        servers.unplug(victim);
      }

      @Override
      public void repair(Consumer<String> progress) {
        servers.replug(victim);
        super.repair(progress);
      }
    };
  }

  @Override
  public String target() {
    return TargetName.SYNOD;
  }

  @Override
  public String how() {
    return how;
  }

  @Override
  public String version() {
    return servers.version();
  }

  @Override
  public void prepare(Consumer<String> progress) {
    servers.start(progress);
    servers.nodes().forEach(node -> drivers.put(node.name(), connecting.apply(node)));
  }

  protected NodeConfig.Node pick() {
    return servers.awaitLeader();
  }

  @Override
  public List<Driver> aim() {
    victim = pick();
    return drivers.entrySet().stream()
        .filter(node -> !node.getKey().equals(victim.name()))
        .map(Map.Entry::getValue)
        .toList();
  }

  @Override
  public void repair(Consumer<String> progress) {
    servers.start(progress);
    servers.awaitRolesUp();
  }

  @Override
  public void close() {
    drivers.values().forEach(Driver::close);
    servers.close();
  }
}
