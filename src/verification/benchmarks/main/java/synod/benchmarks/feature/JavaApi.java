package synod.benchmarks.feature;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import synod.client.LeaderElection;
import synod.client.Lease;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.model.KeyValue;

/** Synod's Java client, whether it is remote or belongs to an embedded replica. */
record JavaApi(SynodClient client) implements Api.Complete {
  @Override
  public long put(String key, String value) {
    return client.put(key, value).block().revision();
  }

  @Override
  public long swap(String key, long revision, String value) {
    return client.compareAndSet(key, revision, value).block().revision();
  }

  @Override
  public long putAll(List<Entry> entries) {
    Txn txn = client.transaction();
    for (Entry entry : entries) {
      txn = txn.put(entry.key(), entry.value());
    }
    return txn.commit().block().revision();
  }

  @Override
  public List<Entry> getAll(List<String> keys) {
    Txn txn = client.transaction();
    for (String key : keys) {
      txn = txn.get(key);
    }
    return txn.commit().block().steps().stream()
        .map(step -> entry(step.entry().orElseThrow()))
        .toList();
  }

  @Override
  public String get(String key, long revision, boolean isStale) {
    return client.get(key, options(revision, isStale)).block().text().orElseThrow();
  }

  private static ReadOptions options(long revision, boolean isStale) {
    ReadOptions options = isStale ? ReadOptions.STALE : ReadOptions.LINEARIZABLE;
    return revision == 0 ? options : options.at(revision);
  }

  @Override
  public List<Entry> list(Range range) {
    return entries(query(range), range);
  }

  @Override
  public List<Entry> listByValue(Range range) {
    return entries(query(range).orderBy(RangeQuery.SortBy.VALUE), range);
  }

  private static RangeQuery query(Range range) {
    RangeQuery query = RangeQuery.between(range.from(), range.to());
    query = range.keysOnly() ? query.keysOnly() : query;
    return range.limit() == 0 ? query : query.limit(range.limit());
  }

  private List<Entry> entries(RangeQuery query, Range range) {
    return client.range(query, options(range.revision(), false)).block().entries().stream()
        .map(JavaApi::entry)
        .toList();
  }

  static Entry entry(KeyValue stored) {
    return new Entry(stored.keyText(), stored.text());
  }

  @Override
  public long count(Range range) {
    return client.count(query(range), options(range.revision(), false)).block();
  }

  @Override
  public long delete(Range range) {
    Txn txn = client.transaction().delete(query(range).keys());
    return txn.commit().block().steps().getFirst().deleted();
  }

  @Override
  public void compact(long revision) {
    client.compact(revision).block();
  }

  @Override
  public Stream<Entry> watch(Range range) {
    WatchQuery query = WatchQuery.between(range.from(), range.to());
    Inbox<Entry> changes = new Inbox<>();
    Watch watch =
        client.watchEach(
            range.revision() == 0 ? query : query.from(range.revision()),
            change -> changes.add(entry(change.entry().orElseThrow())));
    watch
        .ended()
        .exceptionally(
            failure -> {
              changes.fail(failure);
              return null;
            });
    watch.started().block();
    return changes.stream().onClose(watch::close);
  }

  @Override
  public Grant grant() {
    Lease lease = client.grantLease(Duration.ofSeconds(TTL_SECONDS)).block();
    return new Grant(lease.id(), () -> lease.revoke().block() > 0);
  }

  @Override
  public long renew(long id) {
    Lease lease = client.keepLease(id).block();
    lease.stopRenewing();
    return lease.ttl().toSeconds();
  }

  @Override
  public Held lock(String name, long lease) throws InterruptedException {
    return client.lock(name).acquire()::close;
  }

  @Override
  public Held campaign(String name, long lease) throws InterruptedException {
    return lead(client.election(name));
  }

  static Held lead(LeaderElection.Builder candidate) throws InterruptedException {
    LeaderElection election = candidate.start();
    election.awaitLeadership();
    return election::close;
  }

  @Override
  public void close() {
    client.close();
  }
}
