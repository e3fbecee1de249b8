package synod.benchmarks.feature;

import static synod.benchmarks.feature.Calls.each;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import synod.benchmarks.feature.Api.Complete;
import synod.benchmarks.feature.Api.Complete.Held;
import synod.benchmarks.feature.Api.Entry;
import synod.client.EphemeralKey;
import synod.client.GroupMembership;
import synod.client.PrefixCache;
import synod.client.SharedCounter;
import synod.client.SynodClient;
import synod.client.SynodReadWriteLock;
import synod.client.TypedKeys;
import synod.client.ValueCodec;

/** The work of those {@link Features} that are recipes. Contenders share one client. */
final class Recipes {
  private static final int CONTENDERS = 6;

  /** How long a contender holds a lock, so that a second holder would be noticed. */
  private static final Duration HOLD = Duration.ofNanos(200_000);

  private Recipes() {}

  private interface Acquisition {
    Held acquire(String name, int contender) throws InterruptedException;
  }

  /**
   * Lets the contenders take {@link Data#size} turns in total. Each turn checks that the holders
   * together have no more than the given number of places.
   *
   * @param needed the places that each contender takes, by its number
   */
  private static Work<?> turns(Data data, int places, Calls.Call<Integer> needed, Acquisition how) {
    Semaphore free = new Semaphore(places);
    Calls.Call<Boolean> contender =
        number -> {
          boolean wasAlone = true;
          for (int turn = number; turn < data.size && wasAlone; turn += CONTENDERS) {
            try (Held _ = how.acquire(data.range.prefix() + "recipe", number)) {
              wasAlone = free.tryAcquire(needed.run(number));
              Thread.sleep(HOLD);
              free.release(needed.run(number));
            }
          }
          return wasAlone;
        };
    return Work.of(() -> each(CONTENDERS, CONTENDERS, contender), all -> !all.contains(false));
  }

  private static Work<?> exclusive(Data data, Acquisition how) {
    return turns(data, 1, _ -> 1, how);
  }

  static Work<?> lock(Complete api, Data data) {
    List<Long> leases = data.leases(CONTENDERS);
    return exclusive(data, (name, contender) -> api.lock(name, leases.get(contender)));
  }

  static Work<?> election(Complete api, Data data) {
    List<Long> leases = data.leases(CONTENDERS);
    return exclusive(data, (name, contender) -> api.campaign(name, leases.get(contender)));
  }

  static Work<?> etcdLock(JavaApi api, Data data) {
    return exclusive(data, (name, _) -> api.client().etcdLock(name).acquire()::close);
  }

  static Work<?> etcdElection(JavaApi api, Data data) {
    return exclusive(data, (name, _) -> JavaApi.lead(api.client().etcdElection(name)));
  }

  /** The first contender writes, and the others read. */
  static Work<?> readWrite(JavaApi api, Data data) {
    return turns(
        data,
        CONTENDERS,
        contender -> contender == 0 ? CONTENDERS : 1,
        (name, contender) -> {
          SynodReadWriteLock lock = api.client().readWriteLock(name);
          return (contender == 0 ? lock.writeLock() : lock.readLock()).acquire()::close;
        });
  }

  static Work<?> semaphore(JavaApi api, Data data) {
    return turns(data, 2, _ -> 1, (name, _) -> api.client().semaphore(name, 2).acquire()::close);
  }

  /** Members join in turn, and each must find all earlier members. */
  static Work<?> group(JavaApi api, Data data) {
    List<GroupMembership> members = new ArrayList<>();
    Calls.Call<Long> join =
        i -> {
          members.add(within(api, data).group("recipe").join("member" + i));
          return (long) members.getLast().ready().block().members().size();
        };
    return Work.returning(oneTo(data.size), () -> each(data.size, 1, join))
        .thenRun(() -> members.forEach(GroupMembership::close));
  }

  static Work<?> ephemeral(JavaApi api, Data data) {
    List<Entry> entries = data.generate(data.size, 1);
    List<EphemeralKey> keys = new ArrayList<>();
    Calls.Call<EphemeralKey> register =
        i -> {
          EphemeralKey key =
              api.client().ephemeralKey(entries.get(i).key(), entries.get(i).value());
          key.registered().block();
          return key;
        };
    return Work.of(
            () -> keys.addAll(each(data.size, CONTENDERS, register)),
            _ -> data.stored(data.range).equals(entries))
        .thenRun(() -> keys.forEach(EphemeralKey::close));
  }

  static Work<?> counter(JavaApi api, Data data) {
    SharedCounter counter = within(api, data).counter("recipe");
    return Work.of(
        () -> each(data.size, CONTENDERS, _ -> counter.add(1).block()),
        values -> values.stream().sorted().toList().equals(oneTo(data.size)));
  }

  static Work<?> update(JavaApi api, Data data) {
    TypedKeys<String> keys =
        api.client().typedKeys("", ValueCodec.ofText(text -> text, text -> text));
    List<Entry> updated =
        data.entries.stream().map(old -> new Entry(old.key(), old.value() + "+")).toList();
    Calls.Call<String> append =
        i -> keys.update(updated.get(i).key(), old -> old.orElseThrow() + "+").block();
    return Work.of(
        () -> each(data.size, CONTENDERS, append), _ -> data.stored(data.range).equals(updated));
  }

  static Work<?> cache(JavaApi api, Data data) {
    return Work.returning(
        data.entries,
        () -> {
          try (PrefixCache cache = api.client().cache(data.range.prefix()).block()) {
            return cache.entries().values().stream().map(JavaApi::entry).toList();
          }
        });
  }

  /** Keeps a recipe's own keys under the prefix that is cleared after the measurement. */
  private static SynodClient within(JavaApi api, Data data) {
    return api.client().namespace(data.range.prefix());
  }

  private static List<Long> oneTo(int last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }
}
