package synod.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

@Timeout(30)
class ReplicaLivenessTest {
  @Test
  void aFailureBreaksTheLivenessStateAgainAfterSpringHasResetIt() throws InterruptedException {
    ApplicationAvailabilityBean availability = new ApplicationAvailabilityBean();
    BlockingQueue<AvailabilityChangeEvent<?>> published = new LinkedBlockingQueue<>();
    ApplicationEventPublisher events =
        event -> {
          availability.onApplicationEvent((AvailabilityChangeEvent<?>) event);
          published.add((AvailabilityChangeEvent<?>) event);
        };
    ReplicaLiveness liveness =
        new ReplicaLiveness(
            () -> Optional.of("the acceptor failed: EIO"), () -> Optional.of(availability), events);
    try (liveness) {
      for (int i = 0; i < 2; i++) {
        availability.onApplicationEvent(new AvailabilityChangeEvent<>(this, LivenessState.CORRECT));

        assertThat(published.take().getSource()).asString().contains("the acceptor failed: EIO");
        assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
      }
    }
  }

  @Test
  void theLivenessStateIsRestoredWhenTheReplicaRecoversEvenIfAListenerThrows()
      throws InterruptedException {
    ApplicationAvailabilityBean availability = new ApplicationAvailabilityBean();
    BlockingQueue<Object> states = new LinkedBlockingQueue<>();
    ApplicationEventPublisher events =
        event -> {
          availability.onApplicationEvent((AvailabilityChangeEvent<?>) event);
          states.add(availability.getLivenessState());
          throw new IllegalStateException("a faulty listener");
        };
    availability.onApplicationEvent(new AvailabilityChangeEvent<>(this, LivenessState.CORRECT));
    AtomicReference<Optional<String>> failure = new AtomicReference<>(Optional.of("fenced"));
    ReplicaLiveness liveness =
        new ReplicaLiveness(failure::get, () -> Optional.of(availability), events);
    try (liveness) {
      assertThat(states.take()).isEqualTo(LivenessState.BROKEN);
      failure.set(Optional.empty());
      assertThat(states.take()).isEqualTo(LivenessState.CORRECT);
    }
  }
}
