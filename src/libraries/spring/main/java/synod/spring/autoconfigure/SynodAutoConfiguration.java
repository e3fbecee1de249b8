package synod.spring.autoconfigure;

import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import synod.client.LeaderElection;
import synod.client.SynodClient;
import synod.spring.SynodLeadership;
import synod.spring.diagnostics.StartupException;
import synod.spring.leader.Candidate;
import synod.spring.leader.JobStore;
import synod.spring.leader.LeaderOnlySupport;

/**
 * Creates the client and the election, and imports the optional configurations. The beans'
 * dependencies determine the shutdown order: the election and the executors end, then the client
 * closes, then the replica stops.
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
  /**
   * The name of the starter's client. An application's bean with this name replaces it. A bean with
   * another name takes precedence over it, and can therefore decorate it.
   */
  static final String CLIENT = "synodClient";

  /** Connects to a cluster, unless the application or an embedded replica provides the client. */
  @Bean(CLIENT)
  @Fallback
  @Lazy(false)
  @ConditionalOnMissingBean(name = CLIENT)
  SynodClient synodClient(SynodProperties properties, ObjectProvider<SslBundles> sslBundles) {
    SynodProperties.Client client = properties.client();
    if (client == null) {
      throw new StartupException(
          "synod.client.endpoints is not set, and synod-embedded is not on the class path.",
          "Set synod.client.endpoints=HOST:PORT, or add synod-embedded to run a replica in the application.");
    }
    return ClusterConnection.open(client, sslBundles, properties.healthKey());
  }

  @Bean
  ClosingOrder synodClosingOrder(ConfigurableListableBeanFactory beans) {
    return new ClosingOrder(beans);
  }

  @Bean
  static LeaderOnlySupport synodLeaderOnlySupport() {
    return new LeaderOnlySupport();
  }

  @Bean
  JobStore synodJobStore(SynodClient client, SynodProperties properties) {
    return new JobStore(client, properties.keyPrefix() + "jobs/");
  }

  /**
   * Looks up the listeners only when the election starts, so that a listener may depend on this
   * bean.
   */
  @Bean
  @ConditionalOnMissingBean(SynodLeadership.class)
  @ConditionalOnProperty("synod.election.name")
  Candidate synodLeadership(
      SynodClient client,
      SynodProperties properties,
      ObjectProvider<LeaderElection.Listener> listeners)
      throws InterruptedException {
    TtlCheck.run(client, properties, "synod.election.ttl", properties.election().ttl());
    return new Candidate(
        client,
        properties.keyPrefix(),
        Objects.requireNonNull(properties.election().name()),
        properties.election().ttl(),
        () -> listeners.orderedStream().iterator());
  }
}
