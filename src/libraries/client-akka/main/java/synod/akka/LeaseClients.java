package synod.akka;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.logging.Log;

/** The clients shared by an actor system's leases: one client per Synod cluster. */
final class LeaseClients implements Extension {
  static final Id ID = new Id();

  private static final Log LOG = Log.of(LeaseClients.class);

  static final class Id extends AbstractExtensionId<LeaseClients> {
    @Override
    public LeaseClients createExtension(ExtendedActorSystem system) {
      return new LeaseClients(system);
    }
  }

  private record Store(
      List<String> nodes, String token, String ca, String certificate, String key) {}

  private final ExtendedActorSystem system;
  private final Map<Store, SynodClient> clients = new ConcurrentHashMap<>();

  private LeaseClients(ExtendedActorSystem system) {
    this.system = system;
  }

  /**
   * Returns the client for a lease, connecting on first use.
   *
   * @param config the lease's configuration
   * @param key the lease's key, which is read once to test the connection
   * @throws IllegalArgumentException if a setting is invalid; the message names the setting
   */
  SynodClient client(Config config, String key) {
    return clients.computeIfAbsent(
        new Store(
            config.getStringList("nodes"),
            config.getString("token"),
            config.getString("ca"),
            config.getString("client-certificate"),
            config.getString("client-key")),
        store -> connect(store, key));
  }

  private SynodClient connect(Store store, String key) {
    if (store.nodes().isEmpty()) {
      throw new IllegalArgumentException(
          "akka.coordination.lease.synod.nodes is empty: it needs the HTTP address of a node, as in"
              + " [\"10.0.0.1:2379\"]");
    }
    ClientSettings.Builder settings = ClientSettings.builder();
    store.nodes().forEach(settings::address);
    if (!store.token().isEmpty()) {
      settings.token(store.token());
    }
    addTls(settings, store);
    SynodClient client = SynodClient.connect(settings.build());
    system.registerOnTermination(client::closeAsync);
    // Send a test read, so that a misconfiguration is detected at startup rather than during a
    // network partition.
    client
        .get(key)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                LOG.warn("Akka cannot get leases from Synod now: {}", failure.getMessage());
              }
            });
    return client;
  }

  private static void addTls(ClientSettings.Builder settings, Store store) {
    boolean hasIdentity = !store.certificate().isEmpty() || !store.key().isEmpty();
    if (hasIdentity && List.of(store.ca(), store.certificate(), store.key()).contains("")) {
      throw new IllegalArgumentException(
          "akka.coordination.lease.synod needs all of ca, client-certificate and client-key for a client certificate");
    }
    try {
      if (hasIdentity) {
        settings.tls(Path.of(store.ca()), Path.of(store.certificate()), Path.of(store.key()));
      } else if (!store.ca().isEmpty()) {
        settings.tls(Path.of(store.ca()));
      }
    } catch (IllegalArgumentException e) {
      String names = hasIdentity ? "ca, client-certificate or client-key" : "ca";
      throw new IllegalArgumentException(
          "akka.coordination.lease.synod." + names + " cannot be used: " + e.getMessage(), e);
    }
  }
}
