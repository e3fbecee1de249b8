package synod.simulation.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import synod.client.GroupMembership;
import synod.client.GroupView;
import synod.client.Ownership;
import synod.client.PrefixCache;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.simulation.recipe.SimulatedWaiter.Mode;
import synod.simulation.rule.Watchers;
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
  public static final String PERMITS_SUFFICE = "no more holders than permits";
  public static final String FAIR = "no request overtakes a conflicting request";
  public static final String MEMBER_KNOWS = "a member hears of its loss before it disappears";
  public static final String CACHE_IS_STORE = "a cache equals the store at its revision";
  public static final String COUNTED_ONCE = "each addition counts once";
  public static final String SOMEONE_LEADS = "someone leads after the faults";
  public static final String NOTHING_ABANDONED = "no abandoned lock or request remains";

  private final Watchers watchers;
  private final Predicate<String> isChecked;
  private final MemoryStore store = new MemoryStore();
  private final KvStateMachine replica = new KvStateMachine(store);
  private final List<KeyChange> changes = new ArrayList<>();
  private final List<Holder> holders = new ArrayList<>();
  private final Set<Long> sums = new HashSet<>();
  private final Map<String, Long> lastTokens = new HashMap<>();
  private final Map<String, Long> lastExclusiveTokens = new HashMap<>();
  private final List<Member> members = new ArrayList<>();
  private int grants;
  private final Set<Mode> shared = new HashSet<>();
  private int losses;

  /** The number of counter increments that were started and not refused. */
  private int additions;

  private record Holder(String name, Mode mode, ClientProcess process, Ownership held) {}

  private record Member(
      ClientProcess process, GroupMembership group, Supplier<GroupView> notified) {}

  /**
   * @param isChecked selects the rules, so that a test can show that a rule catches a bug even if
   *     another rule would catch it earlier
   */
  public RecipeRules(Watchers watchers, Predicate<String> isChecked) {
    this.isChecked = isChecked;
    this.watchers = watchers;
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    for (long slot = replica.applied() + 1; slot < firstSlot + values.size(); slot++) {
      Query news =
          new Query.ListChanges(KeyRange.ALL, true, revision() + 1, 0, KvLimits.MAX_LIST_LIMIT);
      replica.apply(slot, List.of(values.get((int) (slot - firstSlot))));
      store.flush();
      for (KeyChange change : ((Query.ChangesAnswer) replica.read(news)).changes()) {
        changes.add(change);
        if (change.isDelete()) {
          deleted(change.previous().orElseThrow().createRevision());
        }
      }
    }
  }

  /**
   * @param notified returns the last view that the member's listener received, or null
   */
  public void joined(ClientProcess process, GroupMembership group, Supplier<GroupView> notified) {
    members.add(new Member(process, group, notified));
  }

  private void deleted(long token) {
    for (Member member : members) {
      boolean isUnaware =
          isSelf(member.group().view(), token)
              || (member.process().isAwake() && isSelf(member.notified().get(), token));
      require(!isUnaware, MEMBER_KNOWS, "%s with token %d", member.process(), token);
    }
  }

  private static boolean isSelf(GroupView view, long token) {
    return view != null && view.self().filter(self -> self.token() == token).isPresent();
  }

  /** The store's newest revision. */
  public long revision() {
    return replica.revision();
  }

  /**
   * Records that a process has acquired a lock or a permit, or won the election.
   *
   * @param name the prefix of the recipe's keys
   */
  public void granted(String name, Mode mode, ClientProcess process, Ownership held) {
    int capacity = mode == Mode.PERMIT ? SimulatedWaiter.PERMITS : 1;
    List<Holder> others = holders.stream().filter(other -> other.name().equals(name)).toList();
    List<Holder> rivals =
        others.stream().filter(other -> mode != Mode.READ || other.mode() != Mode.READ).toList();
    require(
        rivals.stream().filter(other -> other.held().isHeld()).count() < capacity,
        mode == Mode.PERMIT ? PERMITS_SUFFICE : ONE_HOLDER,
        "%s and %s",
        rivals,
        process);
    require(
        rivals.stream().filter(RecipeRules::isUnaware).count() < capacity,
        "a holder hears of its loss first",
        "%s follows %s",
        process,
        rivals);
    long ahead =
        stored(name, revision()).values().stream()
            .filter(key -> key.createRevision() < held.token())
            .filter(key -> mode != Mode.READ || !isReader(key))
            .count();
    require(ahead < capacity, FAIR, "%s overtook %d requests for %s", process, ahead, name);
    long lastToken =
        (mode == Mode.EXCLUSIVE ? lastTokens : lastExclusiveTokens).getOrDefault(name, 0L);
    require(held.token() > lastToken, "tokens grow", "%d follows %d", held.token(), lastToken);
    isHeld(process, held);
    lastTokens.merge(name, held.token(), Math::max);
    if (mode == Mode.EXCLUSIVE) {
      lastExclusiveTokens.put(name, held.token());
    }
    if (others.stream().anyMatch(other -> other.held().isHeld())) {
      shared.add(mode);
    }
    holders.add(new Holder(name, mode, process, held));
    grants++;
    held.lost().thenRun(() -> losses++);
  }

  private static boolean isReader(KeyValue key) {
    return key.keyText().contains("/read/") || key.text().equals("read");
  }

  /** Records that a writer has stopped writing, and continues as a reader. */
  public void downgraded(Ownership held) {
    holders.replaceAll(
        holder ->
            holder.held().equals(held)
                ? new Holder(holder.name(), Mode.READ, holder.process(), held)
                : holder);
  }

  private static boolean isUnaware(Holder holder) {
    return holder.process().isAwake() && !holder.held().lost().toCompletableFuture().isDone();
  }

  /** The modes in which two processes were holders at the same time. */
  public Set<Mode> shared() {
    return shared;
  }

  /** Checks an ownership at the moment when it is granted. */
  public void isHeld(ClientProcess process, Ownership held) {
    require(held.isHeld(), "a lock is held when it is granted", "%s has lost it", process);
  }

  public void released(Ownership held) {
    holders.removeIf(holder -> holder.held().equals(held));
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
    if (!holds && isChecked.test(rule)) {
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
