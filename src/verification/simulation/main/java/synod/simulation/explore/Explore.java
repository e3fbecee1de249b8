package synod.simulation.explore;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.World;
import synod.simulation.explore.world.Worlds;

/**
 * Implements scripts/dev/explore. Exits with 0 on success, 1 on failure, and 2 for an invalid
 * command line. Success means that every world was fully explored without a violation or, with
 * --mutants, that every injected bug was found.
 */
@Command(
    name = "explore",
    sortOptions = false,
    description = {
      "Visits every state that small worlds of the production cores can reach, and checks every rule in each state.",
      "Prints how many states there are, and the shortest way to break a rule if there is one."
    })
final class Explore implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(names = "--help", usageHelp = true, description = "show this and exit")
  boolean help;

  @Option(
      names = "--world",
      paramLabel = "NAME",
      split = ",",
      description = "the worlds to explore; default: all, smallest first")
  private List<String> names = List.of();

  @Option(names = "--list", description = "list the worlds")
  private boolean list;

  @Option(
      names = "--mutants",
      description = "inject each known bug, and print the shortest path that exposes it")
  private boolean mutants;

  @Option(
      names = "--states",
      paramLabel = "N",
      description = "maximum number of states, 30 bytes each; default: ${DEFAULT-VALUE}")
  private int limit = 180_000_000;

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new Explore())
            .setParameterExceptionHandler(Explore::explain)
            .execute(args));
  }

  private static int explain(ParameterException wrong, String[] arguments) {
    System.err.println("explore: " + wrong.getMessage() + " (explore --help says more)");
    return ExitCode.USAGE;
  }

  @Override
  public Integer call() {
    if (limit < 1) {
      throw wrong("--states: at least 1");
    }
    if (list) {
      Worlds.ALL.forEach(world -> System.out.printf("%-26s %s%n", world.name(), world));
      return ExitCode.OK;
    }
    boolean fine = mutants ? reportMutants() : reportWorlds(worlds());
    return fine ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private List<World> worlds() {
    return names.isEmpty() ? Worlds.ALL : names.stream().map(this::world).toList();
  }

  private World world(String name) {
    Optional<World> found =
        Worlds.ALL.stream().filter(world -> world.name().equals(name)).findFirst();
    return found.orElseThrow(
        () ->
            wrong(
                "--world: there is no %s, only %s"
                    .formatted(name, Worlds.ALL.stream().map(World::name).toList())));
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private boolean reportWorlds(List<World> worlds) {
    boolean fine = true;
    System.out.printf(
        "%-26s %13s %15s %13s %5s %7s%n",
        "world", "states", "with names", "transitions", "depth", "seconds");
    for (World world : worlds) {
      Explorer.Exploration found =
          Explorer.explore(world, Mutant.NONE, true, limit, System.err::println);
      System.out.printf(
          "%-26s %,13d %,15d %,13d %5d %7.1f%s%n",
          world.name(),
          found.states(),
          found.named(),
          found.transitions(),
          found.depth(),
          found.seconds(),
          found.closed() ? "" : found.steps() == 0 ? "  given up" : "  broken");
      found.counterexample().forEach(System.out::println);
      fine &= found.closed();
    }
    return fine;
  }

  private boolean reportMutants() {
    boolean fine = true;
    for (Mutants bug : Mutants.ALL) {
      System.out.println(bug.name());
      fine &= reportMutant(bug, bug.world());
      if (bug.stepsToHarm() > 0) {
        System.out.println("and until two values are chosen:");
        fine &= reportMutant(bug, bug.world().with(World.Option.HARM_ONLY));
      }
    }
    return fine;
  }

  private boolean reportMutant(Mutants bug, World world) {
    Explorer.Exploration found =
        Explorer.explore(world, bug.mutant(), false, limit, System.err::println);
    found.counterexample().forEach(System.out::println);
    System.out.printf(
        "%d steps, %,d states, %.1f s%n%n", found.steps(), found.states(), found.seconds());
    return found.steps() > 0;
  }
}
