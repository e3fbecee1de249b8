package synod.spring.leader;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;
import synod.client.Ownership;
import synod.client.exception.SynodException;
import synod.logging.Log;
import synod.spring.SynodLeadership;
import synod.spring.leader.JobStore.Progress;

/**
 * One schedule of a leader-only method. Spring's scheduler calls {@link #run} at each firing, and
 * often enough in between to notice an election. The calls in between send no requests.
 * Thread-safe.
 *
 * <p>Invariant: a firing remains due in the store until a run has ended without an interruption.
 * Only the instance that leads for the job can record that, and a voluntary handover waits for its
 * attempt.
 */
final class Job implements Runnable, Trigger {
  private static final Log LOG = Log.of(Job.class);
  private static final Duration MIN_PAUSE = Duration.ofMillis(1);
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  private final JobId id;
  private final JobSchedule schedule;
  private final Consumer<Ownership> method;
  private final Supplier<SynodLeadership> leadership;
  private final Supplier<JobStore> store;
  private final InstantSource clock;
  private final Instant registered;
  private final Duration pause;

  /** With virtual threads, Spring starts a run even if the previous run has not returned. */
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /**
   * Null until this instance has led. Only the thread that has set {@link #isRunning} writes it.
   */
  private volatile @Nullable Known known;

  /** The time of the latest call that the trigger has requested. */
  private volatile Instant wakeUp = Instant.MIN;

  /** The progress in one term. No other instance can change it while that term lasts. */
  private record Known(long token, Progress progress, Instant due, boolean isStored) {}

  Job(
      JobId id,
      JobSchedule schedule,
      Consumer<Ownership> method,
      Supplier<SynodLeadership> leadership,
      Supplier<JobStore> store,
      InstantSource clock) {
    this.id = id;
    this.schedule = schedule;
    this.method = method;
    this.leadership = leadership;
    this.store = store;
    this.clock = clock;
    this.registered = clock.instant();
    this.pause = clamp(schedule.period().dividedBy(2), MIN_PAUSE, MAX_PAUSE);
  }

  @Override
  public Instant nextExecution(TriggerContext context) {
    Instant now = clock.instant();
    Known last = known;
    Duration wait = pause;
    // A firing that is still due after its call is running, or waits for an election or the store.
    if (last != null
        && (last.due.isAfter(now) || last.due.isAfter(wakeUp))
        && last.due.isBefore(now.plus(pause))) {
      wait = clamp(Duration.between(now, last.due), Duration.ZERO, pause);
    }
    wakeUp = now.plus(wait);
    return context.getClock().instant().plus(wait);
  }

  private static Duration clamp(Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0) {
      return min;
    }
    return value.compareTo(max) > 0 ? max : value;
  }

  @Override
  public void run() {
    if (isRunning.compareAndSet(false, true)) {
      try {
        if (leadership.get() instanceof Candidate candidate) {
          candidate.runIfResponsible(id, this::runIfDue);
        } else {
          leadership.get().runIfLeader(this::runIfDue);
        }
      } finally {
        isRunning.set(false);
      }
    }
  }

  private void runIfDue(Ownership term) {
    Known current = synchronize(term);
    Instant start = clock.instant();
    if (current == null || start.isBefore(current.due) || isInterrupted(term)) {
      return;
    }
    try {
      method.accept(term);
    } finally {
      if (isInterrupted(term)) {
        LOG.warn("The job {} was interrupted, so the next leader will run it again", id.name());
      } else {
        Instant covered = schedule.covered(current.due, start, clock.instant());
        remember(term, new Progress(true, covered), false);
        synchronize(term);
      }
    }
  }

  private boolean isInterrupted(Ownership term) {
    return !term.isHeld()
        || (leadership.get() instanceof Candidate candidate && candidate.hasInterruptedTasks());
  }

  /**
   * Reads the progress once in each term, and writes it if the store does not have it yet.
   *
   * @return null if that failed, in which case the next call tries again
   */
  private @Nullable Known synchronize(Ownership term) {
    String key = store.get().key(leadership.get().name(), id.name());
    try {
      Known current = known;
      if (current == null || current.token != term.token()) {
        Optional<Progress> stored = store.get().read(key);
        current =
            remember(term, stored.orElse(new Progress(false, registered)), stored.isPresent());
      }
      if (current.isStored) {
        return current;
      }
      if (store.get().write(key, current.progress, term)) {
        return remember(term, current.progress, true);
      }
      LOG.warn("Cannot record the progress of the job {}, because leadership has ended", id.name());
    } catch (SynodException e) {
      LOG.warn(
          "The job {} waits until it can access the key {}: {}", id.name(), key, e.getMessage());
    }
    return null;
  }

  private Known remember(Ownership term, Progress progress, boolean isStored) {
    Known current = new Known(term.token(), progress, progress.due(schedule), isStored);
    known = current;
    return current;
  }

  /** Actuator shows this text as the trigger of the scheduled task. */
  @Override
  public String toString() {
    return "@LeaderOnly " + schedule;
  }
}
