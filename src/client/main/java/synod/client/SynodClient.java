package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.client.config.ClientSettings;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.HttpWorker;
import synod.client.internal.Worker;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.Query;
import synod.model.Query.KeyAnswer;
import synod.model.Query.PageAnswer;
import synod.model.Result;
import synod.model.Selection;
import synod.model.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;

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
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
  private final Revisions revisions;
  private final LeaseKeeper leases = new LeaseKeeper();

  /** Creates a client whose operations are executed by the given worker, such as an actor. */
  public SynodClient(Worker worker) {
    this(worker, Scheduler.SYSTEM);
  }

  /** Creates a client with a custom clock and threads, as in a simulation. */
  public SynodClient(Worker worker, Scheduler scheduler) {
    this.worker = worker;
    this.scheduler = scheduler;
    this.revisions = new Revisions(this);
    worker.stopped().whenComplete((done, failure) -> refuseWaiting());
  }

  /**
   * Creates a client that connects to the nodes over HTTP, using one daemon thread. Does not wait
   * for a connection: if no node is reachable, the first operation fails.
   */
  public static SynodClient connect(ClientSettings settings) {
    return new SynodClient(new HttpWorker(settings));
  }

  /** Sets a key unconditionally. */
  public Pending<WriteResult> put(byte[] key, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return write(
        new Command.Put(key, value, options.condition(), options.previous(), options.lease()),
        options.timeout(),
        SynodClient::writeResult);
  }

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
    WriteOptions options = WriteOptions.DEFAULT;
    return put(
        key,
        value,
        expectedRevision == 0 ? options.ifAbsent() : options.ifRevision(expectedRevision));
  }

  /** Like {@link #compareAndSet(byte[], long, byte[])}, for strings. */
  public Pending<WriteResult> compareAndSet(String key, long expectedRevision, String value) {
    return compareAndSet(utf8(key), expectedRevision, utf8(value));
  }

  /** Deletes a key unconditionally. */
  public Pending<WriteResult> delete(byte[] key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    if (options.lease() != 0) {
      throw new IllegalArgumentException("a delete cannot have a lease");
    }
    return write(
        new Command.Delete(key, options.condition(), options.previous()),
        options.timeout(),
        SynodClient::writeResult);
  }

  /** Deletes a key unconditionally. */
  public Pending<WriteResult> delete(String key) {
    return delete(utf8(key));
  }

  /** Reads a key, linearizably. */
  public Pending<KeyAnswer> get(byte[] key) {
    return get(key, ReadOptions.LINEARIZABLE);
  }

  public Pending<KeyAnswer> get(byte[] key, ReadOptions options) {
    if (!options.isOfPast()) {
      return answer(
          options.operation(new Query.Get(key)), options.timeout(), KeyAnswer.class::cast);
    }
    return Pending.of(
        range(Range.of(KeyRange.of(key)), options)
            .thenApply(
                read ->
                    new KeyAnswer(
                        read.entries().isEmpty() ? null : read.entries().get(0), read.revision())));
  }

  /** Reads a key, linearizably. */
  public Pending<KeyAnswer> get(String key) {
    return get(utf8(key));
  }

  public Pending<KeyAnswer> get(String key, ReadOptions options) {
    return get(utf8(key), options);
  }

  /** Reads all keys of a range at one revision, linearizably. The result must fit in memory. */
  public Pending<RangeResult> range(Range range) {
    return range(range, ReadOptions.LINEARIZABLE);
  }

  /**
   * Reads all keys of a range at one revision. A large range is read in several pages, and the
   * timeout in {@code options} applies to each page.
   */
  public Pending<RangeResult> range(Range range, ReadOptions options) {
    return Pending.of(reading(range.selection(), options).thenApply(RangeReading::result));
  }

  /** Counts the keys in a range, ignoring its limit. */
  public Pending<Long> count(Range range, ReadOptions options) {
    return Pending.of(
        reading(range.countOnly().selection(), options).thenApply(RangeReading::count));
  }

  private CompletionStage<RangeReading> reading(Selection selection, ReadOptions options) {
    Query.Range query = new Query.Range(selection, options.revision());
    return new RangeReading(this, query, options.timeout()).run(options);
  }

  /**
   * Reads a page of the keys that start with a prefix, in byte order. Use {@link #range} to read
   * all keys or a past revision.
   *
   * @param prefix empty for all keys
   * @param after the last key of the previous page; empty for the first page
   * @param limit the maximum number of keys, 1 to {@link synod.model.KvLimits#MAX_LIST_LIMIT}
   * @throws IllegalArgumentException if {@code options} selects a past revision
   */
  public Pending<PageAnswer> list(byte[] prefix, byte[] after, int limit, ReadOptions options) {
    if (options.isOfPast()) {
      throw new IllegalArgumentException("list reads only the current revision; use range");
    }
    return answer(
        options.operation(new Query.ListKeys(prefix, after, limit)),
        options.timeout(),
        PageAnswer.class::cast);
  }

  /** Starts building a transaction, which {@link Txn#commit} executes. */
  public Txn transaction() {
    return new Txn(this);
  }

  /**
   * Executes a low-level transaction. {@link #transaction} offers a builder.
   *
   * @param timeout the timeout, or null for the client's default
   */
  public Pending<TxnResult> transact(Transaction transaction, @Nullable Duration timeout) {
    Pending<CompletionStage<TxnResult>> committed =
        submit(
            new Operation.Write(new Command.Transact(transaction)),
            timeout,
            outcome ->
                new TxnReading(this, transaction, (Outcome.Written) outcome, timeout).result());
    return Pending.of(committed.thenCompose(read -> read));
  }

  /**
   * Watches the keys that start with a prefix.
   *
   * @param prefix empty for all keys
   * @param from the first revision to report, which may be in the past or the future; 0 to report
   *     only new changes
   */
  public Watch watch(byte[] prefix, long from, Watch.Listener listener) {
    Watch watch = new Watch(this, prefix, listener);
    watch.begin(from);
    return watch;
  }

  /** Like {@link #watch(byte[], long, Watch.Listener)}, for a string prefix. */
  public Watch watch(String prefix, long from, Watch.Listener listener) {
    return watch(utf8(prefix), from, listener);
  }

  /**
   * Grants a lease and keeps it alive.
   *
   * @param ttl at least one second. If this process dies, the lease's keys remain for up to this
   *     long. If the TTL is too short, a process pause or network outage loses the lease
   */
  public Pending<Lease> grantLease(Duration ttl) {
    long now = scheduler.nanoTime();
    return write(
        new Command.GrantLease(0, ttl.toMillis()),
        null,
        (result, slot) -> {
          Result.LeaseGranted granted = Refusals.expect(Result.LeaseGranted.class, result);
          return new Lease(this, granted.id(), Duration.ofMillis(granted.ttlMillis()), now);
        });
  }

  /**
   * Keeps an existing lease alive, which another process may have granted. The result fails with a
   * {@link LeaseEndedException} if the lease has expired or was revoked.
   */
  public Pending<Lease> keepLease(long id) {
    long now = scheduler.nanoTime();
    return write(
        new Command.RenewLeases(List.of(id)),
        null,
        (result, slot) -> {
          if (result instanceof Result.LeasesRenewed renewed && renewed.ttlsMillis().get(0) > 0) {
            return new Lease(this, id, Duration.ofMillis(renewed.ttlsMillis().get(0)), now);
          }
          throw Refusals.of(new Result.LeaseNotFound());
        });
  }

  /**
   * Returns an unused lease without keys. Reuses a lease that was {@link Lease#giveBack given
   * back}, which needs no request, or else grants a new lease.
   */
  public Pending<Lease> borrowLease(Duration ttl) {
    return leases
        .takeSpare(ttl)
        .map(lease -> Pending.of(CompletableFuture.completedStage(lease)))
        .orElseGet(() -> grantLease(ttl));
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

  /**
   * Executes a low-level operation, for actors and other layers that forward operations.
   *
   * @param timeout the timeout, or null for the client's default
   * @param whenDone called once, on the client's thread
   */
  public void execute(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    submit(whenDone, caller -> worker.submit(operation, timeout, caller));
  }

  /** Long-polls until a node reaches the read's revision; see {@link Worker#await}. */
  void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    submit(whenDone, caller -> worker.await(read, timeout, caller));
  }

  private void submit(Consumer<Outcome> whenDone, Consumer<Waiting> send) {
    Waiting caller = new Waiting(whenDone);
    waiting.add(caller);
    send.accept(caller);
    if (isClosed()) {
      refuseWaiting();
    }
  }

  /** Returns the clock and timers for recipes that are built on this client. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** Returns whether this client is closed. A closed client refuses all operations. */
  public boolean isClosed() {
    return worker.stopped().toCompletableFuture().isDone();
  }

  Revisions revisions() {
    return revisions;
  }

  LeaseKeeper leases() {
    return leases;
  }

  /** Forwards the first outcome reported for an operation and ignores later outcomes. */
  private final class Waiting implements Consumer<Outcome> {
    private final Consumer<Outcome> whenDone;

    Waiting(Consumer<Outcome> whenDone) {
      this.whenDone = whenDone;
    }

    @Override
    public void accept(Outcome outcome) {
      if (waiting.remove(this)) {
        Pending.onClientsThread(() -> whenDone.accept(outcome));
      }
    }
  }

  /** Like {@link #close}, but doesn't wait. */
  public CompletionStage<?> closeAsync() {
    leases
        .revokeAll()
        .completeOnTimeout(null, REVOKING.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((revoked, failure) -> worker.close());
    return worker.stopped();
  }

  /**
   * Closes the client and revokes its leases, which deletes their keys and releases its locks.
   * Unfinished operations are refused, except that writes that may have been sent have an unknown
   * outcome. Blocks for at most five seconds.
   */
  @Override
  public void close() {
    try {
      closeAsync().toCompletableFuture().get(CLOSING.toMillis(), TimeUnit.MILLISECONDS);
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
    return submit(
        new Operation.Write(command),
        timeout,
        outcome -> {
          Outcome.Written written = (Outcome.Written) outcome;
          return reader.read(written.result(), written.slot());
        });
  }

  /**
   * @param timeout the timeout, or null for the client's default
   * @param reader converts the answer, or throws if it is an error
   */
  <T> Pending<T> answer(
      Operation read, @Nullable Duration timeout, Function<Query.Answer, T> reader) {
    return submit(read, timeout, outcome -> reader.apply(((Outcome.Answered) outcome).answer()));
  }

  /**
   * @param answer converts any outcome other than a refusal or an unknown outcome
   */
  private <T> Pending<T> submit(
      Operation operation, @Nullable Duration timeout, Function<Outcome, T> answer) {
    Pending<T> stage = new Pending<>();
    execute(operation, timeout, outcome -> complete(stage, outcome, answer));
    return stage;
  }

  private static <T> void complete(Pending<T> stage, Outcome outcome, Function<Outcome, T> answer) {
    if (outcome instanceof Outcome.Refused refused) {
      stage.completeExceptionally(new RefusedException(refused.reason(), refused.detail()));
    } else if (outcome instanceof Outcome.Unknown unknown) {
      stage.completeExceptionally(new UnknownOutcomeException(unknown.detail()));
    } else {
      T result;
      try {
        result = answer.apply(outcome);
      } catch (RuntimeException e) {
        stage.completeExceptionally(e);
        return;
      }
      stage.complete(result);
    }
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

  /** Refuses the operations that were never sent because the worker stopped first. */
  private void refuseWaiting() {
    Outcome refused = new Outcome.Refused(Outcome.Reason.UNAVAILABLE, "the client is closed");
    waiting.forEach(caller -> caller.accept(refused));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
