package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import synod.bench.target.Machine;
import synod.cli.io.Table;

/**
 * Results of {@code bench recovery} with their goals. One thread adds results; any thread may read
 * at any time.
 */
public final class RecoveryReport extends Report {
  private final Machine machine;
  private final String description;
  private final Map<RecoveryFigure, List<Double>> measured = new EnumMap<>(RecoveryFigure.class);
  private final List<String> notes = new ArrayList<>();

  /**
   * @param description a human-readable summary of the conditions
   */
  public RecoveryReport(Machine machine, String description) {
    this.machine = machine;
    this.description = description;
  }

  public synchronized void add(RecoveryFigure figure, double value) {
    measured.computeIfAbsent(figure, f -> new ArrayList<>()).add(value);
  }

  /** Adds a remark for readers of the results. */
  public synchronized void note(String what) {
    notes.add(what);
  }

  /** Whether all measurements are complete, whatever their values. */
  @Override
  public synchronized boolean isComplete() {
    return super.isComplete() && measured.keySet().size() == RecoveryFigure.values().length;
  }

  @Override
  public synchronized void printResults(PrintWriter out) {
    out.println("machine  " + machine);
    out.println("run      " + description);
    notes.forEach(line -> out.println("         " + line));
    if (!measured.isEmpty()) {
      out.println();
      out.println(table());
    }
  }

  private String table() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("MEASURED", "GOAL", "MEDIAN MEETS IT", "TIMES", "MEDIAN", "BEST", "WORST"));
    measured.forEach(
        (figure, values) -> {
          Results.Spread spread = spread(values);
          lines.add(
              List.of(
                  figure.label(),
                  figure.goal(),
                  figure.isMet(spread.median()).map(met -> met ? "yes" : "no").orElse(""),
                  Integer.toString(values.size()),
                  number(spread.median()),
                  number(best(figure, spread)),
                  number(worst(figure, spread))));
        });
    return Table.renderNumbers(lines, 3);
  }

  private static Results.Spread spread(List<Double> values) {
    return Results.Spread.of(values.stream().mapToDouble(value -> value));
  }

  private static double best(RecoveryFigure figure, Results.Spread spread) {
    return figure.moreIsBetter() ? spread.most() : spread.least();
  }

  private static double worst(RecoveryFigure figure, Results.Spread spread) {
    return figure.moreIsBetter() ? spread.least() : spread.most();
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value >= 1_000 ? "%,.0f" : "%.1f", value);
  }

  @Override
  public synchronized Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("machine", machine.toMap());
    json.put("how", description);
    json.put("notes", notes);
    json.put("partial", !isComplete());
    json.put("shortfalls", shortfalls());
    List<Map<String, Object>> figures = new ArrayList<>();
    measured.forEach(
        (figure, values) -> {
          Results.Spread spread = spread(values);
          Map<String, Object> one = new LinkedHashMap<>();
          one.put("figure", figure.name().toLowerCase(Locale.ROOT));
          one.put("label", figure.label());
          one.put("goal", figure.goal());
          one.put("medianMeetsIt", figure.isMet(spread.median()).orElse(null));
          one.put("median", spread.median());
          one.put("best", best(figure, spread));
          one.put("worst", worst(figure, spread));
          one.put("values", values);
          figures.add(one);
        });
    json.put("figures", figures);
    return json;
  }
}
