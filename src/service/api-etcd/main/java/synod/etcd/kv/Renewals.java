package synod.etcd.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import synod.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;

/**
 * Batches the lease renewals of all clients into a small number of commands. The first renewal
 * after an idle period is sent immediately. This is necessary because etcd's client abandons a
 * lease, regardless of its TTL, if the first renewal is not answered within a few seconds. Confined
 * to the event loop.
 */
final class Renewals {
  private static final Duration GATHER = Duration.ofMillis(50);

  private final Function<Command, CompletionStage<Result>> store;
  private final BiConsumer<Duration, Runnable> timer;

  /** The renewals of the next batch, by lease ID. */
  private Map<Long, CompletableFuture<Long>> waiting = new LinkedHashMap<>();

  private boolean isGathering;

  /**
   * @param store submits a command, and reports failure as an {@link EtcdError}
   * @param timer runs a task on the event loop after a delay
   */
  Renewals(Function<Command, CompletionStage<Result>> store, BiConsumer<Duration, Runnable> timer) {
    this.store = store;
    this.timer = timer;
  }

  /**
   * Renews a lease. The returned stage reports failure as an {@link EtcdError}.
   *
   * @return the lease's TTL in milliseconds, or 0 if the lease no longer exists
   */
  CompletionStage<Long> renew(long lease) {
    CompletableFuture<Long> renewed =
        waiting.computeIfAbsent(lease, first -> new CompletableFuture<>());
    if (!isGathering) {
      sendAndGather();
    } else if (waiting.size() == KvLimits.MAX_RENEWALS) {
      send();
    }
    return renewed;
  }

  private void sendAndGather() {
    isGathering = !waiting.isEmpty();
    if (isGathering) {
      timer.accept(GATHER, this::sendAndGather);
      send();
    }
  }

  private void send() {
    Map<Long, CompletableFuture<Long>> gathered = waiting;
    waiting = new LinkedHashMap<>();
    List<CompletableFuture<Long>> renewed = new ArrayList<>(gathered.values());
    store
        .apply(new Command.RenewLeases(List.copyOf(gathered.keySet())))
        .whenComplete(
            (result, failure) -> {
              for (int i = 0; i < renewed.size(); i++) {
                if (result instanceof Result.LeasesRenewed done) {
                  renewed.get(i).complete(done.ttlsMillis().get(i));
                } else {
                  renewed
                      .get(i)
                      .completeExceptionally(
                          failure == null ? EtcdErrorMapper.error(result) : failure);
                }
              }
            });
  }
}
