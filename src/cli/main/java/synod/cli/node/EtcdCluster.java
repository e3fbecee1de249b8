package synod.cli.node;

import static com.typesafe.config.ConfigUtil.quoteString;
import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.net.URI;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import synod.cli.io.CommandFailedException;
import synod.membership.Address;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.node.config.ConfigFiles;
import synod.storage.file.Identity;

/**
 * Translates etcd's flags about the cluster into a node's list of nodes. The list forms a new
 * cluster or finds the running one. As in etcd, it has no other effect: the members are in the data
 * directory.
 *
 * @param name the value of {@code --name}
 * @param members peer URLs by name, including this node
 * @param witnesses the names of the members that are witnesses
 * @param isRunning whether the node must join a running cluster
 * @param advertised the node's current peer URL, if it is given
 */
record EtcdCluster(
    EtcdData data,
    String name,
    String clusterName,
    Map<String, URI> members,
    Set<String> witnesses,
    boolean isRunning,
    Optional<URI> advertised,
    int clientPort) {

  /** The node's name. Like etcd, a node keeps its data when {@code --name} changes. */
  String node() {
    return data.identity().map(Identity::node).orElse(name);
  }

  /**
   * Returns the node's complete configuration.
   *
   * @param settings all settings except the cluster's
   */
  Config config(Map<String, String> settings) {
    Identity stored = data.identity().orElse(null);
    if (stored == null || !stored.membership().isFormed()) {
      return config(settings, clusterName, node(), listed(node()));
    }
    // The flags that describe the first start may have been removed since, or may be out of date.
    String node = stored.node();
    Map<String, Address> listed = listed(node);
    Address self =
        advertised
            .map(EtcdCluster::address)
            .or(() -> requireNonNull(stored.membership().members()).node(node).map(Member::address))
            .orElse(requireNonNull(listed.get(node)));
    listed.values().removeIf(self::equals);
    listed.put(node, self);
    return config(settings, stored.cluster(), node, listed);
  }

  /** Returns the configuration of a new cluster of the members that the flags name. */
  Config ofNewCluster(Map<String, String> settings) {
    return config(settings, clusterName, name, listed(name));
  }

  private Map<String, Address> listed(String node) {
    Map<String, Address> listed = new LinkedHashMap<>();
    members.forEach((member, url) -> listed.put(member.equals(name) ? node : member, address(url)));
    return listed;
  }

  private static Address address(URI url) {
    return new Address(Hosts.bare(url.getHost()), url.getPort());
  }

  /**
   * Refuses to form a cluster from restored data when the flags list no members. Each restored
   * member would otherwise form its own cluster, and their data would diverge.
   */
  void refuseImplicitRestore() {
    if (data.isRestoredBySynod()) {
      throw new CommandFailedException(
          "--data-dir %s was restored, so --initial-cluster must list all members of the new cluster; for this member alone, add --initial-cluster %s=%s"
              .formatted(data.directory(), name, members.get(name)));
    }
  }

  private Config config(
      Map<String, String> others, String cluster, String self, Map<String, Address> listed) {
    // As the first seed node, a joining node would form an Akka cluster whenever its peers were
    // slow.
    List<String> seeds =
        listed.keySet().stream()
            .filter(seed -> !isRunning || listed.size() == 1 || !seed.equals(self))
            .toList();
    Map<String, String> settings = new HashMap<>(others);
    settings.put("synod.forms-cluster", Boolean.toString(!isRunning));
    settings.put("synod.cluster.name", quoteString(cluster));
    settings.put(
        "synod.cluster.nodes",
        listed.entrySet().stream()
            .map(each -> node(each.getKey(), each.getValue(), each.getKey().equals(self)))
            .collect(Collectors.joining(",", "[", "]")));
    settings.put("synod.cluster.acceptors", list(listed.keySet()));
    settings.put("synod.cluster.seed-nodes", list(seeds));
    return new ConfigFiles(null, null, settings).load();
  }

  private static String list(Collection<String> names) {
    return names.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(",", "[", "]"));
  }

  /**
   * Renders a member's configuration entry. The local node uses one port for all clients. The
   * client ports of other members are unknown.
   */
  private String node(String member, Address address, boolean isSelf) {
    return "{ name = %s, host = %s, peer-port = %s, client-port = %s, roles = [acceptor%s] }"
        .formatted(
            quoteString(member),
            quoteString(address.host()),
            address.port(),
            isSelf ? clientPort + ", etcd-port = " + clientPort : 0,
            witnesses.contains(isSelf ? name : member) ? "" : ", proposer, learner, gateway");
  }
}
