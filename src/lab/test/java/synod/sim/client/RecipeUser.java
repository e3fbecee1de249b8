package synod.sim.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.recipe.Cache;
import synod.client.recipe.Counter;
import synod.client.recipe.LeaderElection;
import synod.client.recipe.Lock;
import synod.client.recipe.Ownership;
import synod.model.KeyValue;
import synod.sim.Simulation;
import synod.sim.rule.RecipeRules;

/**
 * A simulated application that uses all production recipes at once, and reports their results to
 * {@link RecipeRules}. The application's lock and election have the same name, so they are mutually
 * exclusive. After the fault phase, each recipe must succeed once more.
 */
public final class RecipeUser {
  private static final String NAME = "office";

  /** The common prefix of the keys that the {@link Workload} uses. */
  private static final String CACHED = "k";

  private final Simulation sim;
  private final ClientProcess process;
  private final RecipeRules rules;
  private final SynodClient client;
  private final Lock lock;
  private final LeaderElection election;
  private final Set<String> pending = new TreeSet<>(Set.of("lock", "counter", CACHED, NAME));
  private long observedToken;

  public RecipeUser(Simulation sim, ClientProcess process, RecipeRules rules) {
    this.sim = sim;
    this.process = process;
    this.rules = rules;
    client = new SynodClient(process, process);
    Duration ttl = Duration.ofSeconds(sim.random().nextInt(1, 3));
    lock = new Lock(client, NAME, ttl);
    election = new LeaderElection(client, NAME, ttl);
  }

  public void start() {
    retry(this::acquire, this::hold);
    count();
    retry(
        () -> Cache.of(client, CACHED, (cache, changes) -> rules.shows(process, CACHED, cache)),
        cache -> follow(CACHED, cache));
    retry(
        () -> election.observe(leader -> leader.ifPresent(this::observed)),
        cache -> follow(NAME, cache));
    within(8_000, () -> client.compact(rules.revision()));
  }

  private CompletionStage<Optional<Ownership>> acquire() {
    return switch (sim.random().nextInt(4)) {
      case 0 -> lock.tryAcquire(Duration.ZERO);
      case 1 -> lock.tryAcquire(Duration.ofMillis(sim.random().nextInt(1, 500)));
      case 2 -> lock.acquire().thenApply(Optional::of);
      default -> election.campaign(process.toString()).thenApply(Optional::of);
    };
  }

  private void hold(Optional<Ownership> acquired) {
    if (acquired.isEmpty()) {
      acquireAgain();
      return;
    }
    Ownership held = acquired.get();
    sim.trace().say("%s holds with token %d", process, held.token());
    held.lost().thenAccept(why -> sim.trace().say("%s has lost: %s", process, why));
    rules.granted(process, held);
    if (sim.isHealed()) {
      pending.remove("lock");
    }
    boolean isLong = !sim.isHealed() && sim.random().nextInt(4) == 0;
    within(isLong ? 3_000 : 50, () -> release(held));
  }

  private void release(Ownership held) {
    sim.trace().say("%s releases", process);
    rules.released(process, held);
    held.release();
    if (pending.contains("lock")) {
      acquireAgain();
    }
  }

  private void acquireAgain() {
    within(200, () -> retry(this::acquire, this::hold));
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
    return new Counter(client, "counter")
        .add(1)
        .whenComplete(
            (sum, failure) -> {
              if (failure instanceof RefusedException) {
                rules.additionRefused();
              }
            });
  }

  private void follow(String prefix, Cache cache) {
    rules.shows(process, prefix, cache);
    if (sim.isHealed()) {
      cache.await(rules.revision()).thenRun(() -> pending.remove(prefix));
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
    return process + " waits for " + pending;
  }
}
