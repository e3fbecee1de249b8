package synod.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * A correct single-copy store with clients, in virtual time. Every operation takes effect at one
 * instant between its call and its return. An operation whose client gave up may take effect at any
 * later time, or never. All choices come from the given random generator.
 */
final class SimulatedStore {
  /**
   * Parameters of the simulation.
   *
   * @param lost the fraction of operations whose response is lost
   * @param conditional the fraction of writes with a condition
   * @param stale the fraction of reads that may be stale
   */
  record Load(
      int operations, int keys, int processes, double lost, double conditional, double stale) {}

  private static final int LONGEST_DELAY = 1_000;

  private final Random random;
  private final Load load;
  private final OperationHistory history = new OperationHistory();
  private final PriorityQueue<Event> queue =
      new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
  private final Map<Bytes, Version> content = new HashMap<>();
  private final List<Map<Bytes, Version>> past = new ArrayList<>();
  private final Map<String, Long> known = new HashMap<>();
  private long revision;
  private long events;
  private int issued;

  private record Event(long time, long order, Runnable action) {}

  private record Version(Bytes value, long revision) {}

  private SimulatedStore(Random random, Load load) {
    this.random = random;
    this.load = load;
    past.add(Map.of());
  }

  static OperationHistory run(Random random, Load load) {
    SimulatedStore store = new SimulatedStore(random, load);
    for (int i = 0; i < load.processes(); i++) {
      String process = "c" + i;
      store.after(0, store.random.nextInt(LONGEST_DELAY), now -> store.issue(process, now));
    }
    while (!store.queue.isEmpty()) {
      store.queue.poll().action().run();
    }
    return store.history;
  }

  private interface Action {
    void run(long now);
  }

  private void after(long now, long delay, Action action) {
    long time = now + delay;
    queue.add(new Event(time, events++, () -> action.run(time)));
  }

  private void issue(String process, long now) {
    if (issued == load.operations()) {
      return;
    }
    issued++;
    Invocation operation = operation(process);
    String node = "n" + (1 + random.nextInt(5));
    long id = history.invoke(process, node, operation, now);
    long delay = random.nextInt(LONGEST_DELAY);
    if (random.nextDouble() < load.lost()) {
      if (random.nextBoolean()) {
        after(now, delay * random.nextInt(100), later -> apply(operation, process));
      }
      after(
          now,
          LONGEST_DELAY,
          later -> {
            history.complete(id, new Response.Unknown("timed out"), later);
            issue(process, later);
          });
    } else {
      after(now, delay, later -> answer(process, id, apply(operation, process), later));
    }
  }

  private void answer(String process, long id, Response outcome, long now) {
    after(
        now,
        random.nextInt(LONGEST_DELAY),
        later -> {
          history.complete(id, outcome, later);
          if (outcome instanceof Response.Read read) {
            known.merge(process, read.storeRevision(), Math::max);
          }
          after(later, random.nextInt(LONGEST_DELAY), next -> issue(process, next));
        });
  }

  private Invocation operation(String process) {
    Bytes key = Bytes.utf8("k" + random.nextInt(load.keys()));
    int kind = random.nextInt(10);
    if (kind < 4) {
      if (random.nextDouble() < load.stale()) {
        boolean any = random.nextBoolean();
        return new Invocation.StaleGet(key, any ? 0 : known.getOrDefault(process, 0L));
      }
      return new Invocation.Get(key);
    }
    return kind < 8
        ? new Invocation.Put(key, Bytes.utf8("v" + issued), condition(key))
        : new Invocation.Delete(key, condition(key));
  }

  private Condition condition(Bytes key) {
    if (random.nextDouble() >= load.conditional()) {
      return Condition.NONE;
    }
    Version version = content.get(key);
    return switch (random.nextInt(4)) {
      case 0 -> Condition.ABSENT;
      case 1 -> Condition.PRESENT;
      case 2 -> Condition.modRevision(1 + random.nextInt((int) revision + 1));
      default -> version == null ? Condition.ABSENT : Condition.modRevision(version.revision());
    };
  }

  private Response apply(Invocation operation, String process) {
    if (operation instanceof Invocation.StaleGet stale) {
      long oldest = Math.max(stale.minRevision(), Math.max(0, revision - 20));
      long seen = oldest + random.nextInt((int) (revision - oldest) + 1);
      return new Response.Read(seen(past.get((int) seen).get(operation.key())), seen);
    }
    Version version = content.get(operation.key());
    if (operation instanceof Invocation.Get) {
      return new Response.Read(seen(version), revision);
    }
    if (!holds(operation.condition(), version)) {
      boolean reported = random.nextBoolean();
      long at = version == null ? 0 : version.revision();
      return new Response.ConditionFailed(reported ? at : Response.UNREPORTED);
    }
    if (operation instanceof Invocation.Delete && version == null) {
      return new Response.NotFound();
    }
    revision++;
    if (operation instanceof Invocation.Put put) {
      content.put(put.key(), new Version(put.value(), revision));
    } else {
      content.remove(operation.key());
    }
    past.add(load.stale() > 0 ? Map.copyOf(content) : Map.of());
    return new Response.Applied(revision, random.nextInt(4) == 0 ? seen(version) : null);
  }

  private static ObservedKey seen(Version version) {
    return version == null
        ? ObservedKey.ABSENT
        : new ObservedKey(version.value(), version.revision());
  }

  private static boolean holds(Condition condition, Version version) {
    if (condition.kind() == Condition.Kind.MOD_REVISION) {
      return version != null && version.revision() == condition.revision();
    }
    if (condition.equals(Condition.ABSENT)) {
      return version == null;
    }
    return condition.equals(Condition.NONE) || version != null;
  }
}
