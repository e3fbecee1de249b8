package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.junit.SynodCluster;
import synod.model.recipe.RecipeKind;
import synod.platform.concurrent.Poll;
import synod.spring.LeaderOnlyIT.Job;
import synod.spring.LeaderOnlyIT.Scheduling;
import synod.spring.autoconfigure.SynodAutoConfiguration;
import synod.testsupport.Background;

/**
 * Instances of one election that have different jobs. A plain candidate joins without a value, and
 * may run any job as soon as it leads.
 */
@Timeout(120)
class UnequalInstancesIT {
  private static final Duration OBSERVED = Duration.ofMillis(500);

  private static SynodCluster cluster;
  private static SynodClient store;

  private final String name = UUID.randomUUID().toString();
  private final List<AnnotationConfigApplicationContext> instances = new ArrayList<>();

  /** Records the token of each run. */
  abstract static class Runs {
    final BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
  }

  static class Report extends Runs {
    @LeaderOnly("report")
    @Scheduled(cron = "${report:* * * * * *}")
    void run(long token) {
      tokens.add(token);
    }
  }

  static class Bill extends Runs {
    @LeaderOnly("bill")
    @Scheduled(fixedRate = 20)
    void run(long token) {
      tokens.add(token);
    }
  }

  @Lazy
  static class LazyBill extends Bill {}

  /** A later version of {@link Bill}, whose jobs have other names. */
  static class EditedBill extends Runs {
    @LeaderOnly("bill")
    @Scheduled(fixedRate = 20)
    @Scheduled(cron = "${extra:* * * * * *}")
    void run(long token) {
      tokens.add(token);
    }
  }

  @BeforeAll
  static void startCluster() throws InterruptedException {
    cluster = SynodCluster.start(1);
    store = cluster.client();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void stopInstances() {
    instances.forEach(AnnotationConfigApplicationContext::close);
  }

  private AnnotationConfigApplicationContext start(Class<?>... beans) {
    return start("unused=1", beans);
  }

  /** Returns when the instance has its place in the queue. */
  private AnnotationConfigApplicationContext start(String property, Class<?>... beans) {
    int before = candidates();
    var instance = new AnnotationConfigApplicationContext();
    instances.add(instance);
    TestPropertyValues.of(
            "synod.election.name=" + name,
            "synod.election.ttl=5m",
            "management.health.synod.enabled=false",
            property)
        .applyTo(instance);
    instance.registerBean(
        "synodClient", SynodClient.class, () -> SynodClient.connect(cluster.clientSettings()));
    instance.register(beans);
    instance.register(SynodAutoConfiguration.class);
    instance.refresh();
    awaitCandidates(before + 1);
    return instance;
  }

  private LeaderElection startOld() {
    int before = candidates();
    LeaderElection old = store.election("spring/" + name).start();
    awaitCandidates(before + 1);
    return old;
  }

  private int candidates() {
    RangeQuery queue = RangeQuery.prefix(RecipeKind.ELECTION.prefix("spring/" + name));
    return store.range(queue).block().entries().size();
  }

  private void awaitCandidates(int count) {
    assertThat(
            Poll.until(Duration.ofMinutes(1), Duration.ofMillis(10), () -> candidates() == count))
        .isTrue();
  }

  private static long nextRun(
      AnnotationConfigApplicationContext instance, Class<? extends Runs> job)
      throws InterruptedException {
    return instance.getBean(job).tokens.take();
  }

  private static void assertIdle(
      AnnotationConfigApplicationContext instance, Class<? extends Runs> job)
      throws InterruptedException {
    assertThat(instance.getBean(job).tokens.poll(OBSERVED.toMillis(), TimeUnit.MILLISECONDS))
        .isNull();
  }

  @Test
  void aJobPassesOverInstancesThatWouldNotRunIt() throws Exception {
    var unscheduled = start(Report.class);
    start("report=-", Scheduling.class, Report.class);
    var worker = start(Scheduling.class, Report.class);

    assertThat(nextRun(worker, Report.class)).isPositive();
    assertThat(unscheduled.getBean(SynodLeadership.class).isLeader()).isTrue();
    assertThat(worker.getBean(SynodLeadership.class).runIfLeader(term -> {})).isFalse();
  }

  @Test
  void eachJobRunsOnlyOnItsFirstCandidateAndItsTokensIncrease() throws Exception {
    var leader = start(Scheduling.class, Report.class);
    var second = start(Scheduling.class, Report.class, Bill.class);
    var third = start(Scheduling.class, Bill.class);
    nextRun(leader, Report.class);
    long token = nextRun(second, Bill.class);
    assertIdle(third, Bill.class);
    assertThat(second.getBean(Report.class).tokens).isEmpty();

    second.close();

    assertThat(nextRun(third, Bill.class)).isGreaterThan(token);
  }

  @Test
  void noJobPassesOverAnOldInstance() throws Exception {
    start(Scheduling.class);
    LeaderElection old = startOld();
    var worker = start(Scheduling.class, Bill.class);
    assertIdle(worker, Bill.class);

    old.close();

    assertThat(nextRun(worker, Bill.class)).isPositive();
  }

  @Test
  void anOldInstanceLeadsOnlyAfterAJobOfAFollowerHasReturned() throws Exception {
    var leader = start(Scheduling.class);
    var worker = start(Scheduling.class, Job.class);
    Job job = worker.getBean(Job.class);
    try (LeaderElection old = startOld()) {
      long token = job.started.get().token();
      CompletableFuture<Void> closed = Background.run(worker::close);
      leader.close();
      assertThat(old.awaitLeadership(OBSERVED)).isEmpty();

      job.mayReturn.complete(null);

      assertThat(old.awaitLeadership().token()).isGreaterThan(token);
      closed.get();
    }
  }

  @Test
  void aFollowerThatLosesItsKeyInterruptsItsJob() throws Exception {
    start(Scheduling.class);
    Job job = start(Scheduling.class, Job.class).getBean(Job.class);
    Ownership place = job.started.get();

    store.delete(place.key()).block();

    job.interrupted.await();
    assertThat(place.isHeld()).isFalse();
    job.mayReturn.complete(null);
  }

  @Test
  void aJobThatAppearsLaterDoesNotRunBesideItsOwner() throws Exception {
    var leader = start(Scheduling.class, LazyBill.class);
    var worker = start(Scheduling.class, Bill.class);
    nextRun(worker, Bill.class);

    assertIdle(leader, Bill.class);
    worker.close();

    assertThat(nextRun(leader, Bill.class)).isPositive();
  }

  @Test
  void aJobMovesOnWhenItsBeanIsDestroyed() throws Exception {
    var leader = start(Scheduling.class, Bill.class);
    var worker = start(Scheduling.class, Bill.class);
    long token = nextRun(leader, Bill.class);

    leader.removeBeanDefinition(leader.getBeanNamesForType(Bill.class)[0]);

    assertThat(nextRun(worker, Bill.class)).isGreaterThan(token);
  }

  @Test
  void anEditedScheduleWaitsForTheOtherVersionButADisabledOnePassesOn() throws Exception {
    var before = start(Scheduling.class, Bill.class);
    var disabled = start("extra=-", Scheduling.class, EditedBill.class);
    var enabled = start(Scheduling.class, EditedBill.class);
    assertIdle(disabled, EditedBill.class);

    before.close();

    assertThat(nextRun(disabled, EditedBill.class)).isLessThan(nextRun(enabled, EditedBill.class));
  }
}
