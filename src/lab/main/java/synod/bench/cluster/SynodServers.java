package synod.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import synod.cli.io.Version;
import synod.cli.local.LocalNode;
import synod.membership.Member;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.paxos.Role;

/** A Synod cluster, observed over HTTP. {@link LocalSynodServers} also controls its processes. */
public abstract class SynodServers implements Servers {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final String NO_LEADER =
      "no node reports itself as leader; is the cluster running?";

  private final List<synod.membership.Member> nodes;

  SynodServers(List<synod.membership.Member> nodes) {
    this.nodes = nodes;
  }

  /**
   * Returns a handle to a cluster that is already running.
   *
   * @throws synod.node.config.ConfigurationException if the cluster file can't be used
   */
  public static SynodServers running(Path clusterFile) {
    List<synod.membership.Member> gateways =
        ConfigReader.nodes(new ConfigFiles(null, clusterFile, Map.of()).load()).stream()
            .filter(node -> node.roles().contains(Role.GATEWAY))
            .toList();
    return new SynodServers(gateways) {
      @Override
      public void start() {
        leader();
      }

      @Override
      public Optional<String> problem() {
        return Optional.empty();
      }

      @Override
      public void close() {}
    };
  }

  /** The process id of a node; empty if it isn't running or this program didn't start it. */
  OptionalLong pid(String name) {
    return OptionalLong.empty();
  }

  @Override
  public List<Member> members() {
    return nodes.stream().map(this::member).toList();
  }

  private Member member(synod.membership.Member node) {
    InetSocketAddress grpc = new InetSocketAddress(node.host(), node.etcdPort().number());
    InetSocketAddress http = new InetSocketAddress(node.host(), node.clientPort());
    return new Member(node.name(), http, grpc, pid(node.name()));
  }

  /**
   * Waits until a node reports itself as leader. During a leader change, there is briefly no
   * leader.
   */
  @Override
  public Member leader() {
    return Retry.until(ELECTION_TIMEOUT, NO_LEADER, this::findLeader);
  }

  private Member findLeader() {
    Member leader = null;
    JsonNode highest = null;
    for (Member member : members()) {
      try {
        JsonNode status = member.get("/v1/status");
        if (status.path("leading").asBoolean()
            && (highest == null || LocalNode.BY_BALLOT.compare(status, highest) > 0)) {
          leader = member;
          highest = status;
        }
      } catch (IOException e) {
        continue; // Treat an unreachable node as not being the leader.
      }
    }
    return leader;
  }

  @Override
  public String version() {
    return new Version().getVersion()[0];
  }

  @Override
  public Counters counters() {
    return Counters.read(members(), "synod_elections_total", Double::sum);
  }
}
