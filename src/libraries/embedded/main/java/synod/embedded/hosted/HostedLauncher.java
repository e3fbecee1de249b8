package synod.embedded.hosted;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import synod.embedded.ReplicaStartException;
import synod.embedded.internal.NodeHandle;
import synod.embedded.internal.NodeSpec;
import synod.embedded.internal.ReplicaLauncher;
import synod.logging.LogQueue;
import synod.node.Synod;
import synod.node.config.AkkaSettings;
import synod.node.config.ConfigurationException;
import synod.node.config.FreePorts;
import synod.node.config.StartException;
import synod.server.ClientEndpoint;
import synod.storage.file.StorageRefusedException;

/** Translates a {@link NodeSpec} into a node's configuration, and starts the node. */
public final class HostedLauncher implements ReplicaLauncher {
  private static final String ORIGIN = "SynodReplica.Builder";

  @Override
  public NodeHandle start(NodeSpec spec) {
    // The libraries load their resources through the context class loader, which new threads
    // inherit.
    Thread thread = Thread.currentThread();
    ClassLoader application = thread.getContextClassLoader();
    thread.setContextClassLoader(HostedLauncher.class.getClassLoader());
    LogQueue.SHARED.open();
    NodeHandle node = null;
    try {
      Config config = config(spec);
      node =
          new HostedNode(
              Synod.start(
                  spec.name(),
                  config,
                  () -> spec.servesClients() ? List.of(new ClientEndpoint()) : List.of()),
              this::closed);
      return node;
    } catch (ConfigurationException | ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (StartException | StorageRefusedException e) {
      throw new ReplicaStartException(String.valueOf(e.getMessage()), e);
    } finally {
      thread.setContextClassLoader(application);
      // The thread may belong to an application server, and outlive this class loader.
      FastThreadLocal.removeAll();
      if (node == null) {
        closed();
      }
    }
  }

  /** Blocks until the log is written, because the application may stop its logging next. */
  private void closed() {
    LogQueue.SHARED.close();
    LogQueue.SHARED.flush();
  }

  @Override
  public NodeSpec.Member localMember(String name) {
    List<Integer> ports = FreePorts.find(2);
    return new NodeSpec.Member(name, "127.0.0.1", ports.get(0), ports.get(1));
  }

  private Config config(NodeSpec spec) {
    Config config = ConfigFactory.empty();
    Path file = spec.file();
    if (file != null) {
      ConfigParseOptions required = ConfigParseOptions.defaults().setAllowMissing(false);
      config = ConfigFactory.parseFile(file.toFile(), required).resolve();
    }
    if (!spec.members().isEmpty()) {
      config = cluster(spec.members()).withFallback(config);
    }
    for (Map.Entry<String, Object> setting : spec.settings().entrySet()) {
      config = parse(Map.of(setting.getKey(), setting.getValue())).withFallback(config);
    }
    if (config.hasPath(AkkaSettings.TRANSPORT) && AkkaSettings.usesAkka(config)) {
      throw new IllegalArgumentException(
          "synod.transport must be direct, because an embedded replica does not contain Akka Cluster");
    }
    if (!config.hasPath("synod.data-directory")) {
      throw new IllegalArgumentException(
          "a replica needs a directory for its data: call dataDirectory, or set synod.data-directory");
    }
    if (!config.hasPath("synod.cluster.nodes")) {
      if (file != null) {
        // Otherwise, an incomplete file would silently give every instance a cluster of its own.
        throw new IllegalArgumentException(
            "no members are listed, and " + file + " does not define synod.cluster.nodes");
      }
      config = config.withFallback(cluster(List.of(localMember(spec.name()))));
    }
    return config;
  }

  private static Config cluster(List<NodeSpec.Member> members) {
    return parse(
        Map.of("synod.cluster.nodes", members.stream().map(HostedLauncher::node).toList()));
  }

  private static Map<String, Object> node(NodeSpec.Member member) {
    return Map.of(
        "name", member.name(),
        "host", member.host(),
        "peer-port", member.peerPort(),
        "client-port", member.clientPort());
  }

  private static Config parse(Map<String, Object> values) {
    return ConfigFactory.parseMap(values, ORIGIN);
  }
}
