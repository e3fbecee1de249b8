package synod.cli;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import synod.cli.io.UsageException;
import synod.cli.remote.ClientStore;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.HttpAccess;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.Store;
import synod.client.SynodClient;
import synod.client.config.ClientSettings.Failover;

/** The console's access to the cluster while it runs. */
final class ConsoleAccess implements ClusterAccess, AutoCloseable {
  private final HttpAccess http;
  private final HttpNodes nodes;
  private final KnownKeys store;

  /** Empty if only the nodes' HTTP addresses are known. */
  private final Optional<ClientStore> client;

  /**
   * @param failovers called from another thread when the client fails over to another node
   * @throws UsageException if the connection options are invalid
   */
  ConsoleAccess(HttpAccess http, Consumer<Failover> failovers) {
    this.http = http;
    nodes = http.nodes();
    client =
        http.isHttpOnly()
            ? Optional.empty()
            : Optional.of(new ClientStore(http.settings().failoverListener(failovers).build()));
    store = new KnownKeys(client.isPresent() ? client.get() : http.store());
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public HttpNodes nodes() {
    return nodes;
  }

  @Override
  public boolean isWholeCluster() {
    return http.isWholeCluster();
  }

  @Override
  public SynodClient connect(Duration timeout) {
    return http.connect(timeout);
  }

  Optional<ClientStore> client() {
    return client;
  }

  List<String> knownKeys() {
    return store.keys();
  }

  @Override
  public void close() {
    client.ifPresent(ClientStore::close);
  }
}
