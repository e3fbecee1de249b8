package synod.simulation.recipe;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.client.EphemeralKey;
import synod.client.GroupMembership;
import synod.client.GroupView;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.PrefixCache;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.model.recipe.RecipeKind;
import synod.simulation.client.Workload;
import synod.simulation.node.World;
import synod.simulation.recipe.SimulatedWaiter.Mode;

/**
 * A simulated application that uses all production recipes at once, and reports their results to
 * {@link RecipeRules}. It repeatedly requests a permit and either side of a read-write lock, and
 * often gives up or downgrades. It joins an election and a group and registers an ephemeral key
 * only once, so these three must recover from faults by themselves.
 */
public final class RecipeUser {
  public static final String LOCK = "lock";
  public static final String SEMAPHORE = "permits";
  public static final String GROUP = "group";
  private static final String ELECTION = "primary";

  /** The common prefix of the keys that the {@link Workload} uses. */
  private static final String CACHED = "k";

  private final World sim;
  private final ClientProcess process;
  private final RecipeRules rules;
  private final SynodClient client;
  private final Duration ttl;
  private final Set<String> pending =
      new TreeSet<>(
          Set.of(LOCK, SEMAPHORE, "counter", CACHED, RecipeKind.ELECTION.prefix(ELECTION)));
  private LeaderElection election;
  private EphemeralKey registration;
  private GroupMembership group;
  private GroupView notified;
  private long observedToken;

  public RecipeUser(World sim, ClientProcess process, RecipeRules rules) {
    this.sim = sim;
    this.process = process;
    this.rules = rules;
    client = InternalClient.create(process, process);
    ttl = Duration.ofSeconds(sim.random().nextInt(1, 3));
  }

  public void start() {
    acquire(LOCK);
    acquire(SEMAPHORE);
    group = client.group(GROUP).ttl(ttl).listener(view -> notified = view).join(process.toString());
    rules.joined(process, group, () -> notified);
    election = client.election(ELECTION).ttl(ttl).listener(new Leader()).start();
    registration = client.ephemeralKey("apps/" + process, "", ttl);
    count();
    retry(
        () -> client.cache(CACHED, (cache, changes) -> rules.shows(process, CACHED, cache)),
        cache -> follow(CACHED, cache));
    retry(
        () -> client.election(ELECTION).observe(leader -> leader.ifPresent(this::observed)),
        cache -> follow(RecipeKind.ELECTION.prefix(ELECTION), cache));
    within(8_000, () -> client.compact(rules.revision()));
  }

  /** Does what a thread does in the lock's blocking methods, with events instead of waiting. */
  private void acquire(String name) {
    Mode side = sim.random().nextBoolean() ? Mode.READ : Mode.EXCLUSIVE;
    Mode mode = name.equals(LOCK) ? side : Mode.PERMIT;
    int kind = sim.random().nextInt(5);
    long timeout = kind == 4 ? sim.random().nextLong(1, 1_000_000_000) : Long.MAX_VALUE;
    SimulatedWaiter waiter = new SimulatedWaiter(client, name, mode, ttl, kind == 0 ? 0 : timeout);
    AtomicBoolean hasReturned = new AtomicBoolean();
    if (kind == 1 || kind == 2) {
      within(
          kind == 1 ? 50 : 2_000,
          () -> {
            if (!hasReturned.getAndSet(true)) {
              abort(name, waiter);
            }
          });
    }
    // The thread wakes up after a delay, so it may give up although the lock has been granted.
    waiter
        .granted()
        .thenAccept(acquired -> acquired.ifPresent(held -> rules.isHeld(process, held)));
    waiter
        .granted()
        .whenCompleteAsync(
            (acquired, failure) -> {
              if (!hasReturned.getAndSet(true)) {
                rules.require(
                    failure == null || kind == 0, "a waiter outlasts faults", "%s", failure);
                hold(name, mode, failure == null ? acquired : Optional.empty());
              }
            },
            process.callbacks());
  }

  private void abort(String name, SimulatedWaiter waiter) {
    sim.trace().say("%s gives up", process);
    if (process.bug() != RecipeMutant.REQUEST_ABANDONED) {
      waiter.withdraw();
    }
    within(200, () -> acquire(name));
  }

