package synod.spring.autoconfigure;

import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.recipe.LeaderElection;
import synod.spring.SynodLeadership;

/**
 * Creates the client and the election, and imports the optional configurations. The beans'
 * dependencies determine the shutdown order: the election ends, then the client closes, then the
 * replica stops.
 */
@AutoConfiguration
@EnableConfigurationProperties(SynodProperties.class)
@Import({
  ReplicaConfiguration.class,
  IntegrationConfiguration.class,
  ShedLockConfiguration.class,
  HealthConfiguration.class,
  MetricsConfiguration.class
})
public class SynodAutoConfiguration {
  /** Connects to a cluster, unless the application or an embedded replica provides the client. */
  @Bean
  @ConditionalOnMissingBean
  SynodClient synodClient(SynodProperties properties, ObjectProvider<SslBundles> sslBundles) {
    SynodProperties.Client client = properties.client();
    if (client == null) {
      throw new IllegalStateException(
          "set synod.client.endpoints, or add synod-embedded to run a replica in the application");
    }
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
      settings.tls(sslBundles.getObject().getBundle(client.sslBundle()).createSslContext());
    }
    return SynodClient.connect(settings.build());
  }

  /**
   * Looks up the listeners only when the election starts, so that a listener may depend on this
   * bean.
   */
  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty("synod.election.name")
  SynodLeadership synodLeadership(
      SynodClient client,
      SynodProperties properties,
      ObjectProvider<LeaderElection.Listener> listeners) {
    return new SynodLeadership(
        client,
        properties.keyPrefix() + "elections/",
        Objects.requireNonNull(properties.election().name()),
        properties.election().ttl(),
        () -> listeners.orderedStream().iterator());
  }
}
