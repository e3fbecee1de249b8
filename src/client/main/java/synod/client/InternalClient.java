package synod.client;

import java.time.Duration;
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
    return new SynodClient(worker, scheduler);
  }

  public static Operations operations(SynodClient client) {
    return client.operations();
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
        client.operations().read(options.operation(query), options.timeout, page),
        client.scheduler().completions());
  }

  public static Scheduler scheduler(SynodClient client) {
    return client.scheduler();
  }

  /**
   * Returns an unused lease without keys. Reuses a lease that was {@link #giveBack given back},
   * which needs no request, or else grants a new lease.
   */
  public static Pending<Lease> borrowLease(SynodClient client, Duration ttl) {
    return client
        .leases()
        .takeSpare(ttl)
        .map(Pending::completed)
        .orElseGet(() -> client.grantLease(ttl));
  }

  /** Returns a lease without keys to the pool. It is revoked if it stays unused for a minute. */
  public static void giveBack(Lease lease) {
    lease.giveBack();
  }

  /** Returns the number of leases that the client keeps alive. */
  public static int openLeases(SynodClient client) {
    return client.leases().size();
  }

  /** Returns the number of leases that were lost while in use. */
  public static long lostLeases(SynodClient client) {
    return client.leases().losses();
  }
}
