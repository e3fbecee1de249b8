package synod.spring.autoconfigure;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Keeps the application's liveness state broken while its replica has stopped permanently, so that
 * the platform restarts the instance. The state is checked periodically, because Spring sets it to
 * correct at the end of the startup, which would overwrite an earlier event.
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
   * @param failure returns why the replica has stopped permanently
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Closing the timer cancels the task.
  ReplicaLiveness(
      Supplier<Optional<String>> failure,
      Supplier<Optional<ApplicationAvailability>> availability,
      ApplicationEventPublisher events) {
    timer.scheduleWithFixedDelay(
        () ->
            failure
                .get()
                .filter(reason -> availability.get().filter(ReplicaLiveness::isLive).isPresent())
                .ifPresent(reason -> report(reason, events)),
        INTERVAL_MILLIS,
        INTERVAL_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  private static boolean isLive(ApplicationAvailability availability) {
    return availability.getLivenessState() == LivenessState.CORRECT;
  }

  private static void report(String reason, ApplicationEventPublisher events) {
    String message = "the embedded Synod replica has stopped permanently: " + reason;
    LOG.error("The application is no longer live, because {}", message);
    AvailabilityChangeEvent.publish(
        events, new IllegalStateException(message), LivenessState.BROKEN);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
