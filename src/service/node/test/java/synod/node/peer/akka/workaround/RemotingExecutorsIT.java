package synod.node.peer.akka.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.node.TestCluster;
import synod.node.config.ConfigFiles;
import synod.node.loop.NodeLoop;

/** Tests on which threads the dispatchers that {@code actor-system.conf} gives to Artery run. */
class RemotingExecutorsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final NodeLoop roles = new NodeLoop("roles");
  private final NodeLoop other = new NodeLoop("other");
  private ActorSystem system;
  private Executor streams;
  private Executor selector;

  @BeforeEach
  void start() {
    Config config =
        ConfigFactory.parseString("akka.actor.provider = local")
            .withFallback(ConfigFiles.DEFAULT.load());
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config));
    system = ActorSystem.create("test", RemotingExecutors.addTo(setup, roles));
    streams =
        system.dispatchers().lookup(config.getString("akka.remote.artery.advanced.use-dispatcher"));
    selector = system.dispatchers().lookup(config.getString("akka.io.tcp.selector-dispatcher"));
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
    roles.stop();
    other.stop();
  }

  private CompletableFuture<String> threadOfWorkCausedBy(Executor cause) {
    CompletableFuture<String> thread = new CompletableFuture<>();
    cause.execute(() -> streams.execute(() -> thread.complete(Thread.currentThread().getName())));
    return thread;
  }

  @Test
  void onlyWorkThatTheRolesCauseRunsOnTheirLoop() {
    assertThat(threadOfWorkCausedBy(roles)).succeedsWithin(TIMEOUT).isEqualTo("roles");
    assertThat(threadOfWorkCausedBy(other).join()).contains("remoting-dispatcher");
    assertThat(threadOfWorkCausedBy(Runnable::run).join()).contains("remoting-dispatcher");
  }

  @Test
  void workThatAPollCausesRunsOnTheSelectorsThread() {
    // A pause of this process may use up the time of a poll.
    TestCluster.await(
        () -> threadOfWorkCausedBy(selector).join().contains("selector-dispatcher"),
        "the selector runs the work");
  }

  @Test
  void anEndlessChainOfWorkDoesNotKeepTheSelectorFromPolling() {
    CompletableFuture<Void> polled = new CompletableFuture<>();
    selector.execute(() -> keepBusyUntil(polled));
    selector.execute(() -> polled.complete(null));
    try {
      assertThat(polled).succeedsWithin(TIMEOUT);
    } finally {
      polled.complete(null);
    }
  }

  private void keepBusyUntil(CompletableFuture<Void> end) {
    if (!end.isDone()) {
      streams.execute(() -> keepBusyUntil(end));
    }
  }
}
