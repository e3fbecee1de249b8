package synod.akka;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import com.typesafe.config.Config;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;

/** The clients shared by an actor system's leases: one client per Synod cluster. */
final class LeaseClients implements Extension {
  static final Id ID = new Id();

  private static final Logger LOG = LoggerFactory.getLogger(LeaseClients.class);

  static final class Id extends AbstractExtensionId<LeaseClients> {
    @Override
    public LeaseClients createExtension(ExtendedActorSystem system) {
      return new LeaseClients(system);
    }
  }

  private record Store(List<String> nodes, String token, String ca) {}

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
        new Store(config.getStringList("nodes"), config.getString("token"), config.getString("ca")),
        store -> connect(store, key));
  }

  private SynodClient connect(Store store, String key) {
    if (store.nodes().isEmpty()) {
      throw new IllegalArgumentException(
          "akka.coordination.lease.synod.nodes is empty: it needs the HTTP address of a node, as in"
              + " [\"10.0.0.1:8080\"]");
    }
    ClientSettings.Builder settings = ClientSettings.builder();
    store.nodes().forEach(settings::address);
    if (!store.token().isEmpty()) {
      settings.token(store.token());
    }
    if (!store.ca().isEmpty()) {
      settings.tls(trusting(Path.of(store.ca())));
    }
    SynodClient client = SynodClient.connect(settings.build());
    system.registerOnTermination(client::closeAsync);
    // Send a test read, so that a misconfiguration is detected at startup rather than during a
    // network partition.
    client
        .get(key)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                LOG.warn("Akka can't get leases from Synod now: {}", failure.getMessage());
              }
            });
    return client;
  }

  private static SSLContext trusting(Path ca) {
    try (InputStream file = Files.newInputStream(ca)) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate authority :
          CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        trusted.setCertificateEntry("ca" + trusted.size(), authority);
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "akka.coordination.lease.synod.ca, " + ca + ", can't be used: " + e, e);
    }
  }
}
