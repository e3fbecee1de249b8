package synod.store;

import java.util.List;
import java.util.Optional;
import synod.model.KeyValue;
import synod.model.internal.AccessControl;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.store.backend.NotInMemoryException;
import synod.store.backend.OrderedStore;
import synod.store.expiry.ExpiryQueries;
import synod.store.mvcc.KeyQueries;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.RangePage;
import synod.store.mvcc.ScanBudget;
import synod.store.mvcc.StepBudget;
import synod.store.mvcc.TransactionPath;

/**
 * A read-only view of the replicated state after a particular slot was applied. Later writes and
 * compactions do not affect the view, so a read is consistent no matter how long it takes.
 *
 * <p>A view retains disk space and memory until it is closed. Any thread may use it. Reads may
 * block on disk I/O, and fail if the store has been closed or replaced by a snapshot.
 */
public final class ReadView implements AutoCloseable {
  private final Shared shared;
  private boolean isClosed;

  /** Counts the open views that share a state. */
  static final class Pins {
    private int count;

    synchronized int add(int change) {
      count += change;
      return count;
    }
  }

  record Shared(
      OrderedStore.Snapshot store,
      MvccView keys,
      long applied,
      long logTime,
      AccessControl access,
      MemberAttributes attributes,
      Restores restores,
      Epoch epoch,
      Pins pins) {}

  ReadView(Shared shared) {
    this.shared = shared;
    shared.pins().add(1);
  }

  /**
   * Returns another view of the same state, which must be closed separately. This view must still
   * be open.
   */
  public ReadView pin() {
    return new ReadView(shared);
  }

  /**
   * Returns a view of the same state that never blocks: a read that needs the disk throws {@link
   * NotInMemoryException} instead. A small value that was missing is cached when another view next
   * reads it. The returned view need not be closed.
   */
  public ReadView inMemory() {
    return new ReadView(
        new Shared(
            NotInMemoryException.NO_DISK,
            keys().inMemory(),
            applied(),
            shared.logTime(),
            access(),
            attributes(),
            shared.restores(),
            epoch(),
            new Pins()));
  }

  /** Like {@link #pin}, but the scans of the returned view proceed in the steps of a pace. */
  public ReadView withBudget(StepBudget stepBudget) {
    return new ReadView(
        new Shared(
            shared.store(),
            keys().withBudget(stepBudget),
            applied(),
            shared.logTime(),
            access(),
            attributes(),
            shared.restores(),
            epoch(),
            shared.pins()));
  }

  /** The last slot applied. */
  public long applied() {
    return shared.applied();
  }

  public long revision() {
    return keys().revision();
  }

  /** The revision up to which changes are compacted. */
  public long compactedThrough() {
    return keys().compactedThrough();
  }

  /** The keys and their history. Valid until this view is closed. */
  public MvccView keys() {
    return shared.keys();
  }

  /** The users and roles in this state. */
  public AccessControl access() {
    return shared.access();
  }

  /** Estimates the heap that this view retains and does not share with a later view. */
  public long heapBeyond(ReadView later) {
    boolean sharesAccess = access().revision() == later.access().revision();
    return keys().heapBeyond(later.keys()) + (sharesAccess ? 0 : access().heapBytes());
  }

  /** The epoch whose members decide the next slot. */
  public Epoch epoch() {
    return shared.epoch();
  }

  public MemberAttributes attributes() {
    return shared.attributes();
  }

  ReadViews.Position position() {
    return new ReadViews.Position(applied(), revision(), compactedThrough(), shared.restores());
  }

  /** The restores that this store has gone through, oldest first. */
  public List<Restores.Restore> restores() {
    return shared.restores().all();
  }

  /** Answers a query, which must be within {@link KvLimits}. */
  public Query.Answer read(Query query) {
    return switch (query) {
      case Query.Revisions _ -> new Query.RevisionsAnswer(compactedThrough(), revision());
      case Query.Get get -> KeyQueries.get(keys(), get);
      case Query.Range range -> new RangePage(keys(), range).read();
      case Query.ListChanges list -> KeyQueries.changes(keys(), list);
      case Query.ListSessions list -> expiring().sessions(list);
      case Query.GetLease get -> expiring().lease(get);
      case Query.ListLeases list -> expiring().leases(list);
      case Query.OfCluster _ ->
          throw new IllegalArgumentException("the store cannot answer " + query);
    };
  }

  /** Prepares the evaluation of a read-only transaction. Does not check permissions. */
  public TransactionPath path(Transaction readOnly) {
    return new TransactionPath(readOnly, keys(), expiring()::isOpen, new ScanBudget());
  }

  /** The leases and sessions. Valid until this view is closed. */
  public ExpiryQueries expiring() {
    return new ExpiryQueries(shared.store(), shared.logTime(), revision());
  }

  /**
   * Adds the previous value to the result of a put or delete.
   *
   * @return empty if the previous value has been deleted by compaction
   */
  public Optional<Result.Applied> withPrevious(Result.Applied result) {
    if (!keys().hasChanges(result.revision())) {
      return Optional.empty();
    }
    KeyValue previous = keys().replacedBy(result.revision()).map(keys()::keyValue).orElse(null);
    return Optional.of(new Result.Applied(result.revision(), result.version(), previous));
  }

  /** Releases the view. Further calls have no effect. */
  @Override
  public synchronized void close() {
    boolean wasOpen = !isClosed;
    isClosed = true;
    if (wasOpen && shared.pins().add(-1) == 0) {
      shared.store().close();
    }
  }
}
