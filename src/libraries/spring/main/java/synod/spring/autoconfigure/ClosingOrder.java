package synod.spring.autoconfigure;

import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import synod.client.SynodClient;

/**
 * Makes Spring close the clients after the executors. An executor may await its tasks when it is
 * destroyed, and those tasks need their locks until then. The dependencies are added only at the
 * shutdown, so that they cannot form a cycle while the beans are created.
 */
final class ClosingOrder implements ApplicationListener<ContextClosedEvent> {
  private final ConfigurableListableBeanFactory beans;

  ClosingOrder(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    for (String client : beans.getBeanNamesForType(SynodClient.class, false, false)) {
      for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
        beans.registerDependentBean(client, executor);
      }
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
