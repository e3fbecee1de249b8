package synod.benchmarks.feature;

import static java.util.Collections.nCopies;
import static synod.benchmarks.feature.Calls.each;
import static synod.benchmarks.feature.Feature.CALLS;
import static synod.benchmarks.feature.Work.returning;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.benchmarks.feature.Api.Backups;
import synod.benchmarks.feature.Api.Complete;
import synod.benchmarks.feature.Api.Connected;
import synod.benchmarks.feature.Api.Entry;
import synod.benchmarks.feature.Api.History;
import synod.benchmarks.feature.Api.Range;
import synod.benchmarks.feature.Api.Scripts;

/**
 * The table of features. Each is written once, against the calls of {@link Api}. In a name, x24
 * means 24 calls in flight, or 24 contenders.
 */
public final class Features {
  private static final String KEYS = "keys";
  private static final String VERSIONS = "versions";
  private static final String DELETED = "deleted keys";
  private static final int TXN_KEYS = 40;
  private static final int PAGE_KEYS = 150;
  private static final int DELIVERED = 12;

  static final List<Feature<?>> ALL =
      List.of(
          write("put", 15, CALLS, Api.class, Data::none, puts(1)),
          write("put x24", 72, CALLS, Connected.class, Data::none, puts(24)),
          write("compare and set", 8, CALLS, Api.class, Data::few, Features::swaps),
          read("get", 20, CALLS, Api.class, Data::few, gets(1, false)),
          read("get x24", 120, CALLS, Connected.class, Data::few, gets(24, false)),
          read("stale get", 40, CALLS, Api.class, Data::few, gets(1, true)),
          read("get an old version", 150, VERSIONS, Api.class, Data::manyVersions, Features::old),
          write("transactions of 40 puts", 800, KEYS, Complete.class, Data::none, Features::putAll),
          read("transactions of 40 gets", 800, KEYS, Complete.class, Data::plain, Features::getAll),
          write("load a script", 400, KEYS, Scripts.class, Data::none, Features::load),
          read("list", 700, KEYS, Api.class, Data::plain, Features::list),
          read("list long keys", 200, KEYS, Api.class, Data::longKeys, Features::listKeys),
          read("list values of 30 KB", 15, KEYS, Api.class, Data::largeValues, Features::list),
          read("list the past", 400, KEYS, Api.class, Data::overwritten, Features::listPast),
          read(
              "list the past in pages",
              700,
              KEYS,
              Connected.class,
              Data::overwritten,
              Features::pages),
          read("list rewritten keys", 150, VERSIONS, Api.class, Data::manyVersions, Features::list),
          read(
              "list after deletions", 1_500, DELETED, Api.class, Data::manyDeleted, Features::list),
          read("sort by value", 1_200, KEYS, Complete.class, Data::plain, Features::sort),
          read("count", 1_500, KEYS, Api.class, Data::plain, Features::count),
          write("delete a prefix", 800, KEYS, Api.class, Data::plain, Features::delete),
          write("delete long keys", 200, KEYS, Api.class, Data::longKeys, Features::delete),
          read("create watches", 25, "watches", Complete.class, Data::none, Features::watches),
          write("deliver 12 puts", 25, "watches", Complete.class, Data::none, Features::deliver),
          read("replay changes", 1_200, KEYS, History.class, Data::plain, Features::replay),
          read(
              "replay versions",
              150,
              VERSIONS,
              History.class,
              Data::manyVersions,
              Features::replayVersions),
          write("grant and revoke x8", 16, "leases", Complete.class, Data::none, Features::grants),
          read("renew a lease", 2, CALLS, Complete.class, Data::none, renewals(1)),
          read("renew leases x24", 24, CALLS, Complete.class, Data::none, renewals(24)),
          write("revoke a lease", 800, KEYS, Complete.class, Data::none, Features::revoke),
          write(
              "compact versions",
              60,
              VERSIONS,
              Complete.class,
              Data::manyVersions,
              Features::compact),
          write(
              "compact deletions",
              600,
              DELETED,
              Complete.class,
              Data::manyDeleted,
              Features::compact),
          read("backup", 1_500, KEYS, Backups.class, Data::plain, Features::backup),
          write("lock x6", 6, "turns", Complete.class, Data::none, Recipes::lock),
          write("election x6", 6, "turns", Complete.class, Data::none, Recipes::election),
          write("etcdLock x6", 6, "turns", JavaApi.class, Data::none, Recipes::etcdLock),
          write("etcdElection x6", 6, "turns", JavaApi.class, Data::none, Recipes::etcdElection),
          write("read-write lock x6", 6, "turns", JavaApi.class, Data::none, Recipes::readWrite),
          write("semaphore of 2 x6", 6, "turns", JavaApi.class, Data::none, Recipes::semaphore),
          write("join a group", 8, "members", JavaApi.class, Data::none, Recipes::group),
          write("ephemeral keys x6", 20, KEYS, JavaApi.class, Data::none, Recipes::ephemeral),
          write("counter x6", 30, CALLS, JavaApi.class, Data::none, Recipes::counter),
          write("update typed keys x6", 30, KEYS, JavaApi.class, Data::plain, Recipes::update),
          read("fill a cache", 1_200, KEYS, JavaApi.class, Data::plain, Recipes::cache));

