package synod.simulation.tool;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.simulation.Schedules;
import synod.simulation.Simulation;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.mutant.KnownBug;
import synod.simulation.node.Mutant;

/**
 * The command behind scripts/dev/simulate. Exits with 0 if no rule was broken, 1 if a rule was
 * broken, and 2 for an invalid command line.
 */
@Command(
    name = "simulate",
    sortOptions = false,
    description = {
      "Runs whole clusters of the production cores under faults, on one thread in virtual time, and checks every rule after every step.",
      "The same seed gives the same run. A failing run is minimized before it is printed."
    })
final class Simulate implements Callable<Integer> {
  private static final int CHUNK = 200;

  @Spec private CommandSpec spec;

  @Option(names = "--help", usageHelp = true, description = "show this and exit")
  boolean help;

  @Option(names = "--seed", paramLabel = "N", description = "the first seed; default: any")
  private Long seed;

  @Option(
      names = "--schedules",
      paramLabel = "N",
      description = "number of schedules; default: 1 with --seed, 1000 otherwise")
  private Integer schedules;

  @Option(names = "--members", description = "only the seeds in whose schedules the members change")
  private boolean members;

  @Option(
      names = "--small",
      description = "schedules of few nodes and operations, ten times as many in the same time")
  private boolean small;

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "write a trace of the seed's schedule, message by message")
  private Path trace;

  @Option(
      names = "--resume",
      paramLabel = "FILE",
      description = "continue the run saved in this file, and add to its totals")
  private Path resume;

  @Option(
      names = "--without",
      paramLabel = "FAULT",
      split = ",",
      description = "leave these out of the seed's schedule")
  private Set<String> without = Set.of();

  @Option(names = "--operations", paramLabel = "N", description = "maximum number of operations")
  private int operations = Integer.MAX_VALUE;

  @Option(names = "--clients", paramLabel = "N", description = "maximum number of clients")
  private int clients = Integer.MAX_VALUE;

  @Option(
      names = "--mutants",
      description = "inject each known bug, and report how many schedules it takes to catch it")
  private boolean mutants;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "with --mutants: number of rounds for the median; default: 21")
  private int rounds = 21;

  private final PrintStream out = System.out;

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new Simulate())
            .setParameterExceptionHandler(Simulate::explain)
            .execute(args));
  }

  private static int explain(ParameterException wrong, String[] arguments) {
    System.err.println("simulate: " + wrong.getMessage() + " (simulate --help says more)");
    return ExitCode.USAGE;
  }

  @Override
  public Integer call() {
    if (mutants) {
      return reportMutants();
    }
    int count = schedules != null ? schedules : seed != null ? 1 : 1_000;
    if (count < 1) {
      throw wrong("--schedules: at least 1");
    }
    Reduction reduction = reduction();
    boolean one = trace != null || !reduction.equals(size());
    if (one && (count != 1 || seed == null)) {
      throw wrong("--trace, --without, --operations and --clients go with --seed and one schedule");
    }
    if (resume != null && seed != null) {
      throw wrong("--resume FILE knows the next seed itself: leave --seed out");
    }
    return one ? runOne(reduction) : runMany(count);
  }

  private Reduction size() {
    return small ? Reduction.SMALL : Reduction.NONE;
  }

  private Reduction reduction() {
    try {
      return new Reduction(small, without, operations, clients);
    } catch (IllegalArgumentException e) {
      throw wrong("--without: " + e.getMessage());
    }
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private int runOne(Reduction reduction) {
    String text;
    int code = 0;
    try {
      Simulation.RunStatistics report = Simulation.run(seed, Mutant.NONE, reduction, true);
      text = report.trace();
      out.printf(
          "seed %d: no rule broken; %d events, %d operations, %d elections in %d ms of virtual time%n",
          seed, report.events(), report.operations(), report.elections(), report.virtualMillis());
    } catch (SimulationFailure failure) {
      text = failure.trace() + "\n" + failure.getMessage() + "\n";
      out.printf("seed %d: %s%n", seed, failure.getMessage());
      code = 1;
    }
    if (trace != null) {
      Schedules.write(trace, text);
      out.println("trace: " + trace);
    }
    return code;
  }

  private int runMany(int count) {
    Schedules sums = Schedules.ofCores(size());
    long from = seed != null ? seed : new SplittableRandom().nextLong(1L << 40);
    if (resume != null) {
      try {
        sums = Schedules.load(resume, size());
      } catch (IllegalArgumentException e) {
        throw wrong("--resume: " + e.getMessage());
      }
      from = sums.run() > 0 ? sums.next() : from;
    }
    int step = members ? Simulation.SEEDS_PER_CHANGING : 1;
    from += Math.floorMod(-from, step);
    out.printf("simulating %,d schedules from seed %d on%n", count, from);
    long nextLine = 0;
    int done = 0;
    while (done < count) {
      try {
        for (int left = Math.min(CHUNK, count - done); left > 0; left--) {
          sums.run(from + (long) step * done++, 1);
        }
      } catch (Schedules.Failed failed) {
        out.println();
        out.println(Shrinker.explain(failed, size()));
        return 1;
      } finally {
        if (resume != null) {
          sums.save(resume, size());
        }
      }
      nextLine = showProgress(done, count, sums, nextLine);
    }
    out.println(sums);
    return 0;
  }

  /**
   * Shows a progress bar if the output is a terminal; otherwise prints a progress message
   * periodically.
   */
  private long showProgress(long done, int count, Schedules sums, long nextLine) {
    String progress = "%,d of %,d, %.0f a second".formatted(done, count, sums.perSecond());
    if (System.console() != null) {
      int full = (int) (done * 30 / count);
      out.printf("\r[%s%s] %s ", "#".repeat(full), "-".repeat(30 - full), progress);
      if (done == count) {
        out.println();
      }
    } else if (System.nanoTime() >= nextLine || nextLine == 0) {
      out.println(progress);
      return System.nanoTime() + 10_000_000_000L;
    }
    return nextLine;
  }

  private int reportMutants() {
    int times = small ? 10 : 1;
    int missed = 0;
    out.println("| mutant | caught in | median | most | rule that shows it first |");
    out.println("| --- | ---: | ---: | ---: | --- |");
    for (KnownBug bug : KnownBug.ALL) {
      List<Integer> needed = new ArrayList<>();
      List<String> rules = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        KnownBug.Caught caught =
            bug.findFailingSeed(1 + 1_000L * times * round, times * bug.budget(), size());
        if (caught != null) {
          needed.add(caught.schedules());
          rules.add(caught.rule());
        }
      }
      missed += rounds - needed.size();
      Collections.sort(needed);
      out.printf(
          "| %s | %d of %d | %s | %s | %s |%n",
          bug,
          needed.size(),
          rounds,
          needed.isEmpty() ? "-" : needed.get(needed.size() / 2),
          needed.isEmpty() ? "-" : needed.get(needed.size() - 1),
          mostFrequent(rules));
    }
    return missed == 0 ? 0 : 1;
  }

  private static String mostFrequent(List<String> rules) {
    String[] distinct = rules.stream().distinct().toArray(String[]::new);
    return Arrays.stream(distinct)
        .max(
            (a, b) ->
                Integer.compare(Collections.frequency(rules, a), Collections.frequency(rules, b)))
        .orElse("-");
  }
}
