package synod.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Results of a run. One thread adds results; any thread may read at any time. */
public abstract class Report {
  private final List<String> shortfalls = new ArrayList<>();

  /** Marks the run as incomplete, with the reason. */
  public synchronized void markIncomplete(String why) {
    shortfalls.add(why);
  }

  /** The reasons why the results are incomplete; empty if they are complete. */
  public synchronized List<String> shortfalls() {
    return List.copyOf(shortfalls);
  }

  public boolean isComplete() {
    return shortfalls().isEmpty();
  }

  /** Prints the results in human-readable form. */
  public final void print(PrintWriter out) {
    printResults(out);
    shortfalls().forEach(line -> out.println(System.lineSeparator() + "PARTIAL: " + line));
    out.flush();
  }

  public abstract void printResults(PrintWriter out);

  /** The results as JSON values. */
  public abstract Map<String, Object> toMap();

  /** Writes the results as JSON; replaces the file. */
  public final void writeJson(Path file) throws IOException {
    Files.write(
        file,
        new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT).writeValueAsBytes(toMap()));
  }

  /** Null for NaN, which JSON can't represent. */
  static Double jsonNumber(double value) {
    return Double.isFinite(value) ? value : null;
  }
}
