package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import synod.client.config.ClientSettings;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.Refusals;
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
 * A client of the store for Java programs: sessions, retries and failover are its business. Make
 * one for the whole process. Any thread may call, and no method waits but {@link #close}: for a
 * result use {@link Pending#await}.
 *
 * <p>Each operation ends by its deadline: with the store's answer, with a {@link RefusedException}
 * (certainly not applied) or, writes only, with an {@link UnknownOutcomeException}. That a
 * condition doesn't hold is an answer. {@link Pending} says on which thread callbacks run. Don't
 * modify arrays passed in before the operation has ended. Text stands for its bytes in UTF-8.
 *
 * <p>Operations in flight at the same time are concurrent; to order two operations, wait for the
 * first one.
 */
public final class SynodClient implements AutoCloseable {
  private static final Duration CLOSING = Duration.ofSeconds(5);

  /** The part of it in which leases may be revoked; if they aren't, they end by themselves. */
  private static final Duration REVOKING = Duration.ofSeconds(1);

  private final Worker worker;
  private final Scheduler scheduler;
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
  private final Revisions revisions;
  private final LeaseKeeper leases = new LeaseKeeper();

  /** A client whose operations another part of the program carries out, as an actor may. */
  public SynodClient(Worker worker) {
    this(worker, Scheduler.SYSTEM);
  }

  /** The same with another clock and other threads, as in a simulation. */
  public SynodClient(Worker worker, Scheduler scheduler) {
    this.worker = worker;
    this.scheduler = scheduler;
    this.revisions = new Revisions(this);
    worker.stopped().whenComplete((done, failure) -> refuseWaiting());
  }

  /**
   * A client that reaches the nodes over HTTP, with a thread that doesn't keep the process from
   * ending. Doesn't wait for a connection: unreachable nodes show at the first operation.
   */
  public static SynodClient connect(ClientSettings settings) {
    return new SynodClient(new HttpWorker(settings));
  }

  /** Sets a key, whatever it holds. */
  public Pending<WriteResult> put(byte[] key, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return options.lease() == 0
        ? write(
            new Command.Put(key, value, options.condition(), options.previous()),
            options.timeout(),
            SynodClient::writeResult)
        : new LeasedPut(key, value, options).submit(this);
  }

  public Pending<WriteResult> put(String key, String value, WriteOptions options) {
    return put(utf8(key), utf8(value), options);
  }

  /** Sets a key, whatever it holds. */
  public Pending<WriteResult> put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /**
   * Sets a key if nobody has changed it since it was read.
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

  /** Sets a key if nobody has changed it since it was read. */
  public Pending<WriteResult> compareAndSet(String key, long expectedRevision, String value) {
    return compareAndSet(utf8(key), expectedRevision, utf8(value));
  }

  /** Deletes a key, whatever it holds. */
  public Pending<WriteResult> delete(byte[] key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    if (options.lease() != 0) {
      throw new IllegalArgumentException("a deleted key belongs to no lease");
    }
    return write(
        new Command.Delete(key, options.condition(), options.previous()),
        options.timeout(),
        SynodClient::writeResult);
  }

  /** Deletes a key, whatever it holds. */
  public Pending<WriteResult> delete(String key) {
    return delete(utf8(key));
  }

  /** Reads a key, linearizably. */
  public Pending<KeyAnswer> get(byte[] key) {
    return get(key, ReadOptions.LINEARIZABLE);
  }

  public Pending<KeyAnswer> get(byte[] key, ReadOptions options) {
    return options.isOfPast()
        ? pending(
            reading(Selection.all(KeyRange.of(key)), options)
                .thenApply(RangeReading::result)
                .thenApply(
                    read ->
                        new KeyAnswer(
                            read.entries().isEmpty() ? null : read.entries().get(0),
                            read.revision())))
        : answer(options.operation(new Query.Get(key)), options.timeout(), KeyAnswer.class::cast);
  }

  /** Reads a key, linearizably. */
  public Pending<KeyAnswer> get(String key) {
    return get(utf8(key));
  }

  public Pending<KeyAnswer> get(String key, ReadOptions options) {
    return get(utf8(key), options);
  }

  /** Reads all keys of a range as of one revision, linearizably. They have to fit into memory. */
  public Pending<RangeResult> range(Range range) {
    return range(range, ReadOptions.LINEARIZABLE);
  }

  /**
   * @param options the timeout is that of each part, of which a large range has several
   */
  public Pending<RangeResult> range(Range range, ReadOptions options) {
    return pending(reading(range.selection(), options).thenApply(RangeReading::result));
  }

  /** The number of keys in a range, whatever its limit. */
  public Pending<Long> count(Range range, ReadOptions options) {
    return pending(reading(range.countOnly().selection(), options).thenApply(RangeReading::count));
  }

  private CompletionStage<RangeReading> reading(Selection selection, ReadOptions options) {
    Query.Range query = new Query.Range(selection, options.revision());
    return new RangeReading(this, query, options.timeout()).run(options);
  }

  /**
   * Reads a page of the keys that begin with a prefix, in the order of their bytes. For all of
   * them, of the past too, there is {@link #range}.
   *
   * @param prefix empty for all keys
   * @param after only keys after this one, the last key of the previous page; empty for the first
   *     page
   * @param limit at most this many, 1 to {@link synod.model.KvLimits#MAX_LIST_LIMIT}
   */
  public Pending<PageAnswer> list(byte[] prefix, byte[] after, int limit, ReadOptions options) {
    if (options.isOfPast()) {
      throw new IllegalArgumentException("a page is of the present; range reads the past");
    }
    return answer(
        options.operation(new Query.ListKeys(prefix, after, limit)),
        options.timeout(),
        PageAnswer.class::cast);
  }

  /** Begins a transaction; {@link Txn#commit} carries it out. */
  public Txn transaction() {
    return new Txn(this);
  }

  /**
   * Carries out a transaction in the store's own terms.
   *
   * @param timeout null for the client's setting
   */
  public Pending<TxnResult> transact(Transaction transaction, Duration timeout) {
    return pending(
        write(
                new Command.Transact(transaction),
                timeout,
                (result, slot) -> {
                  if (result instanceof Result.Transacted done) {
                    return new TxnReading(this, transaction, done, timeout)
                        .results()
                        .thenApply(
                            steps ->
                                new TxnResult(
                                    done.succeeded().get(0), done.revision(), steps, slot));
                  }
                  throw Refusals.of(result);
                })
            .thenCompose(read -> read));
  }

  /**
   * Watches the keys that begin with a prefix.
   *
   * @param prefix empty for all keys
   * @param from tells the changes from this revision on, which may lie in the past or the future; 0
   *     for those that are written from now on
   */
  public Watch watch(byte[] prefix, long from, Watch.Listener listener) {
    Watch watch = new Watch(this, prefix, listener);
    watch.begin(from);
    return watch;
  }

  /** Watches the keys that begin with a prefix; see the other method. */
  public Watch watch(String prefix, long from, Watch.Listener listener) {
    return watch(utf8(prefix), from, listener);
  }

  /**
   * Grants a lease and keeps it alive from then on.
   *
   * @param ttl at least a second. Others wait so long if this process dies; too short a one is lost
   *     when this process or the network pauses
   */
  public Pending<Lease> grantLease(Duration ttl) {
    long now = scheduler.nanoTime();
    return write(
        new Command.GrantLease(0, ttl.toMillis(), ""),
        null,
        (result, slot) -> {
          if (result instanceof Result.LeaseGranted granted) {
            return new Lease(this, granted.id(), Duration.ofMillis(granted.ttlMillis()), now);
          }
          throw Refusals.of(result);
        });
  }

  /**
   * Keeps a lease alive that was granted before, perhaps by another process. The result is a {@link
   * LeaseEndedException} if it has ended.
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
   * A lease that has no keys and that nobody else uses: one that was {@link Lease#giveBack given
   * back}, without asking the store, or else a new one.
   */
  public Pending<Lease> borrowLease(Duration ttl) {
    return leases
        .takeSpare(ttl)
        .map(lease -> pending(CompletableFuture.completedStage(lease)))
        .orElseGet(() -> grantLease(ttl));
  }

  /**
   * Deletes the changes up to a revision from the store's history, for everybody: they can't be
   * watched or read any more. The result is the last compacted revision.
   */
  public Pending<Long> compact(long revision) {
    return write(
        new Command.Compact(revision),
        null,
        (result, slot) -> {
          if (result instanceof Result.Compacted done) {
            return done.compacted();
          }
          throw Refusals.of(result);
        });
  }

  /**
   * Carries out an operation in the store's own terms, as actors and other layers pass them on.
   *
   * @param timeout null for the client's setting
   * @param whenDone called once, on the client's thread
   */
  public void execute(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    submit(whenDone, caller -> worker.submit(operation, timeout, caller));
  }

  /** Lets a read wait for its revision: see {@link Worker#await}. */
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

  /** The clock and the timers for recipes that build on this client. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** Whether this client is closed, so that it refuses everything. */
  public boolean isClosed() {
    return worker.stopped().toCompletableFuture().isDone();
  }

  Revisions revisions() {
    return revisions;
  }

  LeaseKeeper leases() {
    return leases;
  }

  /** Passes on the first outcome that is reported for an operation, and ignores others. */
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
   * Closes the client. Its leases are revoked with their keys, as those of locks. Unfinished
   * operations are refused; writes that may have been sent have an unknown outcome. Waits at most a
   * few seconds for the store.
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

  /** Converts a write's result and its slot, or throws if that is no answer to the caller. */
  interface ResultReader<T> {
    T read(Result result, long slot);
  }

  /**
   * @param timeout null for the client's setting
   */
  <T> Pending<T> write(Command command, Duration timeout, ResultReader<T> reader) {
    return submit(
        new Operation.Write(command),
        timeout,
        outcome -> {
          Outcome.Written written = (Outcome.Written) outcome;
          return reader.read(written.result(), written.slot());
        });
  }

  /**
   * @param timeout null for the client's setting
   * @param reader converts the answer, or throws if that is none to the caller
   */
  <T> Pending<T> answer(Operation read, Duration timeout, Function<Query.Answer, T> reader) {
    return submit(read, timeout, outcome -> reader.apply(((Outcome.Answered) outcome).answer()));
  }

  /**
   * @param answer converts an outcome that is neither a refusal nor unknown
   */
  private <T> Pending<T> submit(
      Operation operation, Duration timeout, Function<Outcome, T> answer) {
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

  /** The result of a stage, with its own failure instead of one that wraps it. */
  static <T> Pending<T> pending(CompletionStage<T> stage) {
    Pending<T> pending = new Pending<>();
    stage.whenComplete(
        (result, failure) -> {
          if (failure == null) {
            pending.complete(result);
          } else {
            pending.completeExceptionally(
                failure instanceof CompletionException ? failure.getCause() : failure);
          }
        });
    return pending;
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

  /** Operations that never reached the stopped worker were never sent. */
  private void refuseWaiting() {
    Outcome refused = new Outcome.Refused(Outcome.Reason.UNAVAILABLE, "the client is closed");
    waiting.forEach(caller -> caller.accept(refused));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
