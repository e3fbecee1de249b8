package synod.benchmarks.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Results that consist of repeated measurements. Prints one table row per figure. */
public class FigureReport extends MeasurementReport {

  /** All series by scenario and target, in the order of their first measurements. */
  final Map<List<String>, Series> series = new LinkedHashMap<>();

  private final List<Map<Object, Object>> rounds = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * The measurements of one scenario on one target.
   *
   * @param fields the JSON fields that identify the scenario and the target
   * @param values the values of each figure, in the order of the rounds
   */
  record Series(
      String scenario,
      String target,
      Map<String, Object> fields,
      Map<Figure, List<Double>> values) {
    Spread spread(Figure figure) {
      return Spread.of(values.get(figure), Double::doubleValue);
    }
  }

  private record Row(Series series, Figure figure, Spread spread) {}

  /** Adds one measurement of a scenario, such as a kind of fault. */
  public void add(String scenario, String target, Map<Figure, Double> figures) {
    add(scenario, target, Map.of("scenario", scenario, "target", target), figures);
  }

  final synchronized void add(
      String scenario, String target, Map<String, Object> fields, Map<Figure, Double> figures) {
    series.putIfAbsent(
        List.of(scenario, target),
        new Series(scenario, target, fields, new EnumMap<>(Figure.class)));
    Map<Figure, List<Double>> values = series.get(List.of(scenario, target)).values();
    figures.forEach(
        (figure, value) -> values.computeIfAbsent(figure, first -> new ArrayList<>()).add(value));
    rounds.add(json(fields, figures));
  }

  static Map<Object, Object> json(Map<String, Object> fields, Map<Figure, ?> figures) {
    Map<Object, Object> json = new LinkedHashMap<>(fields);
    new TreeMap<>(figures).forEach((figure, value) -> json.put(figure.field(), value));
    return json;
  }

  /** Adds a remark for readers of the results. */
  public synchronized void note(String what) {
    notes.add(what);
  }

  /** A run without measurements is incomplete too. Its notes say why it skipped its cases. */
  @Override
  public synchronized List<String> shortfalls() {
    List<String> recorded = super.shortfalls();
    if (!recorded.isEmpty() || !series.isEmpty()) {
      return recorded;
    }
    return notes.isEmpty() ? List.of("nothing was measured") : List.copyOf(notes);
  }

  @Override
  void printResults(PrintWriter out) {
    notes.forEach(line -> out.println("note     " + line));
    List<Row> rows = new ArrayList<>();
    for (Series each : series.values()) {
      each.values()
          .keySet()
          .forEach(figure -> rows.add(new Row(each, figure, each.spread(figure))));
    }
    new Columns<Row>()
        .text("SCENARIO", row -> row.series().scenario())
        .text("TARGET", row -> row.series().target())
        .text("FIGURE", row -> row.figure().heading())
        .numeric("TIMES", row -> row.series().values().get(row.figure()).size())
        .numeric("MEDIAN", row -> row.figure().format(row.spread().median()))
        .numeric("LEAST", row -> row.figure().format(row.spread().least()))
        .numeric("MOST", row -> row.figure().format(row.spread().most()))
        .print(out, rows);
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("notes", notes);
    json.put("rounds", rounds);
  }
}
