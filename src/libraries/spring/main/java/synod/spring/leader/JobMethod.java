package synod.spring.leader;

import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;
import synod.client.Ownership;

/** Calls a leader-only method, with Spring's metrics and traces for a scheduled method. */
final class JobMethod implements Consumer<Ownership> {
  private final Object target;
  private final Method method;
  private final ScheduledTaskRegistrar registrar;

  /**
   * @param target the bean with its proxies, so that a transaction ends before a handover
   */
  JobMethod(Object target, Method method, ScheduledTaskRegistrar registrar) {
    this.target = target;
    this.method = method;
    this.registrar = registrar;
    ReflectionUtils.makeAccessible(method);
  }

  @Override
  public void accept(Ownership ownership) {
    Object[] arguments =
        Stream.of(method.getParameterTypes())
            .<Object>map(type -> type == long.class ? ownership.token() : ownership)
            .toArray();
    var context = new ScheduledTaskObservationContext(target, method);
    var convention = new DefaultScheduledTaskObservationConvention();
    ObservationRegistry registry =
        Objects.requireNonNullElse(registrar.getObservationRegistry(), ObservationRegistry.NOOP);
    ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
        .observation(null, convention, () -> context, registry)
        .observe(
            () -> {
              ReflectionUtils.invokeMethod(method, target, arguments);
              context.setComplete(true);
            });
  }
}
