package synod.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.bytes.CodecException;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.SessionId;
import synod.model.Transaction;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;
import synod.store.expiry.Sessions;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;
import synod.store.mvcc.History;
import synod.store.mvcc.KeyRecord;

/**
 * Predicts whether the state machine may block on the disk, so that the caller can move the work to
 * another thread. It may give false positives, but never false negatives.
 */
final class BlockingPredictor {
  /** Entries larger than this many bytes take as long to apply as a short disk access. */
  private static final long MAX_BYTES = 64 << 10;

  private final OrderedStore store;
  private final Sessions sessions;
  private final Leases leases;
  private final History history;
  private final Command.Visitor<Boolean> reads = new Reads();

  BlockingPredictor(OrderedStore store, Sessions sessions, Leases leases, History history) {
    this.store = store;
    this.sessions = sessions;
    this.leases = leases;
    this.history = history;
  }

  boolean mayBlock(Query query) {
    if (query instanceof Query.Get get) {
      return !isInMemory(get.key(), true);
    }
    if (query instanceof Query.Revisions) {
      return false;
    }
    return !(query instanceof Query.Range range
        && range.changes() == Query.Range.ALL_CHANGES
        && range.selection().range().isOneKey()
        && isInMemory(range.selection().range().key(), true)
        && isUnchangedSince(range.selection().range().key(), range.revision()));
  }

  /** Whether a key that is in memory can be read as of a revision without its history. */
  private boolean isUnchangedSince(byte[] key, long revision) {
    byte[] stored = revision == Query.Range.PRESENT ? null : store.get(StoreKeys.key(key));
    return stored == null || KeyRecord.decode(stored).modRevision() <= revision;
  }

  private boolean isInMemory(byte[] key, boolean withValue) {
    byte[] storeKey = StoreKeys.key(key);
    if (!store.isInMemory(storeKey) || !withValue) {
      return store.isInMemory(storeKey);
    }
    byte[] stored = store.get(storeKey);
    KeyRecord present = stored == null ? null : KeyRecord.decode(stored);
    return present == null
        || !present.isSeparate()
        || store.isInMemory(StoreKeys.value(present.modRevision(), key));
  }

  /**
   * @param entries the next entries to apply
   */
  boolean mayBlock(List<byte[]> entries) {
    long bytes = 0;
    for (byte[] entry : entries) {
      bytes += entry.length;
    }
    if (bytes > MAX_BYTES || history.isSweeping() || sessions.isForgetting()) {
      return true;
    }
    try {
      for (byte[] entry : entries) {
        if (!EntryCodec.isNoOp(entry)) {
          EntryCodec.Contents contents = EntryCodec.decode(entry);
          if (endsLeases(contents.timestampMillis(), entries.size() > 1) || mayBlock(contents)) {
            return true;
          }
        }
      }
      return false;
    } catch (CodecException e) {
      return true; // and fails when it is applied
    }
  }

  /**
   * Whether an entry with this timestamp may expire a lease.
   *
   * @param withOthers whether the entry is applied together with other entries, which may grant
   *     that lease
   */
  private boolean endsLeases(long timestamp, boolean withOthers) {
    long last = leases.logTime();
    return leases.endBefore(Math.max(timestamp, last))
        || (withOthers && timestamp > last + KvLimits.MIN_TTL_MILLIS);
  }

  private boolean mayBlock(EntryCodec.Contents entry) {
    if (sessions.expireBefore(entry.timestampMillis())) {
      return true;
    }
    Map<SessionId, Long> acknowledged = new HashMap<>();
    for (CommandCodec.Batch batch : entry.batches()) {
      for (SessionCommand sent : batch.commands()) {
        if (sent.command().accept(reads)) {
          return true;
        }
        if (sent.session() != null) {
          if (sessions.keepsResult(sent.session(), sent.sequence())) {
            return true;
          }
          acknowledged.merge(sent.session(), sent.acknowledged(), Math::max);
        }
      }
    }
    for (Map.Entry<SessionId, Long> upTo : acknowledged.entrySet()) {
      if (!sessions.areResultsInMemory(upTo.getKey(), upTo.getValue(), store)) {
        return true;
      }
    }
    return false;
  }

  /** Determines whether a command may read records from disk, other than its session's records. */
  private final class Reads implements Command.Visitor<Boolean> {
    @Override
    public Boolean put(Command.Put put) {
      return !isInMemory(put.key(), put.wantPrevious());
    }

    @Override
    public Boolean delete(Command.Delete delete) {
      return !isInMemory(delete.key(), delete.wantPrevious());
    }

    @Override
    public Boolean transact(Command.Transact transact) {
      return reads(transact.transaction());
    }

    private boolean reads(Transaction transaction) {
      return transaction.comparisons().stream()
              .anyMatch(each -> reads(each.range(), each.target() == Transaction.Target.VALUE))
          || transaction.success().stream().anyMatch(this::reads)
          || transaction.failure().stream().anyMatch(this::reads);
    }

    private boolean reads(Transaction.Step step) {
      if (step instanceof Transaction.Put put) {
        return !isInMemory(put.key(), put.value() == null);
      }
      if (step instanceof Transaction.Delete delete) {
        return reads(delete.range(), false);
      }
      return step instanceof Transaction.Nested nested && reads(nested.transaction());
    }

    private boolean reads(KeyRange range, boolean withValues) {
      return !range.isOneKey() || !isInMemory(range.key(), withValues);
    }

    @Override
    public Boolean openSession(Command.OpenSession open) {
      return false;
    }

    @Override
    public Boolean keepAlive() {
      return false;
    }

    @Override
    public Boolean closeSession() {
      return true;
    }

    @Override
    public Boolean compact(Command.Compact compact) {
      return true;
    }

    @Override
    public Boolean grantLease(Command.GrantLease grant) {
      return false;
    }

    @Override
    public Boolean renewLeases(Command.RenewLeases renewal) {
      return false;
    }

    @Override
    public Boolean revokeLease(Command.RevokeLease revocation) {
      return true;
    }

    @Override
    public Boolean raiseVersion(Command.RaiseVersion raise) {
      return false;
    }

    @Override
    public Boolean reportState(Command.ReportState report) {
      return false;
    }

    @Override
    public Boolean tick() {
      return false;
    }

    @Override
    public Boolean setAccess(Command.SetAccess change) {
      return true;
    }

    @Override
    public Boolean authorized(Command.Authorized authorized) {
      // Renewing a lease or attaching a key to it requires permission on its existing keys.
      boolean readsLease =
          !authorized.principal().equals(Principal.NODE)
              && (authorized.command() instanceof Command.RenewLeases
                  || (authorized.command() instanceof Command.Put put && put.lease() != 0)
                  || (authorized.command() instanceof Command.Transact transact
                      && transact.transaction().mayJoinLease()));
      return readsLease || authorized.command().accept(this);
    }

    @Override
    public Boolean configure(Command.Configure change) {
      return true;
    }
  }
}
