package synod.etcd.kv;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;

/**
 * Batches the lease renewals of all clients into a small number of commands. A renewal whose client
 * may be waiting for it is sent at once if no command is in flight, and otherwise when the commands
 * in flight end, or after a short pause. The periodic renewals of a fleet start at most 20 commands
 * in a second, because each command costs every member a disk sync. Confined to the event loop.
 */
final class Renewals {
  /** The minimum time between a command and a following one that has only periodic renewals. */
  private static final Duration PERIODIC_PAUSE = Duration.ofMillis(50);

  /** How long a renewal waits for each command in flight, which may be slow or lost. */
  private static final Duration PAUSE_PER_COMMAND = Duration.ofMillis(1);

  /** The renewals of one command. */
  private static final class Batch {
    final Map<Long, CompletableFuture<Long>> byLease = new LinkedHashMap<>();

    /** Whether the batch has a renewal that is not periodic. */
    boolean isAwaited;
  }

  private final Function<Command, CompletionStage<Result>> store;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanoTime;

  private Batch next = new Batch();
  private int inFlight;
  private long sentAt;

  /**
   * @param store submits a command, and reports failure as an {@link EtcdError}
   * @param timer runs a task on the event loop after a delay. With a delay of zero, the task runs
   *     after the requests that have already arrived, so that they share a command
   */
  Renewals(
      Function<Command, CompletionStage<Result>> store,
      BiConsumer<Duration, Runnable> timer,
      LongSupplier nanoTime) {
    this.store = store;
    this.timer = timer;
    this.nanoTime = nanoTime;
    sentAt = nanoTime.getAsLong() - PERIODIC_PAUSE.toNanos();
  }

  /**
   * Renews a lease. The returned stage reports failure as an {@link EtcdError}.
   *
   * @param isPeriodic whether a timer of the client has sent the renewal, so that nobody waits
   * @return the lease's TTL in milliseconds, or 0 if the lease no longer exists
   */
  CompletionStage<Long> renew(long lease, boolean isPeriodic) {
    Batch batch = next;
    boolean isFirst = batch.byLease.isEmpty();
    CompletableFuture<Long> renewed =
        batch.byLease.computeIfAbsent(lease, _ -> new CompletableFuture<>());
    if (batch.byLease.size() == KvLimits.MAX_RENEWALS) {
      send(batch);
    } else if (!isPeriodic && !batch.isAwaited) {
      batch.isAwaited = true;
      timer.accept(PAUSE_PER_COMMAND.multipliedBy(inFlight), () -> send(batch));
    } else if (isFirst) {
      long left = PERIODIC_PAUSE.toNanos() - (nanoTime.getAsLong() - sentAt);
      timer.accept(Duration.ofNanos(Math.max(0, left)), () -> send(batch));
    }
    return renewed;
  }

  /** Does nothing if the batch has already been sent. */
  private void send(Batch batch) {
    if (batch != next) {
      return;
    }
    next = new Batch();
    inFlight++;
    sentAt = nanoTime.getAsLong();
    store
        .apply(new Command.RenewLeases(List.copyOf(batch.byLease.keySet())))
        .whenComplete((result, failure) -> ended(batch, result, failure));
  }

  private void ended(Batch batch, Result result, @Nullable Throwable failure) {
    inFlight--;
    if (inFlight == 0 && next.isAwaited) {
      send(next);
    }
    int i = 0;
    for (CompletableFuture<Long> renewed : batch.byLease.values()) {
      if (result instanceof Result.LeasesRenewed done) {
        renewed.complete(done.ttlsMillis().get(i++));
      } else {
        renewed.completeExceptionally(failure == null ? EtcdErrorMapper.error(result) : failure);
      }
    }
  }
}
