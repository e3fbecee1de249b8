package synod.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** etcd's Java client, with which Synod's Java client is compared. */
record JetcdApi(Client client) implements Api.Complete {
  static JetcdApi connect(String url) {
    return new JetcdApi(
        Client.builder().endpoints(url).maxInboundMessageSize(Integer.MAX_VALUE).build());
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static Entry entry(KeyValue stored) {
    return new Entry(stored.getKey().toString(UTF_8), stored.getValue().toString(UTF_8));
  }

  @Override
  public long put(String key, String value) {
    return client.getKVClient().put(bytes(key), bytes(value)).join().getHeader().getRevision();
  }

  @Override
  public long swap(String key, long revision, String value) {
    Cmp isUnchanged = new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
    return write(client.getKVClient().txn().If(isUnchanged), List.of(new Entry(key, value)));
  }

  @Override
  public long putAll(List<Entry> entries) {
    return write(client.getKVClient().txn(), entries);
  }

  private static long write(Txn txn, List<Entry> entries) {
    Op[] puts =
        entries.stream()
            .map(entry -> Op.put(bytes(entry.key()), bytes(entry.value()), PutOption.DEFAULT))
            .toArray(Op[]::new);
    return txn.Then(puts).commit().join().getHeader().getRevision();
  }

  @Override
  public List<Entry> getAll(List<String> keys) {
    Op[] gets = keys.stream().map(key -> Op.get(bytes(key), GetOption.DEFAULT)).toArray(Op[]::new);
    return client.getKVClient().txn().Then(gets).commit().join().getGetResponses().stream()
        .map(response -> entry(response.getKvs().getFirst()))
        .toList();
  }

  @Override
  public String get(String key, long revision, boolean isStale) {
    GetOption.Builder get = GetOption.builder().withRevision(revision).withSerializable(isStale);
    return entries(key, get).getFirst().value();
  }

  @Override
  public List<Entry> list(Range range) {
    return entries(range.from(), options(range));
  }

  @Override
  public List<Entry> listByValue(Range range) {
    GetOption.Builder sorted = options(range).withSortField(GetOption.SortTarget.VALUE);
    return entries(range.from(), sorted.withSortOrder(GetOption.SortOrder.ASCEND));
  }

  @Override
  public long count(Range range) {
    return read(range.from(), options(range).withCountOnly(true)).getCount();
  }

  private static GetOption.Builder options(Range range) {
    return GetOption.builder()
        .withRange(bytes(range.to()))
        .withLimit(range.limit())
        .withRevision(range.revision())
        .withKeysOnly(range.keysOnly());
  }

  private GetResponse read(String key, GetOption.Builder options) {
    return client.getKVClient().get(bytes(key), options.build()).join();
  }

  private List<Entry> entries(String key, GetOption.Builder options) {
    return read(key, options).getKvs().stream().map(JetcdApi::entry).toList();
  }

  @Override
  public long delete(Range range) {
    DeleteOption options = DeleteOption.builder().withRange(bytes(range.to())).build();
    return client.getKVClient().delete(bytes(range.from()), options).join().getDeleted();
  }

  /** Like Synod's client, this does not wait until the history is removed from the disk. */
  @Override
  public void compact(long revision) {
    client.getKVClient().compact(revision).join();
  }

  @Override
  public Stream<Entry> watch(Range range) {
    WatchOption.Builder options = WatchOption.builder().withRange(bytes(range.to()));
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    Inbox<Entry> changes = new Inbox<>();
    Watch.Watcher watcher =
        client
            .getWatchClient()
            .watch(
                bytes(range.from()),
                options.withRevision(range.revision()).withCreateNotify(true).build(),
                response -> {
                  created.complete(true);
                  response.getEvents().forEach(event -> changes.add(entry(event.getKeyValue())));
                },
                failure -> {
                  created.completeExceptionally(failure);
                  changes.fail(failure);
                });
    created.join();
    return changes.stream().onClose(watcher::close);
  }

  @Override
  public Grant grant() {
    long id = client.getLeaseClient().grant(TTL_SECONDS).join().getID();
    return new Grant(
        id, () -> client.getLeaseClient().revoke(id).join().getHeader().getRevision() > 0);
  }

  @Override
  public long renew(long lease) {
    return client.getLeaseClient().keepAliveOnce(lease).join().getTTL();
  }

  @Override
  public Held lock(String name, long lease) {
    ByteSequence key = client.getLockClient().lock(bytes(name), lease).join().getKey();
    return () -> client.getLockClient().unlock(key).join();
  }

  @Override
  public Held campaign(String name, long lease) {
    LeaderKey leader =
        client.getElectionClient().campaign(bytes(name), lease, bytes("")).join().getLeader();
    return () -> client.getElectionClient().resign(leader).join();
  }

  @Override
  public void close() {
    client.close();
  }
}