  private void hold(String name, Mode mode, Optional<Ownership> acquired) {
    // A pause may have cost the thread its lock before the thread woke up.
    if (acquired.isEmpty() || !acquired.get().isHeld()) {
      acquired.ifPresent(this::release);
      within(200, () -> acquire(name));
      return;
    }
    Ownership held = acquired.get();
    granted(SimulatedWaiter.prefix(name, mode), mode, held);
    if (mode == Mode.EXCLUSIVE && sim.random().nextBoolean()) {
      within(
          50,
          () -> {
            sim.trace().say("%s downgrades %s", process, name);
            rules.downgraded(held);
            client.readWriteLock(name).downgrade(held);
          });
    }
    boolean isLast = sim.isHealed();
    boolean isLong = !isLast && sim.random().nextInt(4) == 0;
    within(
        isLong ? 3_000 : 50,
        () -> {
          sim.trace().say("%s releases %s", process, name);
          rules.released(held);
          release(held);
          if (isLast) {
            pending.remove(name);
          } else {
            within(200, () -> acquire(name));
          }
        });
  }

  private void release(Ownership held) {
    boolean wasHeld = held.isHeld();
    held.release()
        .whenComplete(
            (done, failure) ->
                rules.require(
                    wasHeld != (failure instanceof LockLostException),
                    "a release reports a loss, and only a loss",
                    "%s got %s",
                    process,
                    failure));
  }

  private void granted(String name, Mode mode, Ownership held) {
    sim.trace().say("%s holds %s with token %d", process, name, held.token());
    held.lost().thenAccept(why -> sim.trace().say("%s has lost %s: %s", process, name, why));
    rules.granted(name, mode, process, held);
  }

  /** Checks each term of leadership, and resigns from some. */
  private final class Leader implements LeaderElection.Listener {
    private Ownership term;

    @Override
    public void elected(Ownership leadership) {
      rules.require(term == null, "listener calls alternate", "%s was elected twice", process);
      term = leadership;
      granted(RecipeKind.ELECTION.prefix(ELECTION), Mode.EXCLUSIVE, leadership);
      if (!sim.isHealed() && sim.random().nextBoolean()) {
        within(2_000, election::resign);
      }
    }

    @Override
    public void revoked(LossReason reason) {
      rules.require(term != null, "listener calls alternate", "%s was not elected", process);
      rules.released(term);
      term = null;
      if (process.bug() == RecipeMutant.CANDIDATE_LEAVES) {
        election.closeAsync();
      }
    }
  }

  /** Whether the listener was last notified of a group of this size that includes this process. */
  public boolean isInGroupOf(int size) {
    return group.view().equals(notified)
        && notified.self().isPresent()
        && notified.members().size() == size;
  }

  public boolean isLeader() {
    return election.isLeader();
  }

  public boolean isRegistered() {
    return registration.isRegistered()
        && rules.stored("apps/", rules.revision()).containsKey("apps/" + process);
  }

  private void observed(KeyValue leader) {
    long token = leader.createRevision();
    rules.require(
        token > observedToken,
        "leaders are observed in order",
        "%s saw %d after %d",
        process,
        token,
        observedToken);
    observedToken = token;
  }

  private void count() {
    retry(
        this::add,
        sum -> {
          rules.added(sum);
          if (sim.isHealed()) {
            pending.remove("counter");
          } else {
            within(1_500, this::count);
          }
        });
  }

  private CompletionStage<Long> add() {
    rules.adding();
    return client
        .counter("counter")
        .add(1)
        .whenComplete(
            (sum, failure) -> {
              if (failure instanceof RefusedException) {
                rules.additionRefused();
              }
            });
  }

  private void follow(String prefix, PrefixCache cache) {
    rules.shows(process, prefix, cache);
    if (sim.isHealed()) {
      cache.reached(rules.revision()).thenRun(() -> pending.remove(prefix));
    } else {
      within(500, () -> follow(prefix, cache));
    }
  }

  private <T> void retry(Supplier<CompletionStage<T>> attempt, Consumer<T> then) {
    attempt
        .get()
        .thenAccept(then)
        .exceptionally(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              sim.trace().say("%s  %s", process, cause);
              rules.require(
                  cause instanceof RefusedException || cause instanceof UnknownOutcomeException,
                  "a failure is a refusal or an unknown outcome",
                  "%s",
                  cause);
              within(200, () -> retry(attempt, then));
              return null;
            });
  }

  private void within(int millis, Runnable task) {
    process.later(Duration.ofMillis(sim.random().nextInt(millis)), task);
  }

  public boolean isFinished() {
    return pending.isEmpty();
  }

  @Override
  public String toString() {
    return process + " waits for " + pending + " and sees " + group.view();
  }
}
