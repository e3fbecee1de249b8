package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.client.config.ClientSettings;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.HttpWorker;
import synod.client.internal.Operations;
import synod.client.internal.Refusals;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.concurrent.Worker;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.Transaction;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Query.KeyAnswer;
import synod.model.internal.Result;

/**
 * The Java client. It handles sessions, retries and failover. Create one instance per process. It
 * is thread-safe, and no method except {@link #close} blocks; use {@link Pending#await} to wait for
 * a result. {@link Pending} describes which threads run callbacks.
 *
 * <p>Every operation completes by its deadline: with the store's response, with a {@link
 * RefusedException} (definitely not applied) or, for writes only, with an {@link
 * UnknownOutcomeException}. A failed condition is a normal result, not an exception. Do not modify
 * an array argument until the operation has completed. Strings are encoded as UTF-8.
 *
 * <p>Operations in flight at the same time are concurrent; to order two operations, wait for the
 * first one.
 */
public final class SynodClient implements AutoCloseable {
  private static final Duration CLOSING = Duration.ofSeconds(5);

  /** The part of the close timeout spent revoking leases. Unrevoked leases expire later. */
  private static final Duration REVOKING = Duration.ofSeconds(1);

  private final Worker worker;
  private final Scheduler scheduler;
  private final Operations operations;
  private final Revisions revisions;
  private final LeaseKeeper leases = new LeaseKeeper();
  private volatile boolean isClosed;

  SynodClient(Worker worker, Scheduler scheduler) {
    this.worker = worker;
    this.scheduler = scheduler;
    this.operations = new Operations(worker);
    this.revisions = new Revisions(this);
    worker
        .stopped()
        .whenComplete(
            (done, failure) -> {
              isClosed = true;
              leases.loseAll("the client has stopped");
            });
  }

  /**
   * Creates a client that connects to the nodes over HTTP, using daemon threads. Does not wait for
   * a connection: if no node is reachable, the first operation fails.
   */
  public static SynodClient connect(ClientSettings settings) {
    return new SynodClient(new HttpWorker(settings), new SystemScheduler());
  }

  /** Sets a key unconditionally. */
  public Pending<WriteResult> put(byte[] key, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /** Sets a key with a condition, a lease or a timeout. */
  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return write(
        new Command.Put(key, value, options.condition, options.wantsPrevious, options.lease),
        options.timeout,
        SynodClient::writeResult);
  }

  /** Sets a key with a condition, a lease or a timeout. */
  public Pending<WriteResult> put(String key, String value, WriteOptions options) {
    return put(utf8(key), utf8(value), options);
  }

