package synod.spring.autoconfigure;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.metrics.SynodClientMetrics;
import synod.spring.SynodLeadership;

/** Provides the meters of the client and the election. Actuator binds them to its registries. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterBinder.class)
class MetricsConfiguration {
  /** A mock of the client has no meters. */
  @Bean
  @ConditionalOnMissingBean(SynodClientMetrics.class)
  MeterBinder synodClientMetrics(SynodClient client) {
    return InternalClient.isMock(client) ? registry -> {} : new SynodClientMetrics(client);
  }

  @Bean
  @ConditionalOnProperty("synod.election.name")
  MeterBinder synodElectionMetrics(SynodLeadership leadership) {
    return registry ->
        Gauge.builder("synod.election.leader", () -> leadership.isLeader() ? 1 : 0)
            .description("1 while this instance leads the election, otherwise 0")
            .tag("name", leadership.name())
            .register(registry);
  }
}
