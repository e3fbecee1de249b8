package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.junit.SynodCluster;
import synod.spring.autoconfigure.SynodAutoConfiguration;
import synod.testsupport.Background;

/** Boot uses SimpleAsyncTaskScheduler for virtual threads. It behaves the same without them. */
@Timeout(120)
class LeaderOnlyIT {
  private static final Duration TTL = Duration.ofMillis(3_200);

  private static SynodCluster cluster;
  private static SynodClient store;

  private final String name = UUID.randomUUID().toString();
  private final Job job = new Job();
  private final ApplicationContextRunner withoutElection =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(SynodAutoConfiguration.class, LifecycleAutoConfiguration.class))
          .withPropertyValues("management.health.synod.enabled=false")
          .withUserConfiguration(Scheduling.class)
          .withBean(
              "synodClient",
              SynodClient.class,
              () -> SynodClient.connect(cluster.clientSettings()));
  private final ApplicationContextRunner application =
      withoutElection.withPropertyValues("synod.election.name=" + name, "synod.election.ttl=5m");

  @EnableScheduling
  static class Scheduling {}

  /** Runs until the test lets it return, even if it is interrupted. */
  static class Job {
    final AtomicInteger runs = new AtomicInteger();
    final CompletableFuture<Ownership> started = new CompletableFuture<>();
    final CountDownLatch interrupted = new CountDownLatch(1);
    final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

    @LeaderOnly
    @Scheduled(fixedRate = 20)
    void run(Ownership leadership) throws Exception {
      runs.incrementAndGet();
      started.complete(leadership);
      try {
        mayReturn.get();
      } catch (InterruptedException e) {
        interrupted.countDown();
        mayReturn.get(1, TimeUnit.MINUTES);
      }
    }
  }

  @BeforeAll
  static void start() throws InterruptedException {
    cluster = SynodCluster.start(1);
    store = cluster.client();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void onlyTheLeaderRunsTheMethodAndReceivesItsToken() throws Exception {
    Semaphore ticks = new Semaphore(0);
    CompletableFuture<Long> token = new CompletableFuture<>();
    Object jobs =
        new Object() {
          @Scheduled(fixedRate = 20)
          void everywhere() {
            ticks.release();
          }

          @LeaderOnly("job")
          @Scheduled(fixedRate = 20)
          void onTheLeader(long fencingToken) {
            token.complete(fencingToken);
          }
        };
    try (LeaderElection rival = rival()) {
      rival.awaitLeadership();
      application
          .withBean(Object.class, () -> jobs)
          .run(
              context -> {
                ticks.acquire(10);
                assertThat(token).isNotDone();
                rival.closeAsync().block();
                assertThat(token.get())
                    .isEqualTo(
                        context.getBean(SynodLeadership.class).current().orElseThrow().token());
              });
    }
  }

  static class Hourly {
    final Semaphore runs = new Semaphore(0);

    @LeaderOnly("rate")
    @Scheduled(fixedRateString = "${period:1h}")
    void atARate() {
      runs.release();
    }

    @LeaderOnly("delay")
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.HOURS)
    void withADelay() {
      runs.release();
    }

    @LeaderOnly("cron")
    @Scheduled(cron = "@yearly")
    void byCron() {
      runs.release();
    }

    @LeaderOnly
    @Scheduled(fixedRate = 3_600_000)
    @Scheduled(fixedRate = 7_200_000)
    @Scheduled(cron = Scheduled.CRON_DISABLED)
    void twice() {
      runs.release();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {SimpleAsyncTaskScheduler.class, ThreadPoolTaskScheduler.class})
  void jobsThatWereDueBeforeTheElectionRunAfterIt(Class<?> scheduler) throws Exception {
    store.put("spring/jobs/" + name + "/cron", "ran 2020-01-01T00:00:00Z").block();
    Hourly jobs = new Hourly();
    try (LeaderElection rival = rival()) {
      rival.awaitLeadership();
      application
          .withBean(scheduler)
          .withBean(Hourly.class, () -> jobs)
          .run(
              context -> {
                rival.closeAsync().block();
                jobs.runs.acquire(5);
              });
    }
    assertThat(jobs.runs.availablePermits()).isZero();
    assertThat(progress("rate")).startsWith("ran ");
    assertThat(progress("delay")).startsWith("ran ");
    assertThat(progress("cron")).doesNotContain("2020-");
  }

  private String progress(String jobName) {
    return store.get("spring/jobs/" + name + "/" + jobName).block().text().orElseThrow();
  }

  @Test
  void aJobWithoutAStableIdentityFailsTheStart() {
    class Local {
      @LeaderOnly
      @Scheduled(fixedRate = 20)
      void run() {}
    }
    assertFails(application, new Local(), "has no stable name");
    assertFails(application.withBean(Hourly.class), new Hourly(), "shares the job name");
    application
        .withBean("jobs", Hourly.class, Hourly::new, bean -> bean.setScope("prototype"))
        .run(
            context ->
                assertThatThrownBy(() -> context.getBean("jobs"))
                    .hasMessageContaining("prototype bean"));
  }

  @ParameterizedTest
  @ValueSource(classes = {SimpleAsyncTaskScheduler.class, ThreadPoolTaskScheduler.class})
  void aShutdownHandsOverOnlyAfterTheMethodHasReturned(Class<?> scheduler) {
    withJob()
        .withBean(scheduler)
        .withPropertyValues(
            "spring.lifecycle.timeout-per-shutdown-phase=100ms", "synod.election.ttl=" + TTL)
        .run(
            context -> {
              job.started.get();
              CompletableFuture<Void> closed = Background.run(context::close);
              job.interrupted.await();
              assertHandoverWaits(TTL.plusSeconds(1));
              closed.get();
              assertThat(progress(Job.class.getName().replace("$", "%24") + ".run"))
                  .as("the interrupted run is still due")
                  .startsWith("registered ");
            });
  }

  @Test
  void aShutdownLetsTheMethodFinishWithoutAnInterrupt() {
    withJob()
        .withBean(SimpleAsyncTaskScheduler.class)
        .run(
            context -> {
              job.started.get();
              CompletableFuture<Void> closed = Background.run(context::close);
              assertHandoverWaits(Duration.ofMillis(500));
              closed.get();
              assertThat(job.interrupted.getCount()).isOne();
            });
  }

  /** Delays the shutdown before the schedulers' phase, as a web server with a slow request does. */
  static class SlowServer implements SmartLifecycle {
    final CompletableFuture<Void> mayStop = new CompletableFuture<>();

    @Override
    public void start() {}

    @Override
    public void stop() {
      mayStop.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public boolean isRunning() {
      return !mayStop.isDone();
    }
  }

  @Test
  void aShutdownHandsOverWhileTheWebServerStillWaitsForItsRequests() {
    withJob()
        .withBean(SlowServer.class)
        .run(
            context -> {
              SlowServer server = context.getBean(SlowServer.class);
              job.started.get();
              CompletableFuture<Void> closed = Background.run(context::close);
              assertHandoverWaits(Duration.ofMillis(500));
              assertThat(server.mayStop.complete(null))
                  .as("the server was still stopping")
                  .isTrue();
              closed.get();
            });
  }

  @Test
  void aResignationWaitsForTheMethodAndStartsNoFurtherTask() {
    withJob()
        .run(
            context -> {
              job.started.get();
              SynodLeadership leadership = context.getBean(SynodLeadership.class);
              leadership.resign();
              assertThat(leadership.runIfLeader(term -> {})).isFalse();
              assertHandoverWaits(Duration.ofMillis(500));
            });
  }

  @Test
  void aFailedListenerWaitsForTheMethod() {
    LeaderElection.Listener failing =
        leadership -> {
          job.started.get();
          throw new IllegalStateException("the listener fails on purpose");
        };
    withJob()
        .withBean(LeaderElection.Listener.class, () -> failing)
        .run(
            context -> {
              job.started.get();
              assertHandoverWaits(Duration.ofMillis(500));
            });
  }

  @Test
  void runsDoNotOverlapAndALossInterruptsThem() {
    withJob()
        .withBean(SimpleAsyncTaskScheduler.class)
        .run(
            context -> {
              store.delete(job.started.get().key()).block();
              job.interrupted.await();
              assertThat(job.runs).hasValue(1);
              job.mayReturn.complete(null);
            });
  }

  @Test
  void aTaskMayCloseTheApplication() {
    job.mayReturn.complete(null);
    withJob()
        .run(
            context -> {
              job.started.get();
              assertThat(
                      context.getBean(SynodLeadership.class).runIfLeader(term -> context.close()))
                  .isTrue();
            });
  }

  @Test
  void aMethodThatWouldNotBeProtectedFailsTheStart() {
    class Unscheduled {
      @LeaderOnly
      void run() {}
    }
    class WrongParameter {
      @LeaderOnly
      @Scheduled(fixedRate = 20)
      void run(int token) {}
    }
    class Asynchronous {
      @Async
      @LeaderOnly
      @Scheduled(fixedRate = 20)
      void run() {}
    }
    class WithResult {
      @LeaderOnly
      @Scheduled(fixedRate = 20)
      CompletableFuture<Void> run() {
        return new CompletableFuture<>();
      }
    }
    class Once {
      @LeaderOnly
      @Scheduled(initialDelay = 20)
      void run() {}
    }
    assertFails(application, new Once(), "has no period");
    assertFails(application, new Unscheduled(), "is not scheduled");
    assertFails(application, new WrongParameter(), "unsupported parameters");
    assertFails(application, new Asynchronous(), "after it has returned");
    assertFails(application, new WithResult(), "after it has returned");
    assertFails(withoutElection, job, "needs an election");
    assertFails(application.withBean(ScheduledAnnotationBeanPostProcessor.class), job, "custom");
  }

  private static void assertFails(ApplicationContextRunner runner, Object bean, String message) {
    runner
        .withBean(Object.class, () -> bean)
        .run(context -> assertThat(context).getFailure().hasMessageContaining(message));
  }

  private ApplicationContextRunner withJob() {
    return application.withBean(Job.class, () -> job);
  }

  private LeaderElection rival() {
    return store.election("spring/" + name).start();
  }

  private void assertHandoverWaits(Duration observed) throws InterruptedException {
    try (LeaderElection rival = rival()) {
      assertThat(rival.awaitLeadership(observed)).as("a successor while the job runs").isEmpty();
      job.mayReturn.complete(null);
      rival.awaitLeadership();
    }
  }
}
