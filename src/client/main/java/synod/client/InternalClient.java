package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.concurrent.Worker;
import synod.model.internal.Query;

/**
 * Gives Synod's other packages access to the internals of a {@link SynodClient}.
 *
 * <p>Internal API: may change in any release.
 *
 * @hidden
 */
public final class InternalClient {
  private InternalClient() {}

  /** Creates a client whose operations are executed by the given worker, such as an actor. */
  public static SynodClient create(Worker worker) {
    return create(worker, new SystemScheduler());
  }

  /** Creates a client with a custom clock and threads, as in a simulation. */
  public static SynodClient create(Worker worker, Scheduler scheduler) {
    return new DefaultClient(worker, scheduler);
  }

  static ClientContext context(SynodClient client) {
    ClientContext context = client.context();
    if (context == null) {
      throw new IllegalArgumentException(
          "a recipe cannot run on a mock of the client: let the mock return a mock of the recipe, or use a client from synod-junit");
    }
    return context;
  }

  /**
   * Returns the log slot of a write, or of the retry that was answered, which the demo and the
   * console show.
   */
  public static long slot(WriteResult result) {
    return result.slot;
  }

  /** Like {@link #slot(WriteResult)}, for a transaction. */
  public static long slot(TxnResult result) {
    return result.slot;
  }

  public static Operations operations(SynodClient client) {
    return context(client).operations();
  }

  /**
   * Reads only the first part of a range. Unlike {@link SynodClient#range}, this needs a bounded
   * amount of memory however large the values are.
   */
  public static Pending<Query.RangeAnswer> readPage(
      SynodClient client, Query.Range query, ReadOptions options) {
    Function<Query.Answer, Query.RangeAnswer> page =
        answer -> {
          if (answer instanceof Query.Unreadable unreadable) {
            throw RangeReading.unreadable(query.revision(), unreadable);
          }
          return (Query.RangeAnswer) answer;
        };
    return Pending.delivered(
        context(client).operations().read(options.operation(query), options.timeout, page),
        context(client).scheduler().completions());
  }

  public static Scheduler scheduler(SynodClient client) {
    return context(client).scheduler();
  }

  /**
   * Returns an unused lease without keys. Reuses a lease that was {@link #giveBack given back},
   * which needs no request, or else grants a new lease.
   */
  public static Pending<Lease> borrowLease(SynodClient client, Duration ttl) {
    return context(client)
        .leases()
        .takeSpare(ttl)
        .map(Pending::completed)
        .orElseGet(() -> client.grantLease(ttl));
  }

  /**
   * Sets the holder of a borrowed lease.
   *
   * @param holder receives the reason for a loss, on a callback thread. A closing client revokes
   *     the lease only after the returned stage has completed
   */
  public static void setHolder(Lease lease, Function<String, CompletionStage<?>> holder) {
    lease.setHolder(holder);
  }

  /** Returns a lease without keys to the pool. It is revoked if it stays unused for a minute. */
  public static void giveBack(Lease lease) {
    lease.giveBack();
  }

  /** Returns the number of leases that the client keeps alive. */
  public static int openLeases(SynodClient client) {
    return context(client).leases().size();
  }

  /** Returns the number of leases that were lost while in use. */
  public static long lostLeases(SynodClient client) {
    return context(client).leases().losses();
  }
}
