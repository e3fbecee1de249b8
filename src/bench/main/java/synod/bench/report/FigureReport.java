package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Results that consist of repeated measurements. Prints one table row per figure. */
public class FigureReport extends Report {
  private static final Map<Figure, Integer> AT_MOST =
      Map.of(Figure.BACKUP_PAUSE, 50, Figure.RESTART_STOPPED, 10, Figure.RESTART_KILLED, 10);
  private static final Map<Figure, Integer> AT_LEAST =
      Map.of(Figure.CATCH_UP_RATE, 50, Figure.CATCH_UP_KEPT, 80);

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

  private record Row(Series series, Figure figure, Spread spread) {
    /** The figure's goal, and whether the median meets it; empty if there is no goal. */
    String goal() {
      Integer most = AT_MOST.get(figure);
      Integer least = AT_LEAST.get(figure);
      if (most != null) {
        return "at most " + most + (spread.median() <= most ? ": met" : ": MISSED");
      }
      return least == null
          ? ""
          : "at least " + least + (spread.median() >= least ? ": met" : ": MISSED");
    }
  }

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

  @Override
  public synchronized boolean isComplete() {
    return super.isComplete() && !series.isEmpty();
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
    Columns<Row> columns =
        new Columns<Row>()
            .text("SCENARIO", row -> row.series().scenario())
            .text("TARGET", row -> row.series().target())
            .text("FIGURE", row -> row.figure().heading());
    if (rows.stream().anyMatch(row -> !row.goal().isEmpty())) {
      columns.text("GOAL FOR THE MEDIAN", Row::goal);
    }
    columns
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
