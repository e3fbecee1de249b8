package synod.sim.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.client.recipe.Ownership;
import synod.client.recipe.PrefixCache;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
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
  public static final String SOMEONE_LEADS = "someone leads after the faults";
  public static final String NOTHING_ABANDONED = "no abandoned lock or request remains";

  private final Watchers watchers;
  private final MemoryStore store = new MemoryStore();
  private final KvStateMachine replica = new KvStateMachine(store);
  private final List<KeyChange> changes = new ArrayList<>();
  private final List<Holder> holders = new ArrayList<>();
  private final Set<Long> sums = new HashSet<>();
  private final Map<String, Long> lastTokens = new HashMap<>();
  private int grants;
  private int losses;

  /** The number of counter increments that were started and not refused. */
  private int additions;

  private record Holder(String name, ClientProcess process, Ownership held) {}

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
  public void granted(String name, ClientProcess process, Ownership held) {
    for (Holder other : holders) {
      if (!other.name().equals(name)) {
        continue;
      }
      require(!other.held().isHeld(), ONE_HOLDER, "%s and %s", other.process(), process);
      require(
          other.held().lost().toCompletableFuture().isDone() || !other.process().isAwake(),
          "a holder hears of its loss first",
          "%s follows %s",
          process,
          other.process());
    }
    long lastToken = lastTokens.getOrDefault(name, 0L);
    require(held.token() > lastToken, "tokens grow", "%d follows %d", held.token(), lastToken);
    isHeld(process, held);
    lastTokens.put(name, held.token());
    holders.add(new Holder(name, process, held));
    grants++;
    held.lost().thenRun(() -> losses++);
  }

  /** Checks an ownership at the moment when it is granted. */
  public void isHeld(ClientProcess process, Ownership held) {
    require(held.isHeld(), "a lock is held when it is granted", "%s has lost it", process);
  }

  public void released(String name, ClientProcess process, Ownership held) {
    holders.remove(new Holder(name, process, held));
  }

  /** Returns the keys with a prefix that the store had at a revision. */
  public Map<String, KeyValue> stored(String prefix, long revision) {
    Map<String, KeyValue> stored = new TreeMap<>();
    for (KeyChange change : changes) {
      String key = new String(change.key(), UTF_8);
      if (change.revision() <= revision && key.startsWith(prefix)) {
        stored.compute(key, (any, old) -> change.entry().orElse(null));
      }
    }
    return stored;
  }

  public void shows(ClientProcess process, String prefix, PrefixCache cache) {
    require(
        stored(prefix, cache.revision()).equals(cache.entries()),
        CACHE_IS_STORE,
        "%s* of %s differs at revision %d",
        prefix,
        process,
        cache.revision());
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
