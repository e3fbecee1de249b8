package synod.benchmarks.feature;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;

/** etcd's API without a client library, as either store serves it. */
record EtcdApi(Wire wire) implements Api.Complete, Api.Backups {
  @Override
  public long put(String key, String value) {
    return wire.call(KVGrpc.getPutMethod(), putOf(key, value).build()).getHeader().getRevision();
  }

  private static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }

  @Override
  public long swap(String key, long revision, String value) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(copyFromUtf8(key))
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision);
    txn.addSuccessBuilder().setRequestPut(putOf(key, value));
    return commit(txn).getHeader().getRevision();
  }

  @Override
  public long putAll(List<Entry> entries) {
    return putAll(entries, 0);
  }

  /** Attaches the keys to a lease, unless it is 0. */
  long putAll(List<Entry> entries, long lease) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (Entry entry : entries) {
      txn.addSuccessBuilder().setRequestPut(putOf(entry.key(), entry.value()).setLease(lease));
    }
    return commit(txn).getHeader().getRevision();
  }

  @Override
  public List<Entry> getAll(List<String> keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    keys.forEach(key -> txn.addSuccessBuilder().getRequestRangeBuilder().setKey(copyFromUtf8(key)));
    return commit(txn).getResponsesList().stream()
        .map(response -> entry(response.getResponseRange().getKvs(0)))
        .toList();
  }

  private TxnResponse commit(TxnRequest.Builder txn) {
    return wire.call(KVGrpc.getTxnMethod(), txn.build());
  }

  @Override
  public String get(String key, long revision, boolean isStale) {
    RangeRequest.Builder get = RangeRequest.newBuilder().setKey(copyFromUtf8(key));
    return entry(read(get.setRevision(revision).setSerializable(isStale)).getKvs(0)).value();
  }

  @Override
  public List<Entry> list(Range range) {
    return entries(rangeOf(range));
  }

  @Override
  public List<Entry> listByValue(Range range) {
    return entries(
        rangeOf(range)
            .setSortTarget(RangeRequest.SortTarget.VALUE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND));
  }

  @Override
  public long count(Range range) {
    return read(rangeOf(range).setCountOnly(true)).getCount();
  }

  private static RangeRequest.Builder rangeOf(Range range) {
    return RangeRequest.newBuilder()
        .setKey(copyFromUtf8(range.from()))
        .setRangeEnd(copyFromUtf8(range.to()))
        .setLimit(range.limit())
        .setRevision(range.revision())
        .setKeysOnly(range.keysOnly());
  }

  private RangeResponse read(RangeRequest.Builder request) {
    return wire.call(KVGrpc.getRangeMethod(), request.build());
  }

  private List<Entry> entries(RangeRequest.Builder request) {
    return read(request).getKvsList().stream().map(EtcdApi::entry).toList();
  }

  private static Entry entry(KeyValue stored) {
    return new Entry(stored.getKey().toStringUtf8(), stored.getValue().toStringUtf8());
  }

  @Override
  public long delete(Range range) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder();
    delete.setKey(copyFromUtf8(range.from())).setRangeEnd(copyFromUtf8(range.to()));
    return wire.call(KVGrpc.getDeleteRangeMethod(), delete.build()).getDeleted();
  }

  /** Waits until the node has removed the history from its disk. */
  @Override
  public void compact(long revision) {
    wire.call(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  @Override
  public Stream<Entry> watch(Range range) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(copyFromUtf8(range.from()))
        .setRangeEnd(copyFromUtf8(range.to()))
        .setStartRevision(range.revision());
    Stream<WatchResponse> call = wire.open(WatchGrpc.getWatchMethod(), request.build());
    Iterator<WatchResponse> responses = call.iterator();
    WatchResponse first = responses.next();
    if (!first.getCreated() || first.getCanceled()) {
      call.close();
      throw new CommandFailedException("a watch was refused: " + first.getCancelReason());
    }
    return Wire.stream(responses)
        .takeWhile(response -> !response.getCanceled())
        .flatMap(response -> response.getEventsList().stream())
        .map(event -> entry(event.getKv()))
        .onClose(call::close);
  }

  @Override
  public Grant grant() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    long id = wire.call(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
    return new Grant(id, () -> wire.call(LeaseGrpc.getLeaseRevokeMethod(), revoke).hasHeader());
  }

  @Override
  public long renew(long lease) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return wire.call(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL();
  }

  @Override
  public Held lock(String name, long lease) {
    LockRequest lock = LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease).build();
    ByteString key = wire.call(LockGrpc.getLockMethod(), lock).getKey();
    UnlockRequest unlock = UnlockRequest.newBuilder().setKey(key).build();
    return () -> wire.call(LockGrpc.getUnlockMethod(), unlock);
  }

  @Override
  public Held campaign(String name, long lease) {
    CampaignRequest campaign =
        CampaignRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease).build();
    LeaderKey leader = wire.call(ElectionGrpc.getCampaignMethod(), campaign).getLeader();
    ResignRequest resign = ResignRequest.newBuilder().setLeader(leader).build();
    return () -> wire.call(ElectionGrpc.getResignMethod(), resign);
  }

  @Override
  public byte[] backup() {
    try (Stream<SnapshotResponse> parts =
        wire.open(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())) {
      return ByteString.copyFrom(parts.map(SnapshotResponse::getBlob).toList()).toByteArray();
    }
  }

  @Override
  public void close() {
    wire.close();
  }
}
