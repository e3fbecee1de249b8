package synod.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import synod.model.internal.Command;
import synod.model.internal.Result;

/** The leases that a client keeps alive, including a pool of spare leases without keys. */
final class LeaseKeeper {
  /** Time after which an unused spare lease is revoked. */
  static final Duration IDLE = Duration.ofMinutes(1);

  private final Set<Lease> open = ConcurrentHashMap.newKeySet();
  private final Deque<Lease> spare = new ArrayDeque<>();
  private final AtomicLong losses = new AtomicLong();

  /**
   * Executes a command whose result is a lease that renews itself.
   *
   * @param abandon receives the lease if the caller has given up, for example by cancelling
   */
  static Pending<Lease> request(
      ClientContext client,
      Command command,
      Consumer<Lease> abandon,
      Function<Result, Lease> reader) {
    CompletableFuture<Lease> response =
        client.operations().write(command, null, written -> reader.apply(written.result()));
    return Pending.owning(client.deliver(response), () -> response.thenAccept(abandon));
  }

  int size() {
    return open.size();
  }

  long losses() {
    return losses.get();
  }

  void countLoss() {
    losses.incrementAndGet();
  }

  void loseAll(Loss why) {
    open.forEach(lease -> lease.lose(why));
  }

  void add(Lease lease) {
    open.add(lease);
  }

  void remove(Lease lease) {
    open.remove(lease);
  }

  synchronized void addSpare(Lease lease) {
    spare.push(lease);
  }

  synchronized boolean removeSpare(Lease lease) {
    return spare.remove(lease);
  }

  /** Takes a live lease with this TTL from the pool, if there is one. */
  synchronized Optional<Lease> takeSpare(Duration ttl, SynodClient user) {
    for (Iterator<Lease> all = spare.iterator(); all.hasNext(); ) {
      Lease lease = all.next();
      if (!lease.isAlive()) {
        all.remove();
      } else if (lease.ttl().toMillis() == ttl.toMillis()) {
        all.remove();
        if (lease.borrow(user)) {
          return Optional.of(lease);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Revokes each selected lease after its holder has been notified. Completes when every revocation
   * has succeeded or failed. If the caller completes the result first, the remaining leases expire.
   */
  CompletableFuture<Void> revokeAll(Predicate<Lease> which) {
    List<Lease> leases = open.stream().filter(which).toList();
    CompletableFuture<Void> revoked =
        CompletableFuture.allOf(
            leases.stream()
                .map(lease -> lease.notifyAndRevoke().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    revoked.whenComplete((done, failure) -> leases.forEach(Lease::stopRenewing));
    return revoked;
  }
}
