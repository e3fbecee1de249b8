package synod.spring.leader;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TriggerTask;

/**
 * Schedules a {@link Job} in place of the task that Spring derives from an annotation. Spring thus
 * still resolves the placeholders, units and time zones, and cancels the task with its bean.
 */
final class JobRegistrar extends ScheduledTaskRegistrar {
  @SuppressWarnings("ThreadLocalUsage") // Each application context has its own registrar.
  private final ThreadLocal<Function<JobSchedule, TriggerTask>> replacement = new ThreadLocal<>();

  /** Runs a registration on the calling thread, and replaces the task that it schedules, if any. */
  void replace(Runnable registration, Function<JobSchedule, TriggerTask> job) {
    replacement.set(job);
    try {
      registration.run();
    } finally {
      replacement.remove();
    }
  }

  @Override
  public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
    return schedule(new JobSchedule.Cron(task.getTrigger()), () -> super.scheduleCronTask(task));
  }

  @Override
  public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
    return schedule(
        new JobSchedule.FixedRate(task.getInitialDelayDuration(), task.getIntervalDuration()),
        () -> super.scheduleFixedRateTask(task));
  }

  @Override
  public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
    return schedule(
        new JobSchedule.FixedDelay(task.getInitialDelayDuration(), task.getIntervalDuration()),
        () -> super.scheduleFixedDelayTask(task));
  }

  private @Nullable ScheduledTask schedule(
      JobSchedule schedule, Supplier<@Nullable ScheduledTask> unchanged) {
    Function<JobSchedule, TriggerTask> job = replacement.get();
    // Looking up a scheduler can create further beans, whose tasks must not be replaced.
    replacement.remove();
    return job == null ? unchanged.get() : scheduleTriggerTask(job.apply(schedule));
  }
}
