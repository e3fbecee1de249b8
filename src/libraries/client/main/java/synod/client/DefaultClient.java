package synod.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import synod.client.internal.ClientErrorMapper;
import synod.client.thread.Scheduler;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Query.KeyAnswer;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.platform.concurrent.Worker;

/** Translates the calls of a {@link SynodClient} into operations. Thread-safe. */
final class DefaultClient implements SynodClient {
  /** Leaves room for the second that a node waits for silent members. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(3);

  private final ClientContext context;

  DefaultClient(Worker worker, Scheduler scheduler) {
    context = new ClientContext(worker, scheduler);
  }

  @Override
  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return context.write(
        new Command.Put(key, value, options.condition, options.wantsPrevious, options.lease),
        options.timeout,
        WriteResult::of);
  }

  @Override
  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    if (options.lease != 0) {
      throw new IllegalArgumentException("a delete cannot have a lease");
    }
    return context.write(
        new Command.Delete(key, options.condition, options.wantsPrevious),
        options.timeout,
        WriteResult::of);
  }

  @Override
  public Pending<GetResult> get(byte[] key, ReadOptions options) {
    if (options.isOfPast()) {
      return context.deliver(
          reading(RangeQuery.of(KeyRange.of(key)), options)
              .thenApply(RangePaginator::result)
              .thenApply(
                  read -> new GetResult(read.entries().stream().findFirst(), read.revision())));
    }
    return context.deliver(
        context
            .operations()
            .read(
                options.operation(new Query.Get(key)),
                options.timeout,
                answer ->
                    new GetResult(
                        Optional.ofNullable(((KeyAnswer) answer).found()), answer.revision())));
  }

  @Override
  public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
    return context.deliver(reading(range, options).thenApply(RangePaginator::result));
  }

  @Override
  public Pending<Long> count(RangeQuery range, ReadOptions options) {
    return context.deliver(reading(range.countOnly(), options).thenApply(RangePaginator::count));
  }

  @Override
  public Pending<TxnResult> transact(Txn transaction) {
    return commit(transaction.buildFenced(), transaction.timeout());
  }

  @Override
  public Watch watch(WatchQuery query, Watch.Listener listener) {
    Watch watch = new Watch(context, query, listener, Runnable::run);
    watch.begin();
    return watch;
  }

  @Override
  public Flow.Publisher<KeyChange> changes(WatchQuery query) {
    return subscriber -> new WatchSubscription(context, query, subscriber).begin();
  }

  @Override
  public Pending<Lease> grantLease(Duration ttl) {
    long now = context.scheduler().nanoTime();
    return LeaseKeeper.request(
        context,
        new Command.GrantLease(0, ttl.toMillis()),
        Lease::revoke,
        result -> {
          Result.LeaseGranted granted = ClientErrorMapper.expect(Result.LeaseGranted.class, result);
          return new Lease(context, granted.id(), Duration.ofMillis(granted.ttlMillis()), now);
        });
  }

  @Override
  public Pending<Lease> keepLease(long id) {
    long now = context.scheduler().nanoTime();
    return LeaseKeeper.request(
        context,
        new Command.RenewLeases(List.of(id)),
        Lease::stopRenewing,
        result -> {
          if (result instanceof Result.LeasesRenewed renewed && renewed.ttlsMillis().get(0) > 0) {
            return new Lease(context, id, Duration.ofMillis(renewed.ttlsMillis().get(0)), now);
          }
          throw ClientErrorMapper.of(new Result.LeaseNotFound());
        });
  }

  @Override
  public Pending<Long> compact(long revision) {
    return context.write(
        new Command.Compact(revision),
        null,
        written -> ClientErrorMapper.expect(Result.Compacted.class, written.result()).compacted());
  }

  @Override
  public Pending<List<ClusterMember>> members() {
    return context.deliver(
        context
            .operations()
            .read(
                new Operation.StaleRead(new Query.ListMembers(), 0),
                null,
                answer -> ((Query.MembersAnswer) answer).members()));
  }

  @Override
  public Pending<HealthReport> health() {
    // The node waits for silent members, which in an ordinary read would look like its own failure.
    // A long poll may wait, but does not fail over, so the first read finds a node that responds.
    Operation.StaleRead poll = new Operation.StaleRead(new Query.GetHealth(), 0);
    return context.deliver(
        members()
            .thenCompose(found -> context.operations().poll(poll, HEALTH_TIMEOUT))
            .thenApply(answer -> ((Query.HealthAnswer) answer).report()));
  }

  ClientContext context() {
    return context;
  }

  @Override
  public boolean isClosed() {
    return context.isClosed();
  }

  @Override
  public Pending<Void> closeAsync() {
    return context.close();
  }

  @Override
  public void close() {
    ClientContext.awaitClosed(closeAsync());
  }

  private CompletionStage<RangePaginator> reading(RangeQuery range, ReadOptions options) {
    Query.Range query = new Query.Range(range.selection(), options.revision);
    return new RangePaginator(context, query, options.timeout).run(options);
  }

  private Pending<TxnResult> commit(Transaction transaction, @Nullable Duration timeout) {
    return context.deliver(
        context
            .operations()
            .write(
                new Command.Transact(transaction),
                timeout,
                written -> new TxnReading(context, transaction, written, timeout).result())
            .thenCompose(read -> read));
  }
}
