package synod.junit.akka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.coordination.lease.LeaseException;
import akka.coordination.lease.LeaseTimeoutException;
import akka.coordination.lease.javadsl.Lease;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.akka.SynodLease;
import synod.junit.SynodExtension;
import synod.junit.SynodNode;
import synod.platform.concurrent.Poll;

/** This test is in the junit module, not beside {@link SynodLease}, because it needs a cluster. */
class SynodLeaseIT {
  static final String PATH = "akka.coordination.lease.synod";

  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(1);

  private final BlockingQueue<Optional<Throwable>> lost = new LinkedBlockingQueue<>();
  private ActorSystem system;

  /** Returns lease settings that point to the test's cluster. */
  static Config settings(SynodExtension synod) {
    return ConfigFactory.parseMap(
        Map.of(
            PATH + ".nodes",
            synod.nodes().stream().map(node -> node.endpoint().getAuthority()).toList()));
  }

  @BeforeEach
  void start() {
    system = start(settings(synod));
  }

  private static ActorSystem start(Config settings) {
    return ActorSystem.create(
        "leases",
        settings
            .withFallback(
                ConfigFactory.parseString(
                    PATH + " { heartbeat-timeout = 3200ms, lease-operation-timeout = 15s }"))
            .withFallback(ConfigFactory.defaultReference()));
  }

  @AfterEach
  void stop() {
    system.terminate();
  }

  @Test
  void oneOwnerAtATimeHoldsTheLease() throws Exception {
    Lease ann = lease("ann");
    Lease bob = lease("bob");
    assertThat(ann.checkLease()).isFalse();

    assertThat(done(ann.acquire())).isTrue();
    assertThat(done(bob.acquire())).isFalse();
    assertThatThrownBy(() -> done(bob.release())).hasCauseInstanceOf(LeaseException.class);
    assertThat(ann.checkLease()).isTrue();
    assertThat(bob.checkLease()).isFalse();

    assertThat(done(ann.release())).isTrue();
    assertThat(ann.checkLease()).isFalse();
    assertThat(done(bob.acquire())).isTrue();
    assertThat(bob.checkLease()).isTrue();
  }

  @Test
  void theOwnerReacquiresTheLeaseEvenAfterARestart() throws Exception {
    Lease ann = lease("ann");
    assertThat(done(ann.acquire())).isTrue();
    assertThat(done(ann.acquire(lost::add))).isTrue();

    ActorSystem restarted = start(settings(synod));
    try {
      assertThat(done(LeaseProvider.get(restarted).getLease("door", PATH, "ann").acquire()))
          .isTrue();
      assertThat(lost.poll(20, TimeUnit.SECONDS)).as("the previous owner is notified").isPresent();
    } finally {
      restarted.terminate();
    }
  }

  @Test
  void theOwnerIsNotifiedOnceOfTheLossBeforeAnotherOwnerAcquiresIt() throws Exception {
    Lease ann = lease("ann");
    assertThat(done(ann.acquire(reason -> lost.add(Optional.of(new AssertionError()))))).isTrue();
    assertThat(done(ann.acquire(lost::add))).isTrue();
    SynodNode store = synod.nodes().get(0);
    store.stop();

    assertThat(lost.poll(20, TimeUnit.SECONDS).orElseThrow())
        .isInstanceOf(LeaseException.class)
        .hasMessageContaining("lease door of ann is lost");
    assertThat(ann.checkLease()).isFalse();

    store.start();
    store.awaitReady();
    Lease bob = lease("bob");
    while (!done(bob.acquire())) {
      assertThat(ann.checkLease()).isFalse();
      Thread.sleep(20);
    }
    assertThat(lost).isEmpty();
  }

  @Test
  void theOwnerLosesTheLeaseWhenItsKeyIsDeletedOrOverwritten() throws Exception {
    Lease ann = lease("ann");
    assertThat(done(ann.acquire(lost::add))).isTrue();
    synod.client().delete("akka/lease/door").block();
    assertThat(lost.poll(20, TimeUnit.SECONDS).orElseThrow()).hasMessageContaining("its key was");
    assertThat(ann.checkLease()).isFalse();

    assertThat(done(ann.acquire(lost::add))).isTrue();
    synod.client().put("akka/lease/door", "bob").block();
    assertThat(lost.poll(20, TimeUnit.SECONDS).orElseThrow()).hasMessageContaining("its key was");
    assertThat(ann.checkLease()).isFalse();
    assertThat(done(lease("bob").acquire())).isTrue();
  }

  @Test
  void anOwnerThatWorksInTheCallbackOfAcquireSeesThatItsKeyIsDeleted() throws Exception {
    Lease ann = lease("ann");
    CompletionStage<Boolean> hasNoticed =
        ann.acquire(lost::add)
            .thenApply(
                isMine -> {
                  synod.client().delete("akka/lease/door").block();
                  return isMine && Poll.until(Duration.ofSeconds(15), () -> !ann.checkLease());
                });

    assertThat(done(hasNoticed)).isTrue();
    assertThat(lost.poll(20, TimeUnit.SECONDS).orElseThrow()).hasMessageContaining("its key was");
  }

  @Test
  void anUnavailableStoreCausesAnException() throws Exception {
    system.terminate();
    system =
        start(
            ConfigFactory.parseString(PATH + ".lease-operation-timeout = 100ms")
                .withFallback(settings(synod)));
    synod.nodes().get(0).stop();

    assertThatThrownBy(() -> done(lease("ann").acquire()))
        .hasCauseInstanceOf(LeaseTimeoutException.class)
        .hasMessageContaining("hasn't answered within 100 ms");

    // A callback may block after a timeout, even for another attempt that times out.
    Lease bob = lease("bob");
    CompletionStage<Boolean> retried =
        bob.acquire().exceptionally(_ -> bob.acquire().toCompletableFuture().join());
    assertThatThrownBy(() -> done(retried)).hasCauseInstanceOf(LeaseTimeoutException.class);
  }

  @Test
  void mistakesAreNamed() {
    assertThatThrownBy(() -> done(lease("ann").release()))
        .hasCauseInstanceOf(LeaseException.class)
        .hasMessageContaining("isn't held");

    system.terminate();
    system = start(ConfigFactory.parseMap(Map.of(PATH + ".nodes", List.of())));
    assertThatThrownBy(() -> lease("ann")).hasStackTraceContaining(PATH + ".nodes is empty");
  }

  private Lease lease(String owner) {
    return LeaseProvider.get(system).getLease("door", PATH, owner);
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
