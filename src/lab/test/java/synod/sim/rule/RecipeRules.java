package synod.sim.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.client.recipe.Cache;
import synod.client.recipe.Ownership;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.sim.SimulationFailure;
import synod.sim.client.ClientProcess;
import synod.sim.client.Watcher;
import synod.sim.client.Watchers;
import synod.sim.node.SimNode;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.log.AppliedCommand;

/**
 * Checks the recipes' guarantees against a replica that retains the full change history. Violations
 * are passed to the {@link Watchers} instead of being thrown, because a future would swallow the
 * exception.
 */
public final class RecipeRules implements Watcher {
  public static final String ONE_HOLDER = "one holder at a time";
  public static final String CACHE_IS_STORE = "a cache equals the store at its revision";
  public static final String COUNTED_ONCE = "each addition counts once";

  private final Watchers watchers;
  private final MemoryStore store = new MemoryStore();
  private final KvStateMachine replica = new KvStateMachine(store);
  private final List<KeyChange> changes = new ArrayList<>();
  private final List<Holder> holders = new ArrayList<>();
  private final Set<Long> sums = new HashSet<>();
  private long lastToken;
  private int grants;
  private int losses;

  /** The number of counter increments that were started and not refused. */
  private int additions;

  private record Holder(ClientProcess process, Ownership held) {}

  public RecipeRules(Watchers watchers) {
    this.watchers = watchers;
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    for (long slot = replica.applied() + 1; slot < firstSlot + values.size(); slot++) {
      Query news = new Query.ListChanges(new byte[0], revision() + 1, KvLimits.MAX_LIST_LIMIT);
      replica.apply(slot, List.of(values.get((int) (slot - firstSlot))));
      store.flush();
      changes.addAll(((Query.ChangesAnswer) replica.read(news)).changes());
    }
  }

  /** The store's newest revision. */
  public long revision() {
    return replica.revision();
  }

  /** Records that a process has acquired the lock or won the election. */
  public void granted(ClientProcess process, Ownership held) {
    for (Holder other : holders) {
      require(!other.held().isHeld(), ONE_HOLDER, "%s and %s", other.process(), process);
      require(
          other.held().lost().toCompletableFuture().isDone() || !other.process().isAwake(),
          "a holder hears of its loss first",
          "%s follows %s",
          process,
          other.process());
    }
    require(held.token() > lastToken, "tokens grow", "%d follows %d", held.token(), lastToken);
    require(held.isHeld(), "a lock is held when it is granted", "%s has lost it", process);
    lastToken = held.token();
    holders.add(new Holder(process, held));
    grants++;
    held.lost().thenRun(() -> losses++);
  }

  public void released(ClientProcess process, Ownership held) {
    holders.remove(new Holder(process, held));
  }

  public void shows(ClientProcess process, String prefix, Cache cache) {
    Map<String, KeyValue> stored = new TreeMap<>();
    for (KeyChange change : changes) {
      String key = new String(change.key(), UTF_8);
      if (change.revision() <= cache.revision() && key.startsWith(prefix)) {
        stored.compute(key, (any, old) -> change.isDelete() ? null : entry(change));
      }
    }
    require(
        stored.equals(cache.entries()),
        CACHE_IS_STORE,
        "%s* of %s differs at revision %d",
        prefix,
        process,
        cache.revision());
  }

  private static KeyValue entry(KeyChange put) {
    return new KeyValue(
        put.key(), put.value(), put.createRevision(), put.revision(), put.version(), put.lease());
  }

  public void adding() {
    additions++;
  }

  public void additionRefused() {
    additions--;
  }

  public void added(long sum) {
    require(sums.add(sum), COUNTED_ONCE, "two additions made %d", sum);
    require(sum <= additions, COUNTED_ONCE, "%d additions made %d", additions, sum);
  }

  public void require(boolean holds, String rule, String format, Object... arguments) {
    if (!holds) {
      watchers.broken(new SimulationFailure(rule, format, arguments));
    }
  }

  public int grants() {
    return grants;
  }

  public int losses() {
    return losses;
  }
}
