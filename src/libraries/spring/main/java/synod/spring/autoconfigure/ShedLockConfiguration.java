package synod.spring.autoconfigure;

import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import synod.client.SynodClient;
import synod.spring.SynodLockProvider;

/** Provides ShedLock's lock provider. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockProvider.class)
class ShedLockConfiguration {
  @Bean
  @ConditionalOnMissingBean(LockProvider.class)
  SynodLockProvider synodLockProvider(SynodClient client, SynodProperties properties) {
    return new SynodLockProvider(client, properties.keyPrefix() + "shedlock/");
  }
}
