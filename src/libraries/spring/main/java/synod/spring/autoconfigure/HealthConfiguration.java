package synod.spring.autoconfigure;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import synod.client.SynodClient;

/** Provides the health check, and Actuator's indicator if the application has Actuator. */
@Configuration(proxyBeanMethods = false)
class HealthConfiguration {
  private static final String INDICATOR = "synodHealthIndicator";

  @Bean
  StoreHealth synodStoreHealth(
      SynodClient client, SynodProperties properties, ObjectProvider<StoreHealth.Details> details) {
    return new StoreHealth(client, properties.healthKey(), details.stream().toList());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator("synod")
  static class Actuator {
    @Bean(INDICATOR)
    @ConditionalOnMissingBean(name = INDICATOR)
    HealthIndicator indicator(StoreHealth health) {
      return () -> {
        StoreHealth.Report report = health.check();
        return Health.status(report.status()).withDetails(report.details()).build();
      };
    }
  }
}
