package synod.api.etcd.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.api.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Result;

/**
 * Gathers the lease renewals of all clients into a small number of batches, because each batch
 * costs every member a disk sync. A renewal's {@link Urgency} says how long it may wait for others.
 * The slower the cluster answers, the larger the batches become. Confined to the event loop.
 *
 * <p>Invariant: a renewal is answered only by a batch that was sent after it had arrived, so that
 * its client may count the TTL from its own request. Repeated renewals of a lease that wait
 * together share one entry.
 */
final class Renewals {
  /**
   * How long a renewal waits for a batch in flight, which may be slow or lost. Each further batch
   * in flight doubles it.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(1);

  /** Leaves time for the answer before etcd's client repeats its renewal, which is after 500 ms. */
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  /** Batches that nobody waits for keep the cluster busy for at most one part in this many. */
  private static final int LATENCIES = 10;

  enum Urgency {
    /** The client may be waiting, so the renewal waits only for the batches in flight. */
    AWAITED(Duration.ZERO),

    /** A timer of the client has sent the renewal, so nobody waits. */
    PERIODIC(Duration.ofMillis(50)),

    /** The client is one of many that arrive at once, and the node needs its time for them. */
    IN_SURGE(MAX_PAUSE);

    /** The minimum time after the previous batch at which such a renewal starts another one. */
    private final Duration spacing;

    Urgency(Duration spacing) {
      this.spacing = spacing;
    }
  }

  private record Renewal(long lease, Principal client) {}

  private static final class Batch {
    final Map<Renewal, CompletableFuture<Long>> renewals = new LinkedHashMap<>();

    /** That of the most urgent renewal; null while the batch is empty. */
    @Nullable Urgency urgency;
  }

  private final BiFunction<Command, Principal, CompletionStage<Result>> store;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanoTime;

  private Batch next = new Batch();
  private int inFlight;
  private long sentAt;

  /** How long the last batch has taken, in nanoseconds. */
  private long latency;

  /**
   * @param store submits a command, and reports failure as an {@link EtcdError}
   * @param timer runs a task on the event loop after a delay. With a delay of zero, the task runs
   *     after the requests that have already arrived, so that they share a batch
   */
  Renewals(
      BiFunction<Command, Principal, CompletionStage<Result>> store,
      BiConsumer<Duration, Runnable> timer,
      LongSupplier nanoTime) {
    this.store = store;
    this.timer = timer;
    this.nanoTime = nanoTime;
    sentAt = nanoTime.getAsLong() - MAX_PAUSE.toNanos();
  }

  /**
   * Renews a lease. The returned stage reports failure as an {@link EtcdError}.
   *
   * @param client {@link Principal#NODE} if no permission has to be checked
   * @return the lease's TTL in milliseconds, or 0 if the lease no longer exists
   */
  CompletionStage<Long> renew(long lease, Principal client, Urgency urgency) {
    Batch batch = next;
    CompletableFuture<Long> renewed =
        batch.renewals.computeIfAbsent(new Renewal(lease, client), _ -> new CompletableFuture<>());
    if (batch.renewals.size() == KvLimits.MAX_RENEWALS) {
      send(batch);
    } else if (batch.urgency == null || urgency.compareTo(batch.urgency) < 0) {
      batch.urgency = urgency;
      timer.accept(pause(urgency), () -> send(batch));
    }
    return renewed;
  }

  private Duration pause(Urgency urgency) {
    long idle = urgency == Urgency.AWAITED ? 0 : Math.min(LATENCIES * latency, MAX_PAUSE.toNanos());
    long spacing = Math.max(urgency.spacing.toNanos(), idle) - (nanoTime.getAsLong() - sentAt);
    long backoff = inFlight == 0 ? 0 : FIRST_PAUSE.toNanos() << Math.min(inFlight - 1, 30);
    return Duration.ofNanos(Math.min(Math.max(spacing, backoff), MAX_PAUSE.toNanos()));
  }

  /**
   * Does nothing if the batch has already been sent. One denied lease fails its whole command, so a
   * renewal whose permission must be checked has a command of its own. The gateway submits the
   * commands together.
   */
  private void send(Batch batch) {
    if (batch != next) {
      return;
    }
    next = new Batch();
    inFlight++;
    long now = nanoTime.getAsLong();
    sentAt = now;
    List<CompletableFuture<?>> commands = new ArrayList<>();
    Map<Long, CompletableFuture<Long>> unchecked = new LinkedHashMap<>();
    batch.renewals.forEach(
        (renewal, renewed) -> {
          if (renewal.client().equals(Principal.NODE)) {
            unchecked.put(renewal.lease(), renewed);
          } else {
            commands.add(submit(renewal.client(), Map.of(renewal.lease(), renewed)));
          }
        });
    if (!unchecked.isEmpty()) {
      commands.add(submit(Principal.NODE, unchecked));
    }
    CompletableFuture.allOf(commands.toArray(CompletableFuture<?>[]::new))
        .whenComplete((_, _) -> ended(now));
  }

  private CompletableFuture<?> submit(Principal client, Map<Long, CompletableFuture<Long>> leases) {
    return store
        .apply(new Command.RenewLeases(List.copyOf(leases.keySet())), client)
        .whenComplete((result, failure) -> answer(leases.values(), result, failure))
        .toCompletableFuture();
  }

  private static void answer(
      Iterable<CompletableFuture<Long>> renewals, Result result, @Nullable Throwable failure) {
    int i = 0;
    for (CompletableFuture<Long> renewed : renewals) {
      if (result instanceof Result.LeasesRenewed done) {
        renewed.complete(done.ttlsMillis().get(i++));
      } else {
        renewed.completeExceptionally(failure == null ? EtcdErrorMapper.error(result) : failure);
      }
    }
  }

  private void ended(long since) {
    latency = nanoTime.getAsLong() - since;
    inFlight--;
    if (inFlight == 0 && next.urgency == Urgency.AWAITED) {
      send(next);
    }
  }
}
