package synod.api.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.api.etcd.kv.Renewals.Urgency.AWAITED;
import static synod.api.etcd.kv.Renewals.Urgency.IN_SURGE;
import static synod.api.etcd.kv.Renewals.Urgency.PERIODIC;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import synod.api.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Result;

/** Renewals share commands, but a client that waits for its renewal does not wait for a timer. */
class RenewalsTest {
  private record Task(long dueAt, Runnable body) {}

  /** The lease IDs in each command that was sent. */
  private final List<List<Long>> sent = new ArrayList<>();

  private final List<Principal> senders = new ArrayList<>();
  private final List<CompletableFuture<Result>> results = new ArrayList<>();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::dueAt));
  private long now;
  private final Renewals renewals =
      new Renewals(
          this::apply,
          (delay, task) -> tasks.add(new Task(now + delay.toNanos(), task)),
          () -> now);

  private CompletionStage<Result> apply(Command command, Principal client) {
    senders.add(client);
    sent.add(((Command.RenewLeases) command).ids());
    results.add(new CompletableFuture<>());
    return results.getLast();
  }

  private CompletionStage<Long> renew(long lease, Renewals.Urgency urgency) {
    return renewals.renew(lease, Principal.NODE, urgency);
  }

  /** In this fake, a lease's TTL in seconds equals its ID. */
  private void answer(int command) {
    results
        .get(command)
        .complete(
            new Result.LeasesRenewed(sent.get(command).stream().map(id -> 1_000 * id).toList()));
  }

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    while (!tasks.isEmpty() && tasks.peek().dueAt() <= now) {
      tasks.remove().body().run();
    }
  }

  @Test
  void aClientThatRenewsItsLeasesInTurnWaitsForNoTimer() {
    for (int lease = 1; lease <= 5; lease++) {
      CompletionStage<Long> renewed = renew(lease, AWAITED);
      pass(0);
      answer(lease - 1);

      assertThat(renewed).isCompletedWithValue(1_000L * lease);
    }
  }

  @Test
  void renewalsThatArriveTogetherShareACommand() {
    CompletionStage<Long> third = renew(3, AWAITED);
    CompletionStage<Long> second = renew(2, AWAITED);
    CompletionStage<Long> thirdAgain = renew(3, AWAITED);
    pass(0);
    answer(0);

    assertThat(sent).containsExactly(List.of(3L, 2L));
    assertThat(second).isCompletedWithValue(2_000L);
    assertThat(third).isCompletedWithValue(3_000L);
    assertThat(thirdAgain).isCompletedWithValue(3_000L);
  }

  @Test
  void renewalsGatherUntilTheCommandInFlightEnds() {
    renew(1, AWAITED);
    pass(0);
    CompletionStage<Long> again = renew(1, AWAITED);
    pass(0);
    renew(2, AWAITED);
    pass(0);
    assertThat(sent).hasSize(1);

    answer(0);
    assertThat(sent).containsExactly(List.of(1L), List.of(1L, 2L));
    assertThat(again).as("an earlier command does not count for a later renewal").isNotDone();
    pass(100);
    assertThat(sent).hasSize(2);
  }

  @Test
  void aLostCommandDelaysOthersBrieflyAndAnOutageQueuesFewCommands() {
    renew(1, AWAITED);
    pass(0);
    renew(2, AWAITED);
    pass(1);
    assertThat(sent).containsExactly(List.of(1L), List.of(2L));

    for (int millis = 0; millis < 5_000; millis++) {
      renew(millis, AWAITED);
      pass(1);
    }
    assertThat(sent).hasSizeBetween(25, 35);
  }

  @Test
  void aFleetStartsTwentyCommandsInASecond() {
    List<CompletionStage<Long>> renewed = new ArrayList<>();
    for (int lease = 1; lease <= 1_000; lease++) {
      renewed.add(renew(lease, PERIODIC));
      pass(lease == 1 ? 0 : 1);
      answer(sent.size() - 1);
    }
    pass(1);
    answer(sent.size() - 1);

    assertThat(sent).hasSize(21).first().isEqualTo(List.of(1L));
    assertThat(renewed).allSatisfy(each -> assertThat(each).isCompleted());
  }

  @Test
  void aFleetStartsFewerCommandsInAClusterThatAnswersSlowly() {
    renew(1, PERIODIC);
    pass(0);
    pass(15);
    answer(0);

    renew(2, PERIODIC);
    pass(134);
    assertThat(sent).hasSize(1);
    pass(1);
    assertThat(sent).hasSize(2);
  }

  @Test
  void aReturningFleetStartsFiveCommandsInASecondHoweverOftenItRepeatsItself() {
    for (int lease = 1; lease <= 1_000; lease++) {
      for (int repeat = 0; repeat < 10; repeat++) {
        renew(lease, IN_SURGE);
      }
      pass(lease == 1 ? 0 : 1);
      answer(sent.size() - 1);
    }
    pass(1);

    assertThat(sent).hasSize(6);
    assertThat(sent.stream().flatMap(List::stream)).hasSize(1_000);
  }

  @Test
  void theRenewalsOfUsersAreGatheredTooButFailAlone() {
    Principal alice = new Principal("alice", 1);
    Principal bob = new Principal("bob", 1);
    renew(9, AWAITED);
    pass(0);
    answer(0);
    CompletionStage<Long> allowed = renewals.renew(1, alice, IN_SURGE);
    CompletionStage<Long> repeated = renewals.renew(1, alice, IN_SURGE);
    CompletionStage<Long> denied = renewals.renew(1, bob, IN_SURGE);
    pass(199);
    assertThat(sent).hasSize(1);

    pass(1);
    assertThat(senders).containsExactly(Principal.NODE, alice, bob);
    results.get(2).completeExceptionally(EtcdError.PERMISSION_DENIED);
    answer(1);

    assertThat(allowed).isCompletedWithValue(1_000L);
    assertThat(repeated).isCompletedWithValue(1_000L);
    assertThat(denied).isCompletedExceptionally();
    renew(9, AWAITED);
    pass(0);
    assertThat(sent).as("nothing is in flight any more").hasSize(4);
  }

  @Test
  void aWaitingClientIsNotDelayedByAFleet() {
    renew(1, PERIODIC);
    pass(0);
    answer(0);
    renew(4, IN_SURGE);
    renew(2, PERIODIC);
    renew(3, AWAITED);
    pass(0);

    assertThat(sent).containsExactly(List.of(1L), List.of(4L, 2L, 3L));
  }

  @Test
  void onlyASurgeDelaysTheFirstRenewalsOfAStream() {
    assertThat(new RenewalPace().next(0, false)).isEqualTo(AWAITED);

    RenewalPace stream = new RenewalPace();
    long second = Duration.ofSeconds(1).toNanos();
    assertThat(stream.next(0, true)).isEqualTo(IN_SURGE);
    assertThat(stream.next(1, true)).isEqualTo(IN_SURGE);
    stream.answered();
    assertThat(stream.next(2, true)).isEqualTo(AWAITED);
    assertThat(stream.next(second, true)).isEqualTo(PERIODIC);
  }

  @Test
  void aFullCommandIsSentImmediately() {
    for (long lease = 1; lease <= KvLimits.MAX_RENEWALS + 1; lease++) {
      renew(lease, PERIODIC);
    }

    assertThat(sent).extracting(List::size).containsExactly(KvLimits.MAX_RENEWALS);
  }

  @Test
  void aRenewalThatIsRefusedFails() {
    CompletionStage<Long> renewed = renew(1, AWAITED);
    pass(0);
    results.getFirst().completeExceptionally(EtcdError.NO_LEADER);

    assertThat(renewed.handle((ttl, failure) -> failure)).isCompletedWithValue(EtcdError.NO_LEADER);
  }
}
