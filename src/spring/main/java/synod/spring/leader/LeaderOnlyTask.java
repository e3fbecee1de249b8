package synod.spring.leader;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import synod.client.Ownership;
import synod.spring.SynodLeadership;

/** One schedule of a leader-only method. Thread-safe. */
final class LeaderOnlyTask implements Runnable {
  private final Object target;
  private final Method method;
  private final SingletonSupplier<SynodLeadership> leadership;
  private final ScheduledTaskRegistrar registrar;

  /** With virtual threads, Spring starts a run even if the previous run has not returned. */
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /**
   * @param target the bean with its proxies, so that a transaction ends before a handover
   */
  LeaderOnlyTask(
      Object target,
      Method method,
      Supplier<SynodLeadership> leadership,
      ScheduledTaskRegistrar registrar) {
    this.target = target;
    this.method = method;
    this.leadership = SingletonSupplier.of(leadership);
    this.registrar = registrar;
    ReflectionUtils.makeAccessible(method);
  }

  @Override
  public void run() {
    if (isRunning.compareAndSet(false, true)) {
      try {
        leadership.obtain().runIfLeader(this::invoke);
      } finally {
        isRunning.set(false);
      }
    }
  }

  /** Calls the method, with the metrics and traces that Spring records for a scheduled method. */
  private void invoke(Ownership ownership) {
    Object[] arguments =
        Stream.of(method.getParameterTypes())
            .<Object>map(type -> type == long.class ? ownership.token() : ownership)
            .toArray();
    var context = new ScheduledTaskObservationContext(target, method);
    var convention = new DefaultScheduledTaskObservationConvention();
    ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
        .observation(null, convention, () -> context, registrar.getObservationRegistry())
        .observe(
            () -> {
              ReflectionUtils.invokeMethod(method, target, arguments);
              context.setComplete(true);
            });
  }
}
