package synod.simulation;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.function.LongFunction;
import synod.platform.concurrent.Causes;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Mutant;

/**
 * Runs many schedules and sums their statistics. The totals can be saved to a file, so that long
 * runs can be interrupted and resumed.
 */
public final class Schedules {
  private final LongFunction<Schedule.RunStatistics> schedule;
  private long next;
  private long run;
  private long undecided;
  private long excused;
  private long events;
  private long elections;
  private long installed;
  private long learnedEarly;
  private long changed;
  private long changes;
  private long operations;
  private long unknown;
  private long nanos;

  /**
   * @param schedule runs the schedule of a seed, and throws {@link SimulationFailure} if it breaks
   *     a rule
   */
  public Schedules(LongFunction<Schedule.RunStatistics> schedule) {
    this.schedule = schedule;
  }

  /**
   * Returns a runner for simulations in which nodes run the protocol cores directly, without
   * actors.
   */
  public static Schedules ofCores(Reduction reduction) {
    return new Schedules(seed -> Simulation.run(seed, Mutant.NONE, reduction, false));
  }

  /** The next seed to run. */
  public long next() {
    return next;
  }

  public long run() {
    return run;
  }

  /**
   * Runs the schedules of consecutive seeds.
   *
   * @throws Failed at the first schedule that breaks a rule; earlier schedules are counted
   */
  public Schedules run(long firstSeed, int count) throws Failed {
    for (long seed = firstSeed; seed < firstSeed + count; seed++) {
      next = seed + 1;
      long start = System.nanoTime();
      try {
        add(schedule.apply(seed));
      } catch (SimulationFailure failure) {
        throw new Failed(seed, failure);
      } finally {
        nanos += System.nanoTime() - start;
      }
    }
    return this;
  }

  /** Thrown when a schedule breaks a rule. */
  public static final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    private final long seed;

    private Failed(long seed, SimulationFailure failure) {
      super(failure.getMessage(), failure);
      this.seed = seed;
    }

    public long seed() {
      return seed;
    }

    @Override
    public synchronized SimulationFailure getCause() {
      return (SimulationFailure) super.getCause();
    }
  }

  /** Replaces a file's contents by way of a temporary file. */
  public static void write(Path file, String text) {
    try {
      Path parent = file.toAbsolutePath().getParent();
      Files.createDirectories(parent);
      Path temporary = parent.resolve(file.getFileName() + ".tmp");
      Files.writeString(temporary, text);
      Files.move(temporary, file.toAbsolutePath(), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(Schedule.RunStatistics report) {
    run++;
    undecided += report.undecided() ? 1 : 0;
    excused += report.excused() ? 1 : 0;
    events += report.events();
    elections += report.elections();
    installed += report.installed();
    learnedEarly += report.learnedEarly() > 0 ? 1 : 0;
    changed += report.changes() > 0 ? 1 : 0;
    changes += report.changes();
    operations += report.operations();
    unknown += report.unknown();
  }

  // Saved totals

  /**
   * Loads the totals of earlier runs, or starts at zero if the file doesn't exist.
   *
   * @throws IllegalArgumentException if the file is invalid or was saved for a different schedule
   *     size
   */
  public static Schedules load(Path file, Reduction reduction) {
    Schedules sums = ofCores(reduction);
    Properties kept = new Properties();
    try {
      kept.load(new StringReader(Files.readString(file)));
      if (Boolean.parseBoolean(kept.getProperty("small")) != reduction.small()) {
        throw new IllegalArgumentException(
            "they are of runs " + (reduction.small() ? "without" : "with") + " --small");
      }
      sums.next = number(kept, "next-seed");
      sums.run = number(kept, "schedules");
      sums.undecided = number(kept, "undecided");
      sums.excused = number(kept, "excused");
      sums.events = number(kept, "events");
      sums.elections = number(kept, "elections");
      sums.installed = number(kept, "installed");
      sums.learnedEarly = number(kept, "schedules-with-early-learning");
      sums.changed = number(kept, "schedules-with-changes");
      sums.changes = number(kept, "changes");
      sums.operations = number(kept, "operations");
      sums.unknown = number(kept, "unknown-outcomes");
      sums.nanos = number(kept, "nanoseconds");
    } catch (NoSuchFileException e) {
      return sums;
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          file + " holds no sums to go on with: " + Causes.message(e), e);
    }
    return sums;
  }

  private static long number(Properties kept, String name) {
    String value = kept.getProperty(name);
    if (value == null) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return Long.parseLong(value);
  }

  public void save(Path file, Reduction reduction) {
    Properties kept = new Properties();
    kept.setProperty("small", "" + reduction.small());
    kept.setProperty("next-seed", "" + next);
    kept.setProperty("schedules", "" + run);
    kept.setProperty("undecided", "" + undecided);
    kept.setProperty("excused", "" + excused);
    kept.setProperty("events", "" + events);
    kept.setProperty("elections", "" + elections);
    kept.setProperty("installed", "" + installed);
    kept.setProperty("schedules-with-early-learning", "" + learnedEarly);
    kept.setProperty("schedules-with-changes", "" + changed);
    kept.setProperty("changes", "" + changes);
    kept.setProperty("operations", "" + operations);
    kept.setProperty("unknown-outcomes", "" + unknown);
    kept.setProperty("nanoseconds", "" + nanos);
    StringWriter text = new StringWriter();
    try {
      kept.store(text, "Sums of scripts/dev/simulate --resume");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    write(file, text.toString());
  }

  // Statistics

  public long undecided() {
    return undecided;
  }

  /** Returns the average number of leaders elected per schedule. */
  public double elections() {
    return (double) elections / run;
  }

  /** The total number of snapshots installed. */
  public long installed() {
    return installed;
  }

  /** The number of schedules in which a follower learned a slot before the leader. */
  long learnedEarly() {
    return learnedEarly;
  }

  /** The number of schedules in which a membership change was chosen. */
  long changed() {
    return changed;
  }

  /** Returns the average number of client operations per schedule. */
  public double operations() {
    return (double) operations / run;
  }

  /** The fraction of operations whose outcome stayed unknown. */
  double unknown() {
    return (double) unknown / operations;
  }

  public double perSecond() {
    return run * 1e9 / nanos;
  }

  @Override
  public String toString() {
    return "%,d schedules (%.0f a second), each with %,d events, %.0f operations (%.0f %% of unknown outcome) and %.1f elections; %,d snapshots installed; %,d changes of members in %,d schedules; %d histories undecided; %d ended with a loss that the guarantee allows"
        .formatted(
            run,
            perSecond(),
            events / run,
            operations(),
            100 * unknown(),
            elections(),
            installed,
            changes,
            changed,
            undecided,
            excused);
  }
}
