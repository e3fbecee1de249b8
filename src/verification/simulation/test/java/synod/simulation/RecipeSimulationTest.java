package synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.model.recipe.RecipeKind;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Mutant;
import synod.simulation.recipe.ClientProcess;
import synod.simulation.recipe.RecipeMutant;
import synod.simulation.recipe.RecipeRules;
import synod.simulation.recipe.RecipeUser;
import synod.simulation.recipe.SimulatedWaiter.Mode;
import synod.testsupport.Repository;

/**
 * Tests applications that use the production client, leases and recipes, by running them in a
 * {@link Simulation}. {@code -Dsynod.sim.recipes.seed} sets the first seed, and {@code
 * -Dsynod.sim.recipes.schedules} sets the number of schedules.
 */
@Tag("slow")
class RecipeSimulationTest {
  /** A single ordinary client is enough to modify the keys that the applications cache. */
  private static final Reduction ONE_CLIENT = new Reduction(false, Set.of(), Integer.MAX_VALUE, 1);

  /**
   * Time allowed after the fault phase for requests to time out and for abandoned leases to expire.
   */
  private static final long TO_FINISH = 20_000 * Swarm.MILLI;

  private record RecipeStatistics(long hash, int grants, int losses, Set<Mode> shared) {}

  @Test
  void noRuleIsBroken() throws IOException {
    long first = Long.getLong("synod.sim.recipes.seed", 1);
    int schedules = Integer.getInteger("synod.sim.recipes.schedules", 12);
    int grants = 0;
    int losses = 0;
    Set<Mode> shared = new HashSet<>();
    for (long seed = first; seed < first + schedules; seed++) {
      try {
        RecipeStatistics report = run(seed, RecipeMutant.NONE, false);
        grants += report.grants();
        losses += report.losses();
        shared.addAll(report.shared());
      } catch (SimulationFailure failure) {
        throw new AssertionError("seed " + seed + " breaks a rule: see " + trace(seed), failure);
      }
    }
    System.out.printf("%,d schedules: %,d locks granted, %,d lost%n", schedules, grants, losses);
    // Verify that the injected faults had an effect.
    assertThat(losses).isGreaterThanOrEqualTo(schedules / 10);
    if (schedules >= 10) {
      assertThat(shared).containsExactlyInAnyOrder(Mode.READ, Mode.PERMIT);
    }
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(run(1, RecipeMutant.NONE, true)).isEqualTo(run(1, RecipeMutant.NONE, false));
  }

  @Test
  @Tag("nightly")
  void rareMistakesAreCaught() {
    assertCaught(RecipeMutant.PAUSES_NOT_COUNTED, RecipeRules.ONE_HOLDER, 14);
    assertCaught(RecipeMutant.PAUSES_NOT_COUNTED, RecipeRules.MEMBER_KNOWS, 10);
  }

  @Test
  void mistakesAreCaught() {
    assertCaught(RecipeMutant.PREDECESSOR_MISSED, RecipeRules.PERMITS_SUFFICE, 1);
    assertCaught(RecipeMutant.PREDECESSOR_MISSED, RecipeRules.FAIR, 1);
    assertCaught(RecipeMutant.DELETIONS_MISSED, RecipeRules.CACHE_IS_STORE, 1);
    assertCaught(RecipeMutant.CONDITION_DROPPED, RecipeRules.COUNTED_ONCE, 2);
    assertCaught(RecipeMutant.REQUEST_ABANDONED, RecipeRules.NOTHING_ABANDONED, 1);
    assertCaught(RecipeMutant.CANDIDATE_LEAVES, RecipeRules.SOMEONE_LEADS, 12);
  }

  /**
   * Searches 100 schedules for one in which a bug breaks a rule.
   *
   * @param first a seed that has shown the bug before, which usually saves the search
   */
  private static void assertCaught(RecipeMutant bug, String rule, long first) {
    assertThat(LongStream.range(first, first + 100).anyMatch(seed -> breaks(seed, bug, rule)))
        .as("%s breaks \"%s\"", bug, rule)
        .isTrue();
  }

  private static boolean breaks(long seed, RecipeMutant bug, String rule) {
    try {
      run(seed, bug, false, rule::equals);
      return false;
    } catch (SimulationFailure failure) {
      return failure.rule().equals(rule);
    }
  }

  private static Path trace(long seed) throws IOException {
    Path file =
        Files.createDirectories(Repository.path("target/simulation"))
            .resolve("recipes-" + seed + ".txt");
    try {
      run(seed, RecipeMutant.NONE, true);
    } catch (SimulationFailure failure) {
      Files.writeString(file, failure.trace() + failure.getMessage() + "\n");
    }
    return file;
  }

  private static RecipeStatistics run(long seed, RecipeMutant bug, boolean readable) {
    return run(seed, bug, readable, rule -> true);
  }

  private static RecipeStatistics run(
      long seed, RecipeMutant bug, boolean readable, Predicate<String> isChecked) {
    SplittableRandom random = new SplittableRandom(seed);
    Simulation sim =
        new Simulation(random, ONE_CLIENT.of(Swarm.draw(random)), Mutant.NONE, readable);
    RecipeRules rules = new RecipeRules(sim.watch(), isChecked);
    sim.watch().add(rules);
    List<RecipeUser> users = new ArrayList<>();
    for (int i = random.nextInt(2, 5); i > 0; i--) {
      users.add(new RecipeUser(sim, new ClientProcess(sim, "app" + i, bug), rules));
    }
    users.forEach(RecipeUser::start);
    try {
      sim.run();
      awaitRecovery(sim, rules, users);
    } catch (SimulationFailure failure) {
      throw failure.in(sim.trace());
    }
    return new RecipeStatistics(sim.trace().hash(), rules.grants(), rules.losses(), rules.shared());
  }

  /** Runs the simulation until all liveness conditions hold at the same time. */
  private static void awaitRecovery(Simulation sim, RecipeRules rules, List<RecipeUser> users) {
    long deadline = sim.queue().now() + TO_FINISH;
    while (!users.stream().allMatch(RecipeUser::isFinished) || unmetRule(rules, users) != null) {
      if (!sim.queue().step() || sim.queue().now() >= deadline) {
        String unmet = unmetRule(rules, users);
        throw new SimulationFailure(
            unmet != null ? unmet : "recipes work again after the faults", "%s", users);
      }
      sim.watch().check();
    }
  }

  /** Returns the first liveness rule that does not hold now, or null. */
  private static String unmetRule(RecipeRules rules, List<RecipeUser> users) {
    if (!rules.stored(RecipeKind.LOCK.prefix(RecipeUser.LOCK), rules.revision()).isEmpty()
        || !rules
            .stored(RecipeKind.SEMAPHORE.prefix(RecipeUser.SEMAPHORE), rules.revision())
            .isEmpty()) {
      return RecipeRules.NOTHING_ABANDONED;
    }
    if (users.stream().noneMatch(RecipeUser::isLeader)) {
      return RecipeRules.SOMEONE_LEADS;
    }
    if (!users.stream().allMatch(user -> user.isInGroupOf(users.size()))) {
      return "all members return to their group";
    }
    return users.stream().allMatch(RecipeUser::isRegistered) ? null : "ephemeral keys return";
  }
}
