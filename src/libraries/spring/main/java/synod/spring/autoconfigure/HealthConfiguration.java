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

/**
 * Provides the Actuator health indicator. Boot 3 and Boot 4 define its API in different packages.
 */
@Configuration(proxyBeanMethods = false)
class HealthConfiguration {
  private static final String INDICATOR = "synodHealthIndicator";

  @Bean
  StoreHealth synodStoreHealth(
      SynodClient client, SynodProperties properties, ObjectProvider<StoreHealth.Details> details) {
    return new StoreHealth(client, properties.healthKey(), details.stream().toList());
  }

  /** The indicator for Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator
          .class)
  @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(
      "synod")
  static class Boot3 {
    @Bean(INDICATOR)
    @ConditionalOnMissingBean(name = INDICATOR)
    org.springframework.boot.actuate.health.HealthIndicator indicator(StoreHealth health) {
      return () -> {
        StoreHealth.Report report = health.check();
        return org.springframework.boot.actuate.health.Health.status(report.status())
            .withDetails(report.details())
            .build();
      };
    }
  }

  /** The indicator for Boot 4. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator("synod")
  static class Boot4 {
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