  private Features() {}

  /** Returns the names of the features in which the pattern is found. */
  public static List<String> names(Pattern pattern) {
    return ALL.stream().map(Feature::name).filter(pattern.asPredicate()).toList();
  }

  private static <A extends Api> Feature<A> read(
      String name,
      int size,
      String unit,
      Class<A> needs,
      Consumer<Data> shape,
      BiFunction<A, Data, Work<?>> work) {
    return new Feature<>(name, size, unit, needs, shape, true, work);
  }

  private static <A extends Api> Feature<A> write(
      String name,
      int size,
      String unit,
      Class<A> needs,
      Consumer<Data> shape,
      BiFunction<A, Data, Work<?>> work) {
    return new Feature<>(name, size, unit, needs, shape, false, work);
  }

  /** Checks that each call has returned a new revision, and that the keys are stored. */
  private static Work<?> writing(
      Data data, List<Entry> entries, int count, int inFlight, Calls.Call<Long> call) {
    return Work.of(
        () -> each(count, inFlight, call),
        revisions ->
            revisions.stream().allMatch(revision -> revision > data.revision)
                && data.stored(data.range).equals(entries));
  }

  private static <A extends Api> BiFunction<A, Data, Work<?>> puts(int inFlight) {
    return (api, data) -> {
      List<Entry> all = data.generate(data.size, 1);
      return writing(
          data, all, all.size(), inFlight, i -> api.put(all.get(i).key(), all.get(i).value()));
    };
  }

  private static Work<?> putAll(Complete api, Data data) {
    List<Entry> all = data.generate(data.size, 1);
    List<List<Entry>> txns = Data.batches(all, TXN_KEYS);
    return writing(data, all, txns.size(), 3, i -> api.putAll(txns.get(i)));
  }

  /** Each write depends on the revision that the previous one has returned. */
  private static Work<?> swaps(Api api, Data data) {
    String key = data.entries.getFirst().key();
    return Work.of(
        () -> {
          long revision = data.revision;
          for (int i = 1; i <= data.size; i++) {
            revision = api.swap(key, revision, "v" + i);
          }
          return revision;
        },
        revision ->
            revision == data.revision + data.size
                && data.stored(data.range).contains(new Entry(key, "v" + data.size)));
  }

  private static Work<?> load(Scripts api, Data data) {
    List<Entry> all = data.generate(data.size, 1);
    return Work.of(
        () -> {
          api.load(all);
          return all;
        },
        loaded -> data.stored(data.range).equals(loaded));
  }

  private static <A extends Api> BiFunction<A, Data, Work<?>> gets(int inFlight, boolean isStale) {
    return (api, data) -> {
      List<Entry> read =
          IntStream.range(0, data.size)
              .mapToObj(i -> data.entries.get(i % data.entries.size()))
              .toList();
      return returning(
          read.stream().map(Entry::value).toList(),
          () -> each(data.size, inFlight, i -> api.get(read.get(i).key(), 0, isStale)));
    };
  }

  private static Work<?> old(Api api, Data data) {
    Entry old = data.past.getLast();
    return returning(old.value(), () -> api.get(old.key(), data.pastRevision, false));
  }

  private static Work<?> getAll(Complete api, Data data) {
    List<List<String>> txns =
        Data.batches(data.entries.stream().map(Entry::key).toList(), TXN_KEYS);
    return returning(
        Data.batches(data.entries, TXN_KEYS),
        () -> each(txns.size(), 3, i -> api.getAll(txns.get(i))));
  }

  private static Work<?> list(Api api, Data data) {
    return returning(data.entries, () -> api.list(data.range));
  }

  private static Work<?> listKeys(Api api, Data data) {
    List<Entry> keys = data.entries.stream().map(entry -> new Entry(entry.key(), "")).toList();
    return returning(keys, () -> api.list(data.range.withoutValues()));
  }

