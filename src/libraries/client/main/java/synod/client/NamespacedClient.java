package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import synod.client.exception.RefusedException;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Step;

/**
 * Adds a prefix to the keys of all requests, and removes it from all results. Closing it ends only
 * the leases and watches that were created through it. Thread-safe.
 */
final class NamespacedClient extends ForwardingClient {
  private final byte[] prefix;
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** Whether requests are refused. Holders may still use the store while they are notified. */
  private volatile boolean isStopped;

  NamespacedClient(SynodClient delegate, String prefix) {
    super(delegate);
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException(
          "the namespace is empty: use a prefix such as \"orders/\"");
    }
    this.prefix = prefix.getBytes(UTF_8);
  }

  @Override
  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return ifOpen(
        () ->
            super.put(stored(key), value, options)
                .map(result -> result.withEntries(this::stripPrefix)));
  }

  @Override
  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    return ifOpen(
        () ->
            super.delete(stored(key), options)
                .map(result -> result.withEntries(this::stripPrefix)));
  }

  @Override
  public Pending<GetResult> get(byte[] key, ReadOptions options) {
    return ifOpen(
        () ->
            super.get(stored(key), options)
                .map(read -> new GetResult(read.entry().map(this::stripPrefix), read.revision())));
  }

  @Override
  public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
    return ifOpen(
        () ->
            super.range(new RangeQuery(stored(range.selection())), options)
                .map(
                    read ->
                        new RangeResult(
                            stripPrefix(read.entries()), read.more(), read.revision())));
  }

  @Override
  public Pending<Long> count(RangeQuery range, ReadOptions options) {
    return ifOpen(() -> super.count(new RangeQuery(stored(range.selection())), options));
  }

  @Override
  public Pending<TxnResult> transact(Txn transaction) {
    return ifOpen(
        () -> super.transact(transaction.with(stored(transaction.build()))).map(this::stripPrefix));
  }

  @Override
  public Watch watch(WatchQuery query, Watch.Listener listener) {
    Objects.requireNonNull(listener, "listener");
    return super.watch(
        stored(query),
        (changes, revision) ->
            listener.changed(changes.stream().map(this::stripPrefix).toList(), revision));
  }

  @Override
  public Flow.Publisher<KeyChange> changes(WatchQuery query) {
    Flow.Publisher<KeyChange> changes = super.changes(stored(query));
    return subscriber ->
        changes.subscribe(new PrefixStripper(Objects.requireNonNull(subscriber, "subscriber")));
  }

  @Override
  public Pending<Lease> grantLease(Duration ttl) {
    return ifOpen(() -> super.grantLease(ttl).mapOwned(lease -> lease.usedBy(this), Lease::revoke));
  }

  @Override
  public Pending<Lease> keepLease(long id) {
    return ifOpen(
        () -> super.keepLease(id).mapOwned(lease -> lease.usedBy(this), Lease::stopRenewing));
  }

  @Override
  public Pending<Long> compact(long revision) {
    return ifOpen(() -> super.compact(revision));
  }

  @Override
  public Pending<List<ClusterMember>> members() {
    return ifOpen(super::members);
  }

  @Override
  public Pending<HealthReport> health() {
    return ifOpen(super::health);
  }

  private <T> Pending<T> ifOpen(Supplier<Pending<T>> operation) {
    return isStopped
        ? Pending.failed(new RefusedException(Reason.CLOSED, "the namespace is closed"))
        : operation.get();
  }

  @Override
  public boolean isClosed() {
    return isClosing.get() || super.isClosed();
  }

  @Override
  public Pending<Void> closeAsync() {
    ClientContext context = Internals.find(delegate);
    boolean isFirst = isClosing.compareAndSet(false, true);
    if (context == null) {
      isStopped = true;
      return Pending.of(CompletableFuture.allOf());
    }
    if (isFirst) {
      context.notifyAndRevokeLeases(Lease::hasClosedUser).thenRun(() -> stop(context));
    }
    return context.deliver(closed);
  }

  private void stop(ClientContext context) {
    isStopped = true;
    context.watches().forEach(Watch::check);
    closed.complete(null);
  }

  @Override
  public void close() {
    ClientContext.awaitClosed(closeAsync());
  }

  /** Equal views have the same locks, so that a thread can re-enter a lock through either. */
  @Override
  public boolean equals(Object other) {
    return other instanceof NamespacedClient that
        && delegate.equals(that.delegate)
        && Arrays.equals(prefix, that.prefix);
  }

  @Override
  public int hashCode() {
    return 31 * delegate.hashCode() + Arrays.hashCode(prefix);
  }

  /** An empty key stays empty, so that it is refused as it is without a namespace. */
  byte[] stored(byte[] key) {
    if (key.length == 0) {
      return key;
    }
    byte[] whole = Arrays.copyOf(prefix, prefix.length + key.length);
    System.arraycopy(key, 0, whole, prefix.length, key.length);
    return whole;
  }

  private WatchQuery stored(WatchQuery query) {
    return query.within(stored(query.keys()), () -> isStopped);
  }

  private KeyRange stored(KeyRange range) {
    if (range.isOneKey()) {
      return KeyRange.of(stored(range.key()));
    }
    return new KeyRange(
        stored(range.key().length == 0 ? KeyRange.ALL.key() : range.key()),
        range.isOpen() ? KeyRange.withPrefix(prefix).end() : stored(range.end()));
  }

  private Selection stored(Selection keys) {
    return new Selection(
        stored(keys.range()),
        keys.limit(),
        keys.sortTarget(),
        keys.descending(),
        keys.modified(),
        keys.created(),
        keys.content());
  }

  private Transaction stored(Transaction transaction) {
    return new Transaction(
        transaction.comparisons().stream().map(this::stored).toList(),
        transaction.success().stream().map(this::stored).toList(),
        transaction.failure().stream().map(this::stored).toList());
  }

  private Comparison stored(Comparison each) {
    return new Comparison(
        stored(each.range()), each.target(), each.relation(), each.number(), each.value());
  }

  private Step stored(Step step) {
    return switch (step) {
      case Transaction.Put put ->
          new Transaction.Put(
              stored(put.key()), put.value(), put.keepsValue(), put.lease(), put.wantPrevious());
      case Transaction.Delete delete ->
          new Transaction.Delete(stored(delete.range()), delete.wantPrevious());
      case Transaction.Read read -> new Transaction.Read(stored(read.selection()), read.revision());
      case Transaction.NestedTransaction transaction ->
          new Transaction.NestedTransaction(stored(transaction.transaction()));
    };
  }

  private byte[] stripPrefix(byte[] key) {
    return Arrays.copyOfRange(key, prefix.length, key.length);
  }

  private KeyValue stripPrefix(KeyValue entry) {
    return new KeyValue(
        stripPrefix(entry.key()),
        entry.value(),
        entry.createRevision(),
        entry.modRevision(),
        entry.version(),
        entry.lease());
  }

  private List<KeyValue> stripPrefix(List<KeyValue> entries) {
    return entries.stream().map(this::stripPrefix).toList();
  }

  private TxnResult stripPrefix(TxnResult result) {
    List<TxnResult.StepResult> steps =
        result.steps().stream()
            .map(
                step ->
                    new TxnResult.StepResult(
                        stripPrefix(step.entries()), step.deleted(), step.isComplete()))
            .toList();
    return new TxnResult(result.succeeded(), result.revision(), steps, result.slot);
  }

  private KeyChange stripPrefix(KeyChange change) {
    return new KeyChange(
        change.revision(),
        stripPrefix(change.key()),
        change.value(),
        change.createRevision(),
        change.version(),
        change.lease(),
        change.previous().map(this::stripPrefix));
  }

  /** Removes the prefix from the changes that a subscriber receives. */
  private final class PrefixStripper implements Flow.Subscriber<KeyChange> {
    private final Flow.Subscriber<? super KeyChange> subscriber;

    PrefixStripper(Flow.Subscriber<? super KeyChange> subscriber) {
      this.subscriber = subscriber;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscriber.onSubscribe(subscription);
    }

    @Override
    public void onNext(KeyChange change) {
      subscriber.onNext(stripPrefix(change));
    }

    @Override
    public void onError(Throwable failure) {
      subscriber.onError(failure);
    }

    @Override
    public void onComplete() {
      subscriber.onComplete();
    }
  }
}