  /** Sets a key unconditionally. */
  public Pending<WriteResult> put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /**
   * Sets a key if it has not changed since it was read.
   *
   * @param expectedRevision the mod revision that was read; 0 if the key didn't exist
   */
  public Pending<WriteResult> compareAndSet(byte[] key, long expectedRevision, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT.ifRevision(expectedRevision));
  }

  /** Like {@link #compareAndSet(byte[], long, byte[])}, for strings. */
  public Pending<WriteResult> compareAndSet(String key, long expectedRevision, String value) {
    return compareAndSet(utf8(key), expectedRevision, utf8(value));
  }

  /** Deletes a key unconditionally. */
  public Pending<WriteResult> delete(byte[] key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /** Deletes a key with a condition or a timeout. */
  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    if (options.lease != 0) {
      throw new IllegalArgumentException("a delete cannot have a lease");
    }
    return write(
        new Command.Delete(key, options.condition, options.wantsPrevious),
        options.timeout,
        SynodClient::writeResult);
  }

  /** Deletes a key unconditionally. */
  public Pending<WriteResult> delete(String key) {
    return delete(utf8(key));
  }

  /** Deletes a key with a condition or a timeout. */
  public Pending<WriteResult> delete(String key, WriteOptions options) {
    return delete(utf8(key), options);
  }

  /** Reads a key, linearizably. */
  public Pending<GetResult> get(byte[] key) {
    return get(key, ReadOptions.LINEARIZABLE);
  }

  /** Reads a key with the given consistency, or at a past revision. */
  public Pending<GetResult> get(byte[] key, ReadOptions options) {
    if (options.isOfPast()) {
      return deliver(
          reading(RangeQuery.of(KeyRange.of(key)), options)
              .thenApply(RangeReading::result)
              .thenApply(
                  read -> new GetResult(read.entries().stream().findFirst(), read.revision())));
    }
    return deliver(
        operations.read(
            options.operation(new Query.Get(key)),
            options.timeout,
            answer ->
                new GetResult(
                    Optional.ofNullable(((KeyAnswer) answer).found()), answer.revision())));
  }

  /** Reads a key, linearizably. */
  public Pending<GetResult> get(String key) {
    return get(utf8(key));
  }

  /** Reads a key with the given consistency, or at a past revision. */
  public Pending<GetResult> get(String key, ReadOptions options) {
    return get(utf8(key), options);
  }

  /** Reads all keys of a range at one revision, linearizably. The result must fit in memory. */
  public Pending<RangeResult> range(RangeQuery range) {
    return range(range, ReadOptions.LINEARIZABLE);
  }

  /**
   * Reads all keys of a range at one revision. A large range is read in several pages, and the
   * timeout in {@code options} applies to each page.
   */
  public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
    return deliver(reading(range, options).thenApply(RangeReading::result));
  }

  /** Counts the keys in a range, ignoring its limit. */
  public Pending<Long> count(RangeQuery range, ReadOptions options) {
    return deliver(reading(range.countOnly(), options).thenApply(RangeReading::count));
  }

  private CompletionStage<RangeReading> reading(RangeQuery range, ReadOptions options) {
    Query.Range query = new Query.Range(range.selection(), options.revision);
    return new RangeReading(this, query, options.timeout).run(options);
  }

  /** Starts building a transaction, which {@link Txn#commit} executes. */
  public Txn transaction() {
    return new Txn(this);
  }

  /** Executes a transaction that was built without {@link #transaction}. */
  public Pending<TxnResult> transact(Transaction transaction) {
    return transact(transaction, null);
  }

  Pending<TxnResult> transact(Transaction transaction, @Nullable Duration timeout) {
    return deliver(
        operations
            .write(
                new Command.Transact(transaction),
                timeout,
                written -> new TxnReading(this, transaction, written, timeout).result())
            .thenCompose(read -> read));
  }

  /**
   * Watches the keys that start with a prefix.
   *
   * @param prefix empty for all keys
   * @param from the first revision to report, which may be in the past or the future; 0 to report
   *     only new changes
   */
  public Watch watch(byte[] prefix, long from, Watch.Listener listener) {
    Watch watch = new Watch(this, prefix, listener, Runnable::run);
    watch.begin(from);
    return watch;
  }

  /** Like {@link #watch(byte[], long, Watch.Listener)}, for a string prefix. */
  public Watch watch(String prefix, long from, Watch.Listener listener) {
    return watch(utf8(prefix), from, listener);
  }

  /**
   * Returns a publisher of the changes to the keys that start with a prefix. Each subscriber gets
   * its own {@link Watch}, which reads further changes only as the subscriber requests them. A
   * subscription completes when the client is closed, and fails as {@link Watch#ended} describes.
   *
   * @param prefix empty for all keys
   * @param from the first revision to report; 0 to report only new changes
   */
  public Flow.Publisher<KeyChange> changes(String prefix, long from) {
    return subscriber -> new WatchSubscription(this, utf8(prefix), subscriber).begin(from);
  }

  /**
   * Grants a lease and keeps it alive. If the result is cancelled or times out before the lease
   * arrives, the lease is revoked.
   *
   * @param ttl at least one second. If this process dies, the lease's keys remain for up to this
   *     long. If the TTL is too short, a process pause or network outage loses the lease
   */
  public Pending<Lease> grantLease(Duration ttl) {
    long now = scheduler.nanoTime();
    return LeaseKeeper.request(
        this,
        new Command.GrantLease(0, ttl.toMillis()),
        Lease::revoke,
        result -> {
          Result.LeaseGranted granted = Refusals.expect(Result.LeaseGranted.class, result);
          return new Lease(this, granted.id(), Duration.ofMillis(granted.ttlMillis()), now);
        });
  }

  /**
   * Keeps an existing lease alive, which another process may have granted. The result fails with a
   * {@link LeaseEndedException} if the lease has expired or was revoked. If the result is cancelled
   * or times out first, the lease is not kept alive.
   */
  public Pending<Lease> keepLease(long id) {
    long now = scheduler.nanoTime();
    return LeaseKeeper.request(
        this,
        new Command.RenewLeases(List.of(id)),
        Lease::stopRenewing,
        result -> {
          if (result instanceof Result.LeasesRenewed renewed && renewed.ttlsMillis().get(0) > 0) {
            return new Lease(this, id, Duration.ofMillis(renewed.ttlsMillis().get(0)), now);
          }
          throw Refusals.of(new Result.LeaseNotFound());
        });
  }

  /**
   * Compacts the store's history up to and including a revision. No client can watch or read the
   * discarded changes afterwards. The result is the last compacted revision.
   */
  public Pending<Long> compact(long revision) {
    return write(
        new Command.Compact(revision),
        null,
        (result, slot) -> Refusals.expect(Result.Compacted.class, result).compacted());
  }

  /** Returns whether this client is closed or closing, or its embedded replica has stopped. */
  public boolean isClosed() {
    return isClosed;
  }

  Operations operations() {
    return operations;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Revisions revisions() {
    return revisions;
  }

  LeaseKeeper leases() {
    return leases;
  }

  /** Like {@link #close}, but doesn't wait. */
  public Pending<Void> closeAsync() {
    isClosed = true;
    CompletableFuture<Void> revoked = leases.revokeAll();
    scheduler.later(REVOKING, () -> revoked.complete(null));
    revoked.whenComplete((done, failure) -> worker.close());
    return deliver(worker.stopped().thenAccept(stopped -> {}));
  }

  /**
   * Closes the client and revokes its leases, which deletes their keys and releases its locks.
   * Unfinished operations are refused, except that writes that may have been sent have an unknown
   * outcome. Blocks for at most five seconds.
   *
   * <p>Locks and leaderships are marked as lost and then handed over at once, even if a thread is
   * still working under them. Stop that work before closing the client.
   */
  @Override
  public void close() {
    try {
      closeAsync().get(CLOSING.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException e) {
      LoggerFactory.getLogger(SynodClient.class)
          .warn("The client has not stopped within {} s", CLOSING.toSeconds(), e);
    }
  }

  /** Converts a write's result and slot, or throws if the result is an error. */
  interface ResultReader<T> {
    T read(Result result, long slot);
  }

  /**
   * @param timeout the timeout, or null for the client's default
   */
  <T> Pending<T> write(Command command, @Nullable Duration timeout, ResultReader<T> reader) {
    return deliver(
        operations.write(
            command, timeout, written -> reader.read(written.result(), written.slot())));
  }

  /** Returns the result that application code sees, whose callbacks may block. */
  private <T> Pending<T> deliver(CompletionStage<T> response) {
    return Pending.delivered(response, scheduler.completions());
  }

  private static WriteResult writeResult(Result result, long slot) {
    if (result instanceof Result.Applied applied) {
      return new WriteResult.Applied(
          applied.revision(), applied.version(), Optional.ofNullable(applied.previous()), slot);
    }
    if (result instanceof Result.ConditionFailed failed) {
      return new WriteResult.ConditionFailed(failed.modRevision(), slot);
    }
    if (result instanceof Result.NotFound) {
      return new WriteResult.NotFound(slot);
    }
    throw Refusals.of(result);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
