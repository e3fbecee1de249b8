package synod.spring.autoconfigure;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.model.LossReason;
import synod.spring.SynodLeadership;
import synod.spring.SynodLockRegistry;

/** Provides Spring Integration's lock registry and leader events. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockRegistry.class)
class IntegrationConfiguration {
  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  SynodLockRegistry synodLockRegistry(SynodClient client, SynodProperties properties)
      throws InterruptedException {
    TtlCheck.run(client, properties, "synod.locks.ttl", properties.locks().ttl());
    return new SynodLockRegistry(client, properties.keyPrefix(), properties.locks().ttl());
  }

  @Bean
  @ConditionalOnProperty("synod.election.name")
  LeaderEvents synodLeaderEvents(SynodLeadership leadership, ApplicationEventPublisher publisher) {
    return new LeaderEvents(leadership, publisher);
  }

  /** Publishes leadership changes as events, and also serves as the context of those events. */
  record LeaderEvents(SynodLeadership leadership, ApplicationEventPublisher publisher)
      implements LeaderElection.Listener, Context {
    @Override
    public void elected(Ownership ownership) {
      publisher.publishEvent(new OnGrantedEvent(leadership, this, getRole()));
    }

    @Override
    public void revoked(LossReason reason) {
      publisher.publishEvent(new OnRevokedEvent(leadership, this, getRole()));
    }

    @Override
    public boolean isLeader() {
      return leadership.isLeader();
    }

    @Override
    public void yield() {
      leadership.resign();
    }

    @Override
    public String getRole() {
      return leadership.name();
    }
  }
}
