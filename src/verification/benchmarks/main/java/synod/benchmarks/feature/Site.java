package synod.benchmarks.feature;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.http.Http;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.embedded.SynodReplica;

/** One node of a store, and the clients that use only this node. Not thread-safe. */
public final class Site implements AutoCloseable {
  private static final Http HTTP = new Http(Duration.ofMinutes(1));

  /** The name of the target. */
  final String name;

  /** Prepares and checks the keys. */
  final EtcdApi setup;

  private final Function<Via, Api> connecting;
  private final Map<Via, Api> clients = new EnumMap<>(Via.class);

  private Site(String name, Member node, Function<Via, Api> connecting) {
    this.name = name;
    this.setup = grpc(node);
    this.connecting = connecting;
  }

  /**
   * Returns a node of Synod that has a process of its own.
   *
   * @param directory receives the temporary files of commands
   */
  public static Site synod(String name, Member node, Path directory) {
    return new Site(
        name,
        node,
        via ->
            switch (via) {
              case GRPC -> grpc(node);
              case JSON -> json(node);
              case V1 -> new HttpApi(HTTP, node.url());
              case JAVA -> java(node);
              case COMMANDS -> new CommandApi.Synod(node.url(), directory);
              case EMBEDDED -> throw new IllegalArgumentException(name + " is not embedded");
            });
  }

  /** Returns a node of Synod that runs in this JVM, and is measured only as {@code embedded}. */
  public static Site embedded(String name, Member node, SynodReplica replica) {
    return new Site(name, node, _ -> new JavaApi(replica.client()));
  }

  /** Like {@link #synod}, but with etcd's own clients. */
  public static Site etcd(String name, Member node, Path directory, Path etcdctl) {
    return new Site(
        name,
        node,
        via ->
            switch (via) {
              case GRPC -> grpc(node);
              case JSON, V1 -> json(node);
              case JAVA, EMBEDDED -> JetcdApi.connect(node.url());
              case COMMANDS -> new CommandApi.Etcdctl(etcdctl, node.url(), directory);
            });
  }

  private static EtcdApi grpc(Member node) {
    return new EtcdApi(new GrpcWire(EtcdDriver.connect(node)));
  }

  private static Api json(Member node) {
    return new EtcdApi(new JsonWire(HTTP, node.url()));
  }

  private static Api java(Member node) {
    ClientSettings.Builder settings = ClientSettings.builder();
    settings.node(node.name(), node.address().getHostString(), node.address().getPort());
    return new JavaApi(SynodClient.connect(settings.build()));
  }

  /** Returns the client of an interface, and connects it if necessary. */
  Api client(Via via) {
    return clients.computeIfAbsent(via, connecting);
  }

  /** Closes the clients, not the node. */
  @Override
  public void close() {
    clients.values().forEach(Api::close);
    setup.close();
  }
}
