package synod.simulation.lab;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import synod.simulation.explore.Explorer;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.World;
import synod.simulation.explore.world.Worlds;

/**
 * Checks the student's code with the tests of {@code synod.paxos.simple} and the model checker. It
 * prints one line for each rule, and explains one failure of the first stage that fails.
 */
final class Stages {
  private static final Duration RULE_LIMIT = Duration.ofSeconds(4);
  private static final Duration RANDOM_LIMIT = Duration.ofSeconds(10);
  private static final Duration SEARCH_LIMIT = Duration.ofSeconds(40);
  private static final int MAX_STATES = 2_000_000;

  /** The small worlds that need no extension of the paper. */
  private static final Set<String> WORLDS =
      Set.of("duel", "two-slots", "refusals", "votes", "slow-disks");

  private static final List<String> CLASSES = List.of("Acceptor", "Phase1", "Phase2", "Learner");

  private Stages() {}

  /** Takes the names of the stages. Exits with 1 if one of them fails. */
  public static void main(String[] args) throws IOException, InterruptedException {
    System.setProperty("test.anyWording", "true");
    for (String stage : args) {
      System.out.println(stage);
      Optional<String> explanation =
          switch (stage) {
            case "acceptor" -> checkClass("Acceptor");
            case "phase1" -> checkClass("Phase1");
            case "phase2" -> checkClass("Phase2");
            case "learner" -> checkClass("Learner");
            case "network" -> checkNetwork();
            case "model" -> checkWorlds();
            default -> throw new IllegalArgumentException("there is no stage " + stage);
          };
      if (explanation.isPresent()) {
        System.out.printf("%n%s%n%nThe stage %s failed.%n", explanation.get(), stage);
        System.exit(1);
      }
    }
  }

  /** Checks the examples first, because each of them explains one rule. */
  private static Optional<String> checkClass(String type) throws IOException, InterruptedException {
    Optional<String> example = checkRules(type + "Test", RULE_LIMIT);
    if (example.isPresent()) {
      return example;
    }
    return report(
            "random calls keep every rule",
            Failure.of(RANDOM_LIMIT, () -> run(type + "PropertyTest", "randomCallsKeepEveryRule")))
        .map(Failure::describe);
  }

  /** A run has thousands of steps, so a failure is explained by the class that causes it. */
  private static Optional<String> checkNetwork() throws IOException, InterruptedException {
    Optional<String> failure = checkRules("LossyNetworkTest", SEARCH_LIMIT);
    if (failure.isEmpty()) {
      return failure;
    }
    System.out.printf(
        "%n%s%n%nThe stages of the classes may have a shorter example.%n", failure.get());
    for (String type : CLASSES) {
      System.out.println(type.toLowerCase(Locale.ROOT));
      Optional<String> example = checkClass(type);
      if (example.isPresent()) {
        return example;
      }
    }
    return Optional.of(
        "Each class keeps its rules alone. Remove any fields that you have added, and undo any"
            + " change of the given methods.");
  }

  /** Explains the first broken rule, or else the first method that is still empty. */
  private static Optional<String> checkRules(String test, Duration limit)
      throws IOException, InterruptedException {
    String file = test + ".java";
    SourceFile source = SourceFile.read(Path.of("rules", file));
    Optional<String> broken = Optional.empty();
    Optional<String> unwritten = Optional.empty();
    for (SourceFile.Method rule :
        source.methods().stream().filter(SourceFile.Method::isTest).toList()) {
      String title = rule.name().replaceAll("[A-Z]|\\d+", " $0").toLowerCase(Locale.ROOT);
      Failure failure = report(title, Failure.of(limit, () -> run(test, rule.name()))).orElse(null);
      if (failure != null && failure.isUnwritten()) {
        unwritten = unwritten.or(() -> Optional.of(failure.describe()));
      } else if (failure != null) {
        Optional<String> explanation =
            Optional.of(
                String.format(
                    "Broken rule: %s%n%s%n%nrules/%s%n%s%n%s",
                    title,
                    rule.javadoc(),
                    file,
                    source.listing(rule, failure.linesIn(file)),
                    failure.describe()));
        if (failure.isEndless()) {
          return explanation;
        }
        broken = broken.or(() -> explanation);
      }
    }
    return broken.isPresent() ? broken : unwritten;
  }

  private static Object run(String test, String rule) throws ReflectiveOperationException {
    Class<?> type = Class.forName("synod.paxos.simple." + test);
    Constructor<?> constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    Method method = type.getDeclaredMethod(rule);
    method.setAccessible(true);
    return method.invoke(constructor.newInstance());
  }

  private static Optional<String> checkWorlds() throws InterruptedException {
    for (World world : Worlds.SMALL) {
      if (WORLDS.contains(world.name())) {
        Optional<Failure> failure =
            report(
                "every state of the world " + world.name() + " is safe",
                Failure.of(SEARCH_LIMIT, () -> explore(world)));
        if (failure.isPresent()) {
          return failure.map(Failure::describe);
        }
      }
    }
    return Optional.empty();
  }

  private static Explorer.Exploration explore(World world) {
    Explorer.Exploration found =
        Explorer.explore(world, Mutant.NONE, true, MAX_STATES, progress -> {});
    if (!found.closed()) {
      throw new AssertionError(
          found.steps() == 0
              ? "There are too many states. Remove any fields that you have added."
              : "The shortest way to break a rule:\n" + String.join("\n", found.counterexample()));
    }
    return found;
  }

  private static Optional<Failure> report(String rule, Optional<Failure> failure) {
    String verdict = failure.map(found -> found.isUnwritten() ? "todo" : "FAIL").orElse("ok");
    System.out.printf("  %-4s  %s%n", verdict, rule);
    return failure;
  }
}
