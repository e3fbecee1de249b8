package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Results of {@code bench recovery}, with their goals. */
public final class RecoveryReport extends Report {
  private final Map<RecoveryFigure, List<Double>> measured = new EnumMap<>(RecoveryFigure.class);
  private final List<String> notes = new ArrayList<>();

  /**
   * The result for one metric, used both as a table row and as a JSON object.
   *
   * @param medianMeetsIt whether the median meets the goal; null if the metric has no goal
   */
  private record Row(
      String figure,
      String label,
      String goal,
      Boolean medianMeetsIt,
      double median,
      double best,
      double worst,
      List<Double> values) {
    static Row of(RecoveryFigure figure, List<Double> values) {
      Spread spread = Spread.of(values, Double::doubleValue);
      return new Row(
          figure.name().toLowerCase(Locale.ROOT),
          figure.label(),
          figure.goal(),
          figure.isMet(spread.median()).orElse(null),
          spread.median(),
          figure.moreIsBetter() ? spread.most() : spread.least(),
          figure.moreIsBetter() ? spread.least() : spread.most(),
          values);
    }

    String verdict() {
      return medianMeetsIt == null ? "" : medianMeetsIt ? "yes" : "no";
    }
  }

  public RecoveryReport(Setting setting) {
    super(setting, "run");
  }

  public synchronized void add(RecoveryFigure figure, double value) {
    measured.computeIfAbsent(figure, f -> new ArrayList<>()).add(value);
  }

  /** Adds a remark for readers of the results. */
  public synchronized void note(String what) {
    notes.add(what);
  }

  /** Whether all measurements were completed, regardless of whether they met their goals. */
  @Override
  public synchronized boolean isComplete() {
    return super.isComplete() && measured.size() == RecoveryFigure.values().length;
  }

  private List<Row> rows() {
    return measured.keySet().stream().map(figure -> Row.of(figure, measured.get(figure))).toList();
  }

  @Override
  void printResults(PrintWriter out) {
    notes.forEach(line -> out.println("         " + line));
    new Columns<Row>()
        .text("MEASURED", Row::label)
        .text("GOAL", Row::goal)
        .text("MEDIAN MEETS IT", Row::verdict)
        .numeric("TIMES", row -> row.values().size())
        .numeric("MEDIAN", row -> format(row.median()))
        .numeric("BEST", row -> format(row.best()))
        .numeric("WORST", row -> format(row.worst()))
        .print(out, rows());
  }

  private static String format(double value) {
    return number(value, value >= 1_000 ? 0 : 1);
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("notes", notes);
    json.put("figures", rows());
  }
}
