package synod.spring.leader;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Computes when a job is due. Has no state and no clock, so every leader gets the same result. */
sealed interface JobSchedule {
  /** Returns the first firing of a job that was registered at the given time. */
  Instant first(Instant registered);

  /** Returns the firing that follows a run, given the result of {@link #covered} for that run. */
  Instant next(Instant covered);

  /** Returns the time up to which a run has served all firings. */
  Instant covered(Instant due, Instant start, Instant end);

  /** Returns a lower bound of the time between two firings. */
  Duration period();

  /** Fires at whole multiples of a positive period after the first firing. */
  record FixedRate(Duration initialDelay, Duration period) implements JobSchedule {
    @Override
    public Instant first(Instant registered) {
      return registered.plus(initialDelay);
    }

    @Override
    public Instant next(Instant covered) {
      return covered.plus(period);
    }

    @Override
    public Instant covered(Instant due, Instant start, Instant end) {
      return due.plus(period.multipliedBy(Duration.between(due, start).dividedBy(period)));
    }
  }

  /** Fires one period after the end of the previous run. */
  record FixedDelay(Duration initialDelay, Duration period) implements JobSchedule {
    @Override
    public Instant first(Instant registered) {
      return registered.plus(initialDelay);
    }

    @Override
    public Instant next(Instant covered) {
      return covered.plus(period);
    }

    @Override
    public Instant covered(Instant due, Instant start, Instant end) {
      return end;
    }
  }

  /** Fires at the times of a cron expression. */
  record Cron(Trigger trigger) implements JobSchedule {
    @Override
    public Instant first(Instant registered) {
      return next(registered);
    }

    @Override
    public Instant next(Instant covered) {
      Instant next = trigger.nextExecution(new SimpleTriggerContext(covered, covered, covered));
      return Objects.requireNonNullElse(next, Instant.MAX);
    }

    @Override
    public Instant covered(Instant due, Instant start, Instant end) {
      return start;
    }

    @Override
    public Duration period() {
      return Duration.ofSeconds(1);
    }
  }
}
