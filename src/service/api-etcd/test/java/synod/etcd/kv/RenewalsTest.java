package synod.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import synod.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;

/** Renewals are batched into commands, and are delayed only when there are many. */
class RenewalsTest {
  /** The lease IDs in each command that was sent. */
  private final List<List<Long>> sent = new ArrayList<>();

  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final Renewals renewals = new Renewals(this::apply, (delay, task) -> timers.add(task));

  /** In this fake, a lease's TTL in seconds equals its ID. */
  private CompletionStage<Result> apply(Command command) {
    List<Long> leases = ((Command.RenewLeases) command).ids();
    sent.add(leases);
    return CompletableFuture.completedFuture(
        new Result.LeasesRenewed(leases.stream().map(lease -> 1_000 * lease).toList()));
  }

  @Test
  void aRenewalAfterAPauseIsSentAtOnce() {
    assertThat(renewals.renew(1)).isCompletedWithValue(1_000L);
    timers.remove().run();
    assertThat(timers).isEmpty();

    assertThat(renewals.renew(2)).isCompletedWithValue(2_000L);
  }

  @Test
  void laterRenewalsShareACommand() {
    renewals.renew(1);
    CompletionStage<Long> third = renewals.renew(3);
    CompletionStage<Long> second = renewals.renew(2);
    CompletionStage<Long> thirdAgain = renewals.renew(3);

    timers.remove().run();

    assertThat(sent).containsExactly(List.of(1L), List.of(3L, 2L));
    assertThat(second).isCompletedWithValue(2_000L);
    assertThat(third).isCompletedWithValue(3_000L);
    assertThat(thirdAgain).isCompletedWithValue(3_000L);
  }

  @Test
  void aFullCommandIsSentImmediately() {
    for (long lease = 1; lease <= KvLimits.MAX_RENEWALS + 2; lease++) {
      renewals.renew(lease);
    }

    assertThat(sent).extracting(List::size).containsExactly(1, KvLimits.MAX_RENEWALS);
  }

  @Test
  void aRenewalThatIsRefusedFails() {
    Renewals refused =
        new Renewals(
            command -> CompletableFuture.failedFuture(EtcdError.NO_LEADER), (delay, task) -> {});

    assertThat(refused.renew(1).handle((ttl, failure) -> failure))
        .isCompletedWithValue(EtcdError.NO_LEADER);
  }
}
