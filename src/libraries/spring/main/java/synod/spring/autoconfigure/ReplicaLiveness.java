package synod.spring.autoconfigure;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Keeps the application's liveness state broken while its replica cannot serve without an operator,
 * so that the platform restarts the instance. The state is checked periodically, because Spring
 * sets it to correct at the end of the startup, which would overwrite an earlier event. If the
 * replica recovers, as a fenced replica can, the state is restored.
 */
final class ReplicaLiveness implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLiveness.class);
  private static final long INTERVAL_MILLIS = 500;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "synod-liveness");
            thread.setDaemon(true);
            return thread;
          });

  /**
   * The event with which this class broke the state; null if it has not. Used by the timer only.
   */
  private @Nullable AvailabilityChangeEvent<LivenessState> reported;

  /**
   * @param failure returns why the replica cannot serve without an operator
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Closing the timer cancels the task.
  ReplicaLiveness(
      Supplier<Optional<String>> failure,
      Supplier<Optional<ApplicationAvailability>> availability,
      ApplicationEventPublisher events) {
    timer.scheduleWithFixedDelay(
        () -> {
          try {
            availability.get().ifPresent(state -> check(failure.get(), state, events));
          } catch (RuntimeException e) {
            // The application's listeners run here, and an exception would cancel the timer.
            LOG.error("The liveness state could not be updated", e);
          }
        },
        INTERVAL_MILLIS,
        INTERVAL_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  private void check(
      Optional<String> failure,
      ApplicationAvailability availability,
      ApplicationEventPublisher events) {
    if (failure.isPresent() && availability.getLivenessState() == LivenessState.CORRECT) {
      String message = "the embedded Synod replica has failed: " + failure.get();
      LOG.error("The application is no longer live, because {}", message);
      reported =
          new AvailabilityChangeEvent<>(new IllegalStateException(message), LivenessState.BROKEN);
      events.publishEvent(reported);
    } else if (failure.isEmpty()
        && reported != null
        && reported.equals(availability.getLastChangeEvent(LivenessState.class))) {
      LOG.info("The application is live again, because the embedded Synod replica has recovered");
      AvailabilityChangeEvent.publish(events, this, LivenessState.CORRECT);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
