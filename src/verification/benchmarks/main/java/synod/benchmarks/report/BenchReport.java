package synod.benchmarks.report;

import java.io.PrintWriter;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.benchmarks.load.Load;

/**
 * Results of {@code bench}: the metrics of each workload on each target, and their ratios to a
 * baseline target. Prints one table row per workload and target.
 */
public final class BenchReport extends FigureReport {
  private static final List<Figure> COMPARED =
      List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.CPU, Figure.FLUSHES, Figure.WRITTEN);

  private String base = "";

  /** Selects the baseline target. There is no comparison if that target has no results. */
  public synchronized void compareWith(String target) {
    base = target;
  }

  /** Adds the next round of a workload on a target. */
  public void add(Load load, String target, Map<Figure, Double> known) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("target", target);
    fields.put("operation", load.operation());
    fields.put("outstanding", load.outstanding());
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    Figure.OF_ROUNDS.forEach(figure -> figures.put(figure, known.getOrDefault(figure, Double.NaN)));
    add(load.label(), target, fields, figures);
  }

  /** Returns the series that have a counterpart on the baseline target. */
  private List<Series> compared() {
    return series.values().stream()
        .filter(
            each ->
                !each.target().equals(base) && series.containsKey(List.of(each.scenario(), base)))
        .toList();
  }

  /**
   * Computes the per-round ratios of a target to the baseline, for the rounds that both completed.
   * Pairing by round ensures that a temporary slowdown of the machine affects both sides of a
   * ratio.
   */
  private Spread ratio(Series of, Figure figure) {
    List<Double> ours = of.values().get(figure);
    List<Double> theirs = series.get(List.of(of.scenario(), base)).values().get(figure);
    List<Integer> both = IntStream.range(0, Math.min(ours.size(), theirs.size())).boxed().toList();
    return Spread.of(both, round -> ours.get(round) / theirs.get(round));
  }

  @Override
  void printResults(PrintWriter out) {
    Columns<Series> medians =
        loadAndTarget().numeric("ROUNDS", row -> row.values().get(Figure.RATE).size());
    for (Figure figure : Figure.OF_ROUNDS) {
      // The table shows the CPU time of servers and clients separately.
      if (figure != Figure.CPU) {
        medians.numeric(figure.heading(), row -> figure.format(row.spread(figure).median()));
      }
      if (figure == Figure.RATE) {
        medians.numeric("LEAST TO MOST", row -> row.spread(figure).range(0));
      }
    }
    medians.print(out, series.values());
    Columns<Series> ratios = loadAndTarget();
    for (Figure figure : COMPARED) {
      String withoutUnit = figure.heading().replaceAll(" (us|ms/1000)", "");
      ratios.numeric(withoutUnit, row -> format(ratio(row, figure)));
    }
    ratios.print(out, compared(), "Against " + base + ", round by round (median, least to most):");
  }

  private static Columns<Series> loadAndTarget() {
    return new Columns<Series>().text("LOAD", Series::scenario).text("TARGET", Series::target);
  }

  private static String format(Spread ratio) {
    return Double.isNaN(ratio.median())
        ? "-"
        : number(ratio.median(), 2) + "x (" + ratio.range(2) + ")";
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put(
        "medians",
        summaries(series.values(), Figure.OF_ROUNDS, (of, figure) -> of.spread(figure).median()));
    json.put("ratios", summaries(compared(), COMPARED, this::ratio));
    super.putResults(json);
  }

  private static List<Map<Object, Object>> summaries(
      Collection<Series> all, Collection<Figure> figures, BiFunction<Series, Figure, ?> value) {
    return all.stream()
        .map(
            of ->
                json(
                    of.fields(),
                    figures.stream()
                        .collect(
                            Collectors.toMap(figure -> figure, figure -> value.apply(of, figure)))))
        .toList();
  }
}
