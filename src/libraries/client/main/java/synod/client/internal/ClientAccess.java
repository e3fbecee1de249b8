package synod.client.internal;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.client.thread.Scheduler;
import synod.model.internal.Query;
import synod.model.recipe.QueueRule;
import synod.platform.concurrent.Worker;

/**
 * The package-private operations of {@code synod.client} that other packages need. That package
 * registers the only implementation, so it needs no public accessor. The type parameters stand for
 * its types, which this package must not depend on. Thread-safe.
 *
 * @param <C> the client
 * @param <W> the result of a write
 * @param <T> the result of a transaction
 * @param <O> the options of a read
 * @param <E> a candidate in an election
 * @param <P> an ownership
 */
public abstract class ClientAccess<C, W, T, O, E, P> {
  private static volatile @Nullable ClientAccess<?, ?, ?, ?, ?, ?> registered;

  public static void register(ClientAccess<?, ?, ?, ?, ?, ?> access) {
    registered = access;
  }

  public static ClientAccess<?, ?, ?, ?, ?, ?> get() {
    try {
      Class.forName("synod.client.Internals");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the client's jar is incomplete", e);
    }
    return Objects.requireNonNull(registered);
  }

  public abstract C create(Worker worker, Scheduler scheduler);

  public abstract boolean isMock(C client);

  public abstract Operations operations(C client);

  public abstract CompletionStage<Query.RangeAnswer> readPage(
      C client, Query.Range query, O options);

  public abstract long slotOfWrite(W result);

  public abstract long slotOfTransaction(T result);

  public abstract CompletionStage<Void> keyGone(
      C client, String key, long lease, BooleanSupplier isHeld);

  public abstract int openLeases(C client);

  public abstract long lostLeases(C client);

  public abstract Optional<P> place(E candidate);

  public abstract Waiter<P> waiter(
      C client, String name, String prefix, Duration ttl, QueueRule rule, long nanos);

  /** The request on which a lock or a semaphore blocks, and the action that gives it up. */
  public record Waiter<P>(CompletionStage<Optional<P>> granted, Runnable withdrawal) {}
}
