package synod.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;

/**
 * A base class for decorators, which forwards every call to another client. The default methods of
 * {@link SynodClient} call the methods of this class, so overriding one {@code put} intercepts all
 * of them, including the writes of the recipes that the decorator creates. A subclass keeps working
 * when a release adds methods to the interface.
 *
 * <p>An override reports a failure through its result, as in {@link Pending#failed}. It must not
 * throw, because the recipes call it from callbacks.
 */
public abstract class ForwardingClient implements SynodClient {
  final SynodClient delegate;

  protected ForwardingClient(SynodClient delegate) {
    this.delegate = Objects.requireNonNull(delegate, "delegate");
  }

  @Override
  public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
    return delegate.put(key, value, options);
  }

  @Override
  public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
    return delegate.delete(key, options);
  }

  @Override
  public Pending<GetResult> get(byte[] key, ReadOptions options) {
    return delegate.get(key, options);
  }

  @Override
  public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
    return delegate.range(range, options);
  }

  @Override
  public Pending<Long> count(RangeQuery range, ReadOptions options) {
    return delegate.count(range, options);
  }

  @Override
  public Pending<TxnResult> transact(Txn transaction) {
    return delegate.transact(transaction);
  }

  @Override
  public Watch watch(WatchQuery query, Watch.Listener listener) {
    return delegate.watch(query, listener);
  }

  @Override
  public Flow.Publisher<KeyChange> changes(WatchQuery query) {
    return delegate.changes(query);
  }

  @Override
  public Pending<Lease> grantLease(Duration ttl) {
    return delegate.grantLease(ttl);
  }

  @Override
  public Pending<Lease> keepLease(long id) {
    return delegate.keepLease(id);
  }

  @Override
  public Pending<Long> compact(long revision) {
    return delegate.compact(revision);
  }

  @Override
  public Pending<List<ClusterMember>> members() {
    return delegate.members();
  }

  @Override
  public Pending<HealthReport> health() {
    return delegate.health();
  }

  @Override
  public boolean isClosed() {
    return delegate.isClosed();
  }

  @Override
  public Pending<Void> closeAsync() {
    return delegate.closeAsync();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
