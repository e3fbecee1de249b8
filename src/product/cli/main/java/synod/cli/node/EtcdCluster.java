package synod.cli.node;

import static com.typesafe.config.ConfigUtil.quoteString;
import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.net.URI;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.membership.Address;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.storage.file.Identity;

/**
 * Translates etcd's flags about the cluster into a node's list of nodes. The list forms a new
 * cluster or finds the running one. As in etcd, it has no other effect: the members are in the data
 * directory.
 *
 * @param name the value of {@code --name}
 * @param members peer URLs by name, including this node
 * @param isRunning whether an empty node must join a running cluster
 * @param advertised the node's current peer URL, if it is given
 */
record EtcdCluster(
    EtcdData data,
    String name,
    Map<String, URI> members,
    boolean isRunning,
    Optional<URI> advertised,
    int clientPort) {
  /**
   * The name of every cluster. Nodes with different names exchange no reports, so a name that came
   * from {@code --initial-cluster-token} would hide a foreign data directory from its peers.
   */
  private static final String CLUSTER_NAME = "etcd-cluster";

  /** The node's name. Like etcd, a node keeps its data when {@code --name} changes. */
  String node() {
    return data.node().orElse(name);
  }

  /**
   * Returns the node's complete configuration.
   *
   * @param settings all settings except the cluster's
   */
  Config config(Map<String, String> settings) {
    Identity stored = data.identity().orElse(null);
    if (stored == null || !stored.membership().isFormed()) {
      return ofFlags(settings, node());
    }
    // The flags that describe the first start may have been removed since, or may be out of date.
    Members recorded = requireNonNull(stored.membership().members());
    Optional<Member> own =
        Stream.concat(recorded.nodes().stream(), recorded.former().stream())
            .filter(member -> member.name().equals(stored.node()))
            .findFirst();
    Address self =
        advertised
            .map(EtcdCluster::address)
            .or(() -> own.map(Member::address))
            .orElse(address(requireNonNull(members.get(name))));
    Map<String, Address> listed = listed(stored.node());
    listed.values().removeIf(self::equals);
    listed.put(stored.node(), self);
    return config(settings, stored.node(), listed);
  }

  /** Returns the configuration of a node that belongs to no cluster yet. */
  Config ofFlags(Map<String, String> settings, String node) {
    return config(settings, node, listed(node));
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

  private Config config(Map<String, String> others, String self, Map<String, Address> listed) {
    Map<String, String> settings = new HashMap<>(others);
    // As in etcd, restored members form a cluster even if they keep the flags with which they
    // joined.
    settings.put("synod.forms-cluster", Boolean.toString(!isRunning || data.awaitsFormation()));
    settings.put("synod.cluster.name", CLUSTER_NAME);
    settings.put(
        "synod.cluster.nodes",
        listed.entrySet().stream()
            .map(each -> node(each.getKey(), each.getValue(), each.getKey().equals(self)))
            .collect(Collectors.joining(",", "[", "]")));
    settings.put("synod.cluster.seed-nodes", list(listed.keySet()));
    return new ConfigFiles(null, null, settings).load();
  }

  private static String list(Collection<String> names) {
    return names.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(",", "[", "]"));
  }

  /** Renders a member's configuration entry. The client ports of other members are unknown. */
  private String node(String member, Address address, boolean isSelf) {
    return "{ name = %s, host = %s, peer-port = %s, client-port = %s }"
        .formatted(
            quoteString(member),
            quoteString(address.host()),
            address.port(),
            isSelf ? clientPort : 0);
  }
}
