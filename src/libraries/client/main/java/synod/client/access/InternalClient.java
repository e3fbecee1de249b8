package synod.client.access;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import synod.client.LeaderElection;
import synod.client.Lease;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.TxnResult;
import synod.client.WriteResult;
import synod.client.internal.ClientAccess;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.model.internal.Query;
import synod.model.recipe.QueueRule;
import synod.platform.concurrent.Worker;

/** Gives Synod's other packages access to the internals of a {@link SynodClient}. Thread-safe. */
public final class InternalClient {
  @SuppressWarnings("unchecked") // The only implementation has these type arguments.
  private static final ClientAccess<
          SynodClient, WriteResult, TxnResult, ReadOptions, LeaderElection, Ownership>
      ACCESS =
          (ClientAccess<
                  SynodClient, WriteResult, TxnResult, ReadOptions, LeaderElection, Ownership>)
              ClientAccess.get();

  private InternalClient() {}

  /** Creates a client whose operations are executed by the given worker, such as an actor. */
  public static SynodClient create(Worker worker) {
    return create(worker, new SystemScheduler());
  }

  /** Creates a client with a custom clock and threads, as in a simulation. */
  public static SynodClient create(Worker worker, Scheduler scheduler) {
    return ACCESS.create(worker, scheduler);
  }

  /**
   * Returns the log slot of a write, or of the retry that was answered, which the demo and the
   * console show.
   */
  public static long slot(WriteResult result) {
    return ACCESS.slotOfWrite(result);
  }

  /** Like {@link #slot(WriteResult)}, for a transaction. */
  public static long slot(TxnResult result) {
    return ACCESS.slotOfTransaction(result);
  }

  /**
   * Returns whether a client has no connection to a store, and so supports neither recipes nor
   * metrics.
   */
  public static boolean isMock(SynodClient client) {
    return ACCESS.isMock(client);
  }

  public static Operations operations(SynodClient client) {
    return ACCESS.operations(client);
  }

  /**
   * Reads only the first part of a range, ignoring any namespace. Unlike {@link SynodClient#range},
   * this needs a bounded amount of memory however large the values are.
   */
  public static Pending<Query.RangeAnswer> readPage(
      SynodClient client, Query.Range query, ReadOptions options) {
    return Pending.of(ACCESS.readPage(client, query, options));
  }

  /**
   * Returns a candidate's key in the queue of its election, even if it is not the leader; empty
   * while it has none. The key has the guarantees of a leadership, except that it may have
   * predecessors.
   */
  public static Optional<Ownership> place(LeaderElection candidate) {
    return ACCESS.place(candidate);
  }

  /**
   * Joins the queue of a lock or a semaphore for a simulation, whose single thread cannot block.
   *
   * @param nanos how long to wait for other holders and for an unavailable store
   */
  public static ClientAccess.Waiter<Ownership> waiter(
      SynodClient client, String name, String prefix, Duration ttl, QueueRule rule, long nanos) {
    return ACCESS.waiter(client, name, prefix, ttl, rule, nanos);
  }

  /** Completes when a key is no longer attached to a lease that is alive. */
  public static CompletionStage<Void> keyGone(SynodClient client, String key, Lease lease) {
    return ACCESS.keyGone(client, key, lease.id(), lease::isAlive);
  }

  /** Returns the number of leases that the client keeps alive. */
  public static int openLeases(SynodClient client) {
    return ACCESS.openLeases(client);
  }

  /** Returns the number of leases that were lost while in use. */
  public static long lostLeases(SynodClient client) {
    return ACCESS.lostLeases(client);
  }
}
