package synod.benchmarks.feature;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import synod.benchmarks.feature.Api.Complete.Grant;
import synod.benchmarks.feature.Api.Entry;
import synod.benchmarks.feature.Api.Range;

/**
 * The keys of one measurement, under a prefix of their own. A feature chooses one of the shapes,
 * which write the keys through gRPC before the timing begins, and record what reads must return.
 */
final class Data {
  private static final String PREFIX = "features/";
  private static final int VALUE_BYTES = 180;
  private static final int FEW_KEYS = 8;
  private static final int TXN_KEYS = 125;
  private static final int TXN_BYTES = 500_000;

  /** The feature's size, whose meaning depends on the shape. */
  final int size;

  final Range range = Range.of(PREFIX);

  /** The revision of the first write of the shape. */
  final long start;

  /** The current keys. */
  List<Entry> entries = List.of();

  /** The keys as they were at {@link #pastRevision}, in the shapes that have a history. */
  List<Entry> past = List.of();

  long pastRevision;

  /** The revision of the last write of the shape. */
  long revision;

  private final EtcdApi store;
  private final List<Grant> leases = new ArrayList<>();

  Data(EtcdApi store, int size) {
    this.store = store;
    this.size = size;
    revision = mark();
    start = revision + 1;
  }

  /** Returns a new revision, by a write outside of the prefix. */
  private long mark() {
    return store.put("features-mark", "");
  }

  void none() {}

  void few() {
    write(generate(FEW_KEYS, 1), 0);
  }

  void plain() {
    write(generate(size, 1), 0);
  }

  /** Keys of 1,000 bytes, which differ only at their end. */
  void longKeys() {
    write(generate(size, 1, "segment/".repeat(123), VALUE_BYTES), 0);
  }

  void largeValues() {
    write(generate(size, 1, "", 30_000), 0);
  }

  /** Every key has been written twice. */
  void overwritten() {
    plain();
    remember();
    write(generate(size, 2), 0);
  }

  /** A few keys, each of which has {@link #size} versions after its first. */
  void manyVersions() {
    few();
    remember();
    entries = generate(FEW_KEYS, 2);
    revision = Collections.max(Calls.each(size, 32, _ -> store.putAll(entries)));
  }

  /** A queue: {@link #size} keys have been deleted, and a few keys follow them. */
  void manyDeleted() {
    List<Entry> all = generate(size + FEW_KEYS, 1);
    write(all.subList(0, size), 0);
    remember();
    store.delete(range);
    write(all.subList(size, all.size()), 0);
  }

  private void remember() {
    past = entries;
    pastRevision = revision;
  }

  /** Returns keys without writing them. Each version has other values. */
  List<Entry> generate(int count, int version) {
    return generate(count, version, "", VALUE_BYTES);
  }

  private List<Entry> generate(int count, int version, String path, int valueBytes) {
    SplittableRandom random = new SplittableRandom(version);
    byte[] bytes = new byte[valueBytes / 2];
    return IntStream.range(0, count)
        .mapToObj(
            i -> {
              random.nextBytes(bytes);
              String key = PREFIX + path + HexFormat.of().toHexDigits(i);
              return new Entry(key, HexFormat.of().formatHex(bytes));
            })
        .toList();
  }

  /** Writes keys in their order, and attaches them to a lease unless it is 0. */
  void write(List<Entry> written, long lease) {
    Entry first = written.getFirst();
    int keys = Math.min(TXN_KEYS, TXN_BYTES / (first.key().length() + first.value().length()));
    for (List<Entry> txn : batches(written, keys)) {
      revision = store.putAll(txn, lease);
    }
    entries = written;
  }

  static <T> List<List<T>> batches(List<T> all, int size) {
    return all.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  /** Grants leases that {@link #clear} revokes. */
  List<Long> leases(int count) {
    List<Grant> granted = Calls.each(count, count, _ -> store.grant());
    leases.addAll(granted);
    return granted.stream().map(Grant::id).toList();
  }

  /** Reads the keys through gRPC, to check another client's writes. */
  List<Entry> stored(Range selected) {
    return store.list(selected);
  }

  /** Removes the keys, their history and the leases, so that the next measurement has none. */
  void clear() {
    Calls.each(leases.size(), 16, i -> leases.get(i).revoke().getAsBoolean());
    store.delete(range);
    store.compact(mark());
  }
}
