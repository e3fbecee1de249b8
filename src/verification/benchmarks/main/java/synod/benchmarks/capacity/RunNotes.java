package synod.benchmarks.capacity;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import synod.cli.io.CommandFailedException;
import synod.storage.file.DurableFiles;

/**
 * The output of a capacity run, and the facts that later phases need. Both are written to the run's
 * directory at once, so that they survive a failure. Not thread-safe.
 */
final class RunNotes {
  private static final long PROGRESS_NANOS = 15_000_000_000L;

  private final Path results;
  private final Path state;
  private final Properties facts = new Properties();
  private final PrintWriter out;
  private final PrintWriter err;
  private long printedAt = System.nanoTime();

  RunNotes(Path directory, PrintWriter out, PrintWriter err) throws IOException {
    this.out = out;
    this.err = err;
    results = directory.resolve("results.txt");
    state = directory.resolve("state.properties");
    if (Files.exists(state)) {
      try (Reader in = Files.newBufferedReader(state)) {
        facts.load(in);
      }
    }
  }

  /** Prints a line of results, and appends it to the file of results. */
  void result(String format, Object... arguments) {
    String line = String.format(Locale.ROOT, format, arguments);
    out.println(line);
    out.flush();
    printedAt = System.nanoTime();
    try {
      Files.writeString(results, line + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prints a line about the progress, unless another line was printed recently. */
  void progress(String line) {
    if (System.nanoTime() - printedAt >= PROGRESS_NANOS) {
      err.println("synod: " + line);
      err.flush();
      printedAt = System.nanoTime();
    }
  }

  boolean has(String name) {
    return facts.containsKey(name);
  }

  String text(String name) {
    if (!has(name)) {
      throw new CommandFailedException(state + " lacks " + name + ": resume at an earlier phase");
    }
    return facts.getProperty(name);
  }

  long number(String name) {
    return Long.parseLong(text(name));
  }

  void set(String name, Object value) {
    facts.setProperty(name, value.toString());
    try {
      StringWriter text = new StringWriter();
      facts.store(text, null);
      DurableFiles.replace(state, text.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
