package synod.spring.autoconfigure;

import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.spring.diagnostics.StartupException;

/** Connects to an external cluster, and checks that a node accepts the client's settings. */
final class ClusterConnection {
  private ClusterConnection() {}

  /**
   * @param key a key that the client may read; it need not exist
   * @throws StartupException if a property is invalid, or no node answers a read of the key
   */
  static SynodClient open(
      SynodProperties.Client properties, ObjectProvider<SslBundles> bundles, String key) {
    SynodClient client = connect(properties, bundles);
    try {
      if (!properties.startupTimeout().isZero()) {
        // This read needs no quorum, because it checks only the settings.
        client.get(key, ReadOptions.STALE.withTimeout(properties.startupTimeout())).block();
      }
      return client;
    } catch (RefusedException e) {
      client.close();
      throw new StartupException(
          "The key %s cannot be read from the Synod cluster at %s: %s"
              .formatted(key, String.join(",", properties.endpoints()), e.getMessage()),
          """
          Check that the cluster is running and that synod.client.endpoints lists its client ports.
          If it uses TLS or authentication, check synod.client.ssl-bundle and the token or user.
          To start without this check, set synod.client.startup-timeout=0.""",
          e);
    }
  }

  private static SynodClient connect(
      SynodProperties.Client client, ObjectProvider<SslBundles> bundles) {
    try {
      ClientSettings.Builder settings =
          ClientSettings.builder().requestTimeout(client.requestTimeout());
      client.endpoints().forEach(settings::address);
      if (client.token() != null) {
        settings.token(client.token());
      }
      if (client.username() != null && client.password() != null) {
        settings.user(client.username(), client.password());
      }
      if (client.sslBundle() != null) {
        settings.tls(tls(bundles, client.sslBundle()));
      }
      return SynodClient.connect(settings.build());
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          "The settings of the Synod client are invalid: " + e.getMessage(),
          "Correct the synod.client properties.",
          e);
    }
  }

  private static SSLContext tls(ObjectProvider<SslBundles> bundles, String name) {
    try {
      return bundles.getObject().getBundle(name).createSslContext();
    } catch (RuntimeException e) {
      throw new StartupException(
          "The SSL bundle \"%s\" of the Synod client cannot be used: %s"
              .formatted(name, NestedExceptionUtils.getMostSpecificCause(e).getMessage()),
          "Correct synod.client.ssl-bundle, or the bundle's files under spring.ssl.bundle.",
          e);
    }
  }
}
