package synod.spring.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import synod.client.ForwardingClient;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.TxnResult;
import synod.client.exception.RefusedException;
import synod.junit.SynodCluster;
import synod.model.Reason;
import synod.spring.SynodLeadership;
import synod.spring.leader.JobStore.Progress;

/** Runs jobs against a real store with a manual clock. Times are minutes after midnight. */
@Timeout(120)
class JobIT {
  private static final Instant MIDNIGHT = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final JobSchedule HOURLY = new JobSchedule.FixedRate(Duration.ZERO, HOUR);

  private static SynodCluster cluster;
  private static SynodClient client;

  private final String election = UUID.randomUUID().toString();
  private final List<Long> runs = new ArrayList<>();
  private final Leadership leadership = new Leadership();
  private final JobStore store =
      new JobStore(
          new ForwardingClient(client) {
            @Override
            public Pending<TxnResult> transact(Txn transaction) {
              if (refusesWrites) {
                throw new RefusedException(Reason.UNAVAILABLE, "refused on purpose");
              }
              return super.transact(transaction);
            }
          },
          "jobs/");
  private Instant now = MIDNIGHT;
  private Runnable work = () -> {};
  private boolean refusesWrites;

  /** A lock stands for the election, because the test can take and release it synchronously. */
  private final class Leadership implements SynodLeadership {
    private Optional<Ownership> term = Optional.empty();

    void elect() throws InterruptedException {
      resign();
      term = Optional.of(client.lock(election, Duration.ofMinutes(1)).acquire());
    }

    @Override
    public String name() {
      return election;
    }

    @Override
    public Optional<Ownership> current() {
      return term;
    }

    @Override
    public boolean runIfLeader(Consumer<? super Ownership> task) {
      term.ifPresent(task);
      return term.isPresent();
    }

    @Override
    public void resign() {
      term.ifPresent(Ownership::close);
      term = Optional.empty();
    }
  }

  @BeforeAll
  static void start() throws InterruptedException {
    cluster = SynodCluster.start(1);
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @AfterEach
  void resign() {
    leadership.resign();
  }

  @Test
  void aFixedRateKeepsItsTimesAcrossRestartsAndMergesMissedFirings() throws Exception {
    Job job = job(HOURLY);
    callAt(job, 0);
    leadership.elect();
    callAt(job, 1, 2);
    callAt(restart(HOURLY), 30, 59, 60, 61);
    callAt(restart(HOURLY), 250, 251, 299, 300);

    assertThat(runs).containsExactly(1L, 60L, 250L, 300L);
  }

  @Test
  void aFixedDelayCountsFromTheEndOfThePreviousLeadersRun() throws Exception {
    JobSchedule schedule = new JobSchedule.FixedDelay(Duration.ZERO, HOUR);
    work = () -> now = now.plus(Duration.ofMinutes(10));
    callAt(restart(schedule), 0);
    callAt(restart(schedule), 69, 70);

    assertThat(runs).containsExactly(0L, 70L);
  }

  @Test
  void aCronJobMakesUpForAFiringDuringAFailoverOnce() throws Exception {
    JobSchedule schedule = new JobSchedule.Cron(new CronTrigger("@hourly", ZoneOffset.UTC));
    callAt(restart(schedule), 59);
    now = MIDNIGHT.plus(Duration.ofMinutes(61));
    callAt(restart(schedule), 61, 62, 119, 120);
    callAt(restart(schedule), 121, 400, 401, 420);

    assertThat(runs).containsExactly(61L, 120L, 400L, 420L);
  }

  @Test
  void aRestartDoesNotProlongTheInitialDelay() throws Exception {
    JobSchedule schedule = new JobSchedule.FixedRate(HOUR, HOUR);
    callAt(restart(schedule), 0, 50);
    callAt(restart(schedule), 59, 60);

    assertThat(runs).containsExactly(60L);
  }

  @Test
  void aChangedPeriodCountsFromTheLastRun() throws Exception {
    callAt(restart(HOURLY), 0);
    callAt(restart(new JobSchedule.FixedRate(Duration.ZERO, Duration.ofMinutes(10))), 9, 10);

    assertThat(runs).containsExactly(0L, 10L);
  }

  @Test
  void aReturningLeaderSeesTheRunsOfOtherLeaders() throws Exception {
    Job first = restart(HOURLY);
    callAt(first, 0);
    callAt(restart(HOURLY), 60);
    leadership.elect();
    callAt(first, 61, 120);

    assertThat(runs).containsExactly(0L, 60L, 120L);
  }

  @Test
  void aRunThatOutlastsItsTermIsRepeated() throws Exception {
    work = leadership::resign;
    callAt(restart(HOURLY), 0);
    work = () -> {};
    callAt(restart(HOURLY), 1, 2);

    assertThat(runs).containsExactly(0L, 1L);
  }

  @Test
  void aRunThatThrowsIsNotRepeated() throws Exception {
    work =
        () -> {
          throw new IllegalStateException("fails on purpose");
        };
    assertThatThrownBy(restart(HOURLY)::run).hasMessage("fails on purpose");
    callAt(restart(HOURLY), 1);

    assertThat(runs).containsExactly(0L);
  }

  @Test
  void aFailedRecordIsRetriedWithoutRepeatingTheRun() throws Exception {
    work = () -> refusesWrites = true;
    Job job = restart(HOURLY);
    callAt(job, 0, 1);
    refusesWrites = false;
    callAt(job, 2);
    callAt(restart(HOURLY), 3);

    assertThat(runs).containsExactly(0L);
  }

  @Test
  void aFormerLeaderCannotRecordProgress() throws Exception {
    leadership.elect();
    Ownership former = leadership.current().orElseThrow();
    leadership.elect();

    assertThat(store.write(election, new Progress(true, now), former)).isFalse();
    assertThat(store.read(election)).isEmpty();
  }

  @Test
  void theTriggerWakesUpForAFiringButDoesNotSpinWhileItIsOverdue() throws Exception {
    Job job = restart(HOURLY);
    callAt(job, 0);
    assertThat(pause(job)).isEqualTo(Duration.ofMillis(500));
    now = MIDNIGHT.plus(HOUR).minusMillis(30);
    assertThat(pause(job)).isEqualTo(Duration.ofMillis(30));
    now = MIDNIGHT.plus(HOUR);
    assertThat(pause(job)).isEqualTo(Duration.ofMillis(500));
  }

  private Duration pause(Job job) {
    Clock clock = Clock.fixed(now, ZoneOffset.UTC);
    return Duration.between(now, job.nextExecution(new SimpleTriggerContext(clock)));
  }

  /** Returns the job of a new instance that has just been elected. */
  private Job restart(JobSchedule schedule) throws InterruptedException {
    leadership.elect();
    return job(schedule);
  }

  private Job job(JobSchedule schedule) {
    Consumer<Ownership> method =
        term -> {
          runs.add(Duration.between(MIDNIGHT, now).toMinutes());
          work.run();
        };
    JobId id = new JobId("job", "job", Set.of("job"));
    return new Job(id, schedule, method, () -> leadership, () -> store, () -> now);
  }

  private void callAt(Job job, int... minutes) {
    for (int minute : minutes) {
      now = MIDNIGHT.plus(Duration.ofMinutes(minute));
      job.run();
    }
  }
}
