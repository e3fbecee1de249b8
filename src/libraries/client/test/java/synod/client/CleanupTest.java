package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import synod.client.ManualStore.Sent;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Tests that nothing is left running when a caller gives up or a listener fails. */
class CleanupTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  private final ManualStore store = new ManualStore();
  private final DefaultClient client = new DefaultClient(store, store);

  @Test
  void aLeaseThatIsGrantedAfterAnInterruptIsRevoked() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(client.grantLease(TTL)::block)
        .hasCauseInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isTrue();
    store.reply(new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1));
    assertThat(client.context().leases().size()).isZero();
    assertThat(store.sent)
        .extracting(Sent::operation)
        .containsExactly(new Operation.Write(new Command.RevokeLease(7)));
  }

  @Test
  void aRequestWhoseThreadCannotWaitNeverJoinsTheQueue() {
    SynodLock lock = client.lock("a", TTL);
    List<Callable<?>> calls =
        List.of(
            Executors.callable(lock::lock),
            lock::acquire,
            lock::tryLock,
            () -> lock.acquireAsync().block(),
            () -> lock.acquireAsync().join(),
            () -> lock.acquireAsync().thenApply(Ownership::token).join(),
            () -> lock.acquireAsync().get(1, TimeUnit.DAYS));
    for (Callable<?> call : calls) {
      assertThatThrownBy(withoutSpareThread(call)::get)
          .hasRootCauseInstanceOf(RejectedExecutionException.class);
    }

    for (int id = 1; id <= calls.size(); id++) {
      store.reply(new Outcome.Written(new Result.LeaseGranted(id, TTL.toMillis()), 1));
    }

    assertThat(store.sent)
        .allMatch(
            sent ->
                sent.operation() instanceof Operation.Write write
                    && write.command() instanceof Command.RevokeLease);
  }

  @Test
  void aWriteWhoseThreadCannotWaitHasAnUnknownOutcome() {
    assertThatThrownBy(withoutSpareThread(client.put("a", "1")::block)::get)
        .hasCauseInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aReleaseWaitsForItsResultWithoutASpareThread() {
    Ownership held = acquire(client);

    Future<?> closed = withoutSpareThread(Executors.callable(held::close));
    store.reply(new Outcome.Written(new Result.NotFound(), 3));

    assertThatThrownBy(closed::get).hasCauseInstanceOf(LockLostException.class);
  }

  /** Starts a call in a full pool, and returns when the pool has refused to replace its thread. */
  private static Future<?> withoutSpareThread(Callable<?> call) {
    CompletableFuture<Void> refused = new CompletableFuture<>();
    Predicate<ForkJoinPool> mayBlock =
        full -> {
          refused.complete(null);
          return false;
        };
    ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            mayBlock,
            1,
            TimeUnit.SECONDS);
    FutureTask<?> task = new FutureTask<>(call);
    pool.execute(task);
    refused.join();
    pool.shutdown();
    return task;
  }

  @Test
  void aRevocationThatIsRefusedForLackOfSpaceIsRepeated() {
    Pending<Lease> lease = client.grantLease(TTL);
    store.reply(new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1));
    Retries.revoke(client, lease.block());
    store.timers.clear();

    store.reply(new Outcome.Refused(Reason.QUOTA_EXCEEDED, "the disks are full"));
    store.timers.remove().run();
    store.runTasks();

    assertThat(store.sent)
        .extracting(Sent::operation)
        .containsExactly(new Operation.Write(new Command.RevokeLease(7)));
  }

  @Test
  void anExistingLeaseIsNeitherRenewedNorRevokedAfterATimeout() {
    assertThatThrownBy(client.keepLease(7).orTimeout(0, TimeUnit.SECONDS)::join)
        .hasCauseInstanceOf(TimeoutException.class);
    store.reply(new Outcome.Written(new Result.LeasesRenewed(List.of(TTL.toMillis())), 1));
    assertThat(client.context().leases().size()).isZero();
    assertThat(store.sent).isEmpty();
  }

  @Test
  void aClosingClientRevokesALeaseOnlyAfterItsCallbacksHaveRun() {
    Pending<Lease> granted = client.grantLease(TTL);
    store.reply(new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1));
    assertThat(granted.join().isAlive()).isTrue();
    CompletionStage<Integer> sentBefore = granted.join().lost().thenApply(why -> store.sent.size());

    client.closeAsync();
    assertThat(granted.join().isAlive()).isFalse();
    store.runTasks();

    assertThat(sentBefore).isCompletedWithValue(0);
    assertThat(store.sent).hasSize(1);
  }

  @Test
  void aClosingClientRetriesARenewalUntilItHasStopped() {
    Pending<Lease> granted = client.grantLease(TTL);
    store.reply(new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1));
    granted.join().setHolder(why -> new CompletableFuture<>());
    client.closeAsync();
    Runnable renewal = store.timers.remove();
    store.timers.clear();

    renewal.run();
    store.reply(new Outcome.Unknown("timed out"));
    assertThat(store.timers).hasSize(1);
    store.timers.remove().run();
    assertThat(store.sent).hasSize(1);

    store.close();
    assertThat(store.timers).isEmpty();
  }

  @Test
  void aForbiddenLeaseDoesNotPreventTheRenewalOfOtherLeases() {
    for (long id : List.of(7L, 8L)) {
      client.grantLease(TTL);
      store.reply(new Outcome.Written(new Result.LeaseGranted(id, TTL.toMillis()), 1));
    }
    store.nanos = TTL.toNanos() / 8;
    store.timers.remove().run();
    assertThat(store.sent).extracting(Sent::operation).containsExactly(renewal(7L, 8L));

    store.reply(new Outcome.Refused(Reason.PERMISSION_DENIED, "for a test"));
    assertThat(store.sent).extracting(Sent::operation).containsExactly(renewal(7L), renewal(8L));
  }

  private static Operation renewal(Long... ids) {
    return new Operation.Write(new Command.RenewLeases(List.of(ids)));
  }

  @Test
  void aClosedClientRefusesOnlyTheWritesThatItDidNotSend() {
    Pending<WriteResult> sent = client.put("a", "1");
    client.closeAsync();
    Pending<WriteResult> late = client.put("b", "2");
    store.runTasks();

    assertThatThrownBy(sent::block).isInstanceOf(UnknownOutcomeException.class);
    assertThatThrownBy(late::block).isInstanceOf(RefusedException.class);
    assertThat(store.sent).hasSize(1);
  }

  @Test
  void anErrorInAListenerEndsTheWatch() {
    Watch watch =
        client.watch(
            WatchQuery.prefix("a"),
            (changes, revision) -> {
              throw new NoClassDefFoundError();
            });
    store.reply(new Outcome.Answered(new Query.RevisionsAnswer(0, 1), 1));
    assertThat(watch.ended())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(NoClassDefFoundError.class);
  }

  @Test
  void aResultThatArrivesWithAnInterruptIsReturnedInsteadOfLeaked() {
    CompletableFuture<String> response = new CompletableFuture<>();
    CompletableFuture<Pending<String>> pending = new CompletableFuture<>();
    List<String> returned = new ArrayList<>();
    Executor blocksMeanwhile =
        completion -> {
          Thread.currentThread().interrupt();
          returned.add(pending.join().block());
        };
    pending.complete(Pending.delivered(response, blocksMeanwhile));

    response.complete("granted");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(returned).containsExactly("granted");
  }

  @Test
  void aReleaseReportsARevocationThatARenewalNoticedFirst() {
    Ownership held = acquire(client);
    store.timers.remove().run();
    Pending<Void> released = held.release();

    store.reply(new Outcome.Written(new Result.LeasesRenewed(List.of(0L)), 3));
    store.reply(new Outcome.Written(new Result.NotFound(), 4));

    assertThatThrownBy(released::block).isInstanceOf(LockLostException.class);
    assertThat(held.lost()).isCompleted();
  }

  @Test
  void noTimeRemainsOfAnOwnershipWhoseLeaseWasRevoked() {
    Ownership held = acquire(client);
    store.timers.remove().run();

    store.reply(new Outcome.Written(new Result.LeasesRenewed(List.of(0L)), 3));

    assertThat(held.remaining()).isZero();
  }

  /** The timer thread renews the leases of all clients, and a decorator may block. */
  @Test
  void aTimerNeverCallsADecorator() {
    List<String> calls = new ArrayList<>();
    SynodClient decorator =
        new ForwardingClient(client) {
          @Override
          public Pending<GetResult> get(byte[] key, ReadOptions options) {
            calls.add("get");
            return super.get(key, options);
          }

          @Override
          public Pending<Lease> grantLease(Duration ttl) {
            calls.add("grant");
            return super.grantLease(ttl);
          }
        };
    acquire(decorator);
    decorator.lock("retried").acquireAsync();
    store.reply(new Outcome.Unknown("timed out"));
    calls.clear();

    List.copyOf(store.timers).forEach(Runnable::run);
    assertThat(calls).isEmpty();

    store.runTasks();
    assertThat(calls).containsExactly("get", "grant");
  }

  /** Afterwards, the first timer renews the lock's lease. */
  private Ownership acquire(SynodClient through) {
    Pending<Ownership> granted = through.lock("a", TTL).acquireAsync();
    store.reply(new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1));
    store.reply(new Outcome.Written(new Result.Transacted(2, 1, List.of(true), List.of()), 2));
    return granted.getNow(null);
  }
}
