package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.client.internal.ClientAccess;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.model.internal.Query;
import synod.model.recipe.QueueRule;
import synod.platform.concurrent.Worker;

/**
 * Gives the recipes and, through {@link ClientAccess}, Synod's other packages access to the
 * internals of a client.
 */
final class Internals {
  static {
    ClientAccess.register(new Access());
  }

  private Internals() {}

  static ClientContext context(SynodClient client) {
    ClientContext context = find(client);
    if (context == null) {
      throw new IllegalArgumentException(
          "a recipe cannot run on a mock of the client: let the mock return a mock of the recipe, use a client from synod-junit, or extend ForwardingClient");
    }
    return context;
  }

  /** Looks through decorators and proxies. Returns null for a mock. */
  static @Nullable ClientContext find(SynodClient client) {
    if (client instanceof DefaultClient own) {
      return own.context();
    }
    SynodClient inner = inner(client);
    return inner == null ? null : find(inner);
  }

  /** Returns a client's key as the store knows it, with the prefixes of all namespaces. */
  static byte[] storedKey(SynodClient client, byte[] key) {
    SynodClient inner = inner(client);
    return inner == null
        ? key
        : storedKey(inner, client instanceof NamespacedClient view ? view.stored(key) : key);
  }

  /** Returns the target of a decorator or a proxy, or null if there is none. */
  @SuppressWarnings("ReferenceEquality")
  private static @Nullable SynodClient inner(SynodClient client) {
    // The fields of a generated subclass, such as a proxy or a mock, are not initialized.
    if (client instanceof ForwardingClient decorator && decorator.delegate != null) {
      return decorator.delegate;
    }
    // A proxy passes this call to its target, so the view refers to that target.
    return client.namespace("/") instanceof NamespacedClient view && view.delegate != client
        ? view.delegate
        : null;
  }

  static Operations operations(SynodClient client) {
    return context(client).operations();
  }

  static Scheduler scheduler(SynodClient client) {
    return context(client).scheduler();
  }

  /**
   * Returns an unused lease without keys. Reuses a lease that was {@link #returnToPool given back},
   * which needs no request, or else grants a new lease.
   */
  static Pending<Lease> borrowLease(SynodClient client, Duration ttl) {
    return context(client)
        .leases()
        .takeSpare(ttl, client)
        .map(Pending::completed)
        .orElseGet(() -> client.grantLease(ttl));
  }

  /**
   * Sets the holder of a borrowed lease.
   *
   * @param holder receives the reason for a loss, on a callback thread. A closing client revokes
   *     the lease only after the returned stage has completed
   */
  static void setHolder(Lease lease, Function<Loss, CompletionStage<?>> holder) {
    lease.setHolder(holder);
  }

  /** Returns a lease without keys to the pool. It is revoked if it stays unused for a minute. */
  static void returnToPool(Lease lease) {
    lease.returnToPool();
  }

  private static final class Access
      extends ClientAccess<
          SynodClient, WriteResult, TxnResult, ReadOptions, LeaderElection, Ownership> {
    @Override
    public boolean isMock(SynodClient client) {
      return find(client) == null;
    }

    @Override
    public SynodClient create(Worker worker, Scheduler scheduler) {
      return new DefaultClient(worker, scheduler);
    }

    @Override
    public Waiter<Ownership> waiter(
        SynodClient client, String name, String prefix, Duration ttl, QueueRule rule, long nanos) {
      LockQueue queue = new LockQueue(client, name, prefix, ttl, rule);
      LockRequest request = LockRequest.start(queue, queue.value(), nanos);
      return new Waiter<>(request.granted(), request::withdraw);
    }

    @Override
    public long slotOfWrite(WriteResult result) {
      return result.slot;
    }

    @Override
    public long slotOfTransaction(TxnResult result) {
      return result.slot;
    }

    @Override
    public Pending<Query.RangeAnswer> readPage(
        SynodClient client, Query.Range query, ReadOptions options) {
      Function<Query.Answer, Query.RangeAnswer> page =
          answer -> {
            if (answer instanceof Query.Unreadable unreadable) {
              throw RangePaginator.unreadable(query.revision(), unreadable);
            }
            return (Query.RangeAnswer) answer;
          };
      return Pending.delivered(
          context(client).operations().read(options.operation(query), options.timeout, page),
          context(client).scheduler().completions());
    }

    @Override
    public CompletionStage<Void> keyGone(
        SynodClient client, String key, long lease, BooleanSupplier isHeld) {
      CompletableFuture<Void> gone = new CompletableFuture<>();
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      // The end of the lease deletes the key too, so the watch always ends.
      new KeyGuard(
              client,
              bytes,
              entry -> entry.lease() == lease,
              isHeld,
              gone,
              () -> gone.complete(null))
          .start(key);
      return gone;
    }

    @Override
    public int openLeases(SynodClient client) {
      return context(client).leases().size();
    }

    @Override
    public long lostLeases(SynodClient client) {
      return context(client).leases().losses();
    }

    @Override
    public Optional<Ownership> place(LeaderElection candidate) {
      return candidate.place();
    }

    @Override
    public Operations operations(SynodClient client) {
      return Internals.operations(client);
    }
  }
}
