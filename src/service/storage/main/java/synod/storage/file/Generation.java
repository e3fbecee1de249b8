package synod.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An empty file beside a log, whose name shows that the log was restored from a backup. The name is
 * {@code generation-NUMBER-CREATED}.
 *
 * <ul>
 *   <li>The number rises whenever the log is opened, begins a file, or is closed. A restore that
 *       overwrites the files in place therefore leaves two such files.
 *   <li>A restore that deletes the newer file creates the older one again, at another time than its
 *       name says. For an unknown creation time, Java returns the time of the last modification,
 *       which does as well unless the restore has preserved it exactly.
 * </ul>
 *
 * <p>The evidence stays until {@link #reset} is called. Thread-safe.
 */
public final class Generation {
  private static final String PREFIX = "generation-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9]{1,18})-([0-9]{1,19})");

  private final Path file;
  private final long number;
  private final String created;

  private Generation(Path file, long number, String created) {
    this.file = file;
    this.number = number;
    this.created = created;
  }

  /** Whether a log's directory shows a restore. A log that has no generation yet shows none. */
  static synchronized boolean showsRestore(Path log) throws IOException {
    List<Generation> all = in(log);
    return all.size() > 1
        || (!all.isEmpty() && !all.getFirst().created.equals(creation(all.getFirst().file)));
  }

  /** Begins the next generation, which is durable once the directory has been synced. */
  public static synchronized void raise(Path log) throws IOException {
    List<Generation> all = in(log);
    if (all.isEmpty()) {
      create(log, 1);
    } else {
      Generation last = all.getLast();
      name(last.file, last.number + 1, last.created);
    }
  }

  /** Durably removes the evidence of a restore, if there is any. */
  static synchronized void reset(Path log) throws IOException {
    if (showsRestore(log)) {
      List<Generation> all = in(log);
      create(log, all.getLast().number + 1);
      for (Generation old : all) {
        Files.delete(old.file);
      }
      DurableFiles.syncDirectory(log);
    }
  }

  private static void create(Path log, long number) throws IOException {
    Path temporary = log.resolve(PREFIX + "new");
    DurableFiles.create(temporary).close();
    name(temporary, number, creation(temporary));
  }

  private static void name(Path file, long number, String created) throws IOException {
    Files.move(
        file, file.resolveSibling(PREFIX + number + "-" + created), StandardCopyOption.ATOMIC_MOVE);
  }

  private static String creation(Path file) throws IOException {
    return String.valueOf(ChronoUnit.NANOS.between(Instant.EPOCH, FileBirth.of(file).created()));
  }

  /** Returns the generations in a directory, the latest last. */
  private static List<Generation> in(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      return files
          .flatMap(Generation::parse)
          .sorted(Comparator.comparingLong(generation -> generation.number))
          .toList();
    }
  }

  private static Stream<Generation> parse(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches()
        ? Stream.of(new Generation(file, Long.parseLong(name.group(1)), name.group(2)))
        : Stream.empty();
  }
}
