package synod.benchmarks.report;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import synod.benchmarks.cluster.Machine;

/**
 * The results of a run, with the conditions under which they were measured. One thread adds
 * results; any thread may read them at any time.
 */
public abstract class MeasurementReport {
  private Machine machine;
  private Map<String, String> options = Map.of();

  private final Set<String> versions = new LinkedHashSet<>();
  private final List<String> shortfalls = new ArrayList<>();

  /**
   * Records the conditions of the run, before any results.
   *
   * @param options the values of all options, including defaults, by their names
   */
  public final synchronized void begin(Machine machine, Map<String, String> options) {
    this.machine = machine;
    this.options = options;
  }

  /** Records the name and version of a measured store. Duplicates are ignored. */
  public final synchronized void addVersion(String version) {
    versions.add(version);
  }

  /** Marks the run as incomplete, with the reason. */
  public final synchronized void markIncomplete(String why) {
    shortfalls.add(why);
  }

  /** The reasons why the results are incomplete; empty if they are complete. */
  public synchronized List<String> shortfalls() {
    return List.copyOf(shortfalls);
  }

  public final boolean isComplete() {
    return shortfalls().isEmpty();
  }

  /** Prints the results in human-readable form. */
  public final synchronized void print(PrintWriter out) {
    out.println("machine  " + machine);
    if (!versions.isEmpty()) {
      out.println("stores   " + String.join(", ", versions));
    }
    out.print("options ");
    options.forEach((name, value) -> out.print(" " + name + "=" + value));
    out.println();
    printResults(out);
    shortfalls().forEach(line -> out.printf("%nPARTIAL: %s%n", line));
    out.flush();
  }

  /** Prints the tables. The caller holds this report's lock. */
  abstract void printResults(PrintWriter out);

  /** Writes the results as JSON, replacing the file. */
  public final synchronized void writeJson(Path file) throws IOException {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("machine", machine);
    json.put("versions", versions);
    json.put("options", options);
    json.put("partial", !isComplete());
    json.put("shortfalls", shortfalls());
    putResults(json);
    new ObjectMapper()
        .registerModule(
            new SimpleModule()
                .addSerializer(Double.class, new FiniteOrNull())
                .addSerializer(double.class, new FiniteOrNull()))
        .writerWithDefaultPrettyPrinter()
        .writeValue(file.toFile(), json);
  }

  /** Adds the results as objects that Jackson can write. The caller holds this report's lock. */
  abstract void putResults(Map<String, Object> json);

  /** Formats a number with thousands separators, and NaN as a dash. */
  static String number(double value, int decimals) {
    return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }

  /** Writes null for NaN and infinity, which JSON cannot represent. */
  private static final class FiniteOrNull extends JsonSerializer<Double> {
    @Override
    public void serialize(Double value, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      if (Double.isFinite(value)) {
        json.writeNumber(value);
      } else {
        json.writeNull();
      }
    }
  }
}