  private static Work<?> listPast(Api api, Data data) {
    return returning(data.past, () -> api.list(data.range.at(data.pastRevision)));
  }

  private static Work<?> pages(Connected api, Data data) {
    Range first = data.range.at(data.pastRevision).first(PAGE_KEYS);
    return returning(
        data.past,
        () -> {
          List<Entry> page = api.list(first);
          List<Entry> all = new ArrayList<>(page);
          while (page.size() == PAGE_KEYS) {
            page = api.list(first.after(page));
            all.addAll(page);
          }
          return all;
        });
  }

  private static Work<?> sort(Complete api, Data data) {
    List<Entry> least =
        data.entries.stream().sorted(Comparator.comparing(Entry::value)).limit(20).toList();
    return returning(least, () -> api.listByValue(data.range.first(20)));
  }

  private static Work<?> count(Api api, Data data) {
    return returning((long) data.size, () -> api.count(data.range));
  }

  private static Work<?> delete(Api api, Data data) {
    return Work.of(
        () -> api.delete(data.range),
        deleted -> deleted == data.size && data.stored(data.range).isEmpty());
  }

  /** Each client checks that its watch is confirmed. */
  private static Work<?> watches(Complete api, Data data) {
    List<Stream<Entry>> open = new ArrayList<>();
    return Work.of(
            () ->
                open.addAll(
                    each(data.size, 8, i -> api.watch(Range.of(data.range.prefix() + i + "/")))),
            _ -> open.size() == data.size)
        .thenRun(() -> open.forEach(Stream::close));
  }

  private static Work<?> deliver(Complete api, Data data) {
    List<Entry> puts = data.generate(DELIVERED, 1);
    List<Stream<Entry>> open = each(data.size, 8, _ -> api.watch(data.range));
    return returning(
            nCopies(data.size, puts),
            () -> {
              for (Entry put : puts) {
                api.put(put.key(), put.value());
              }
              return each(data.size, 8, i -> open.get(i).limit(DELIVERED).toList());
            })
        .thenRun(() -> open.forEach(Stream::close));
  }

  private static Work<?> replay(History api, Data data) {
    return replaying(api, data.range.at(data.start), data.entries);
  }

  private static Work<?> replayVersions(History api, Data data) {
    List<Entry> versions = nCopies(data.size, data.entries).stream().flatMap(List::stream).toList();
    return replaying(api, data.range.at(data.pastRevision + 1), versions);
  }

  private static Work<?> replaying(History api, Range range, List<Entry> expected) {
    return returning(
        expected,
        () -> {
          try (Stream<Entry> changes = api.watch(range)) {
            return changes.limit(expected.size()).toList();
          }
        });
  }

  private static Work<?> grants(Complete api, Data data) {
    return returning(
        nCopies(data.size, true),
        () -> each(data.size, 8, _ -> api.grant().revoke().getAsBoolean()));
  }

  private static BiFunction<Complete, Data, Work<?>> renewals(int inFlight) {
    return (api, data) -> {
      List<Long> leases = data.leases(inFlight);
      return returning(
          nCopies(data.size, Api.TTL_SECONDS),
          () -> each(data.size, inFlight, i -> api.renew(leases.get(i % inFlight))));
    };
  }

  private static Work<?> revoke(Complete api, Data data) {
    Complete.Grant lease = api.grant();
    data.write(data.generate(data.size, 1), lease.id());
    return Work.of(
        lease.revoke()::getAsBoolean, isRevoked -> isRevoked && data.stored(data.range).isEmpty());
  }

  private static Work<?> compact(Complete api, Data data) {
    return Work.of(
        () -> {
          api.compact(data.revision);
          return data.revision;
        },
        _ -> isCompacted(data) && data.stored(data.range).equals(data.entries));
  }

  private static boolean isCompacted(Data data) {
    try {
      data.stored(data.range.at(data.pastRevision));
      return false;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.OUT_OF_RANGE;
    }
  }

  /** A snapshot holds the values uncompressed, and ends with the SHA-256 of its other bytes. */
  private static Work<?> backup(Backups api, Data data) {
    long valueBytes = data.entries.stream().mapToLong(entry -> entry.value().length()).sum();
    return Work.of(
        api::backup,
        file -> {
          MessageDigest sha = Calls.unchecked(() -> MessageDigest.getInstance("SHA-256"));
          int end = file.length - sha.getDigestLength();
          return end > valueBytes
              && Arrays.equals(
                  sha.digest(Arrays.copyOf(file, end)), Arrays.copyOfRange(file, end, file.length));
        });
  }
}
