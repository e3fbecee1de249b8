package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.bench.load.Load;

/**
 * Results of {@code bench}: the metrics of each workload on each target, and their ratios to a
 * baseline target.
 */
public final class BenchReport extends Report {
  private static final List<Figure> COMPARED =
      List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.CPU, Figure.FLUSHES, Figure.WRITTEN);

  private final String base;
  private final List<Measurement> measurements = new ArrayList<>();

  /** The measurements from all rounds of one workload on one target. */
  public record Series(String target, Load load, List<Measurement> rounds) {
    public Spread spread(Figure figure) {
      return Spread.of(rounds, round -> round.get(figure));
    }

    /** Returns a metric's value in one round, or NaN if the target didn't complete that round. */
    private double get(int round, Figure figure) {
      return rounds.stream()
          .filter(each -> each.round() == round)
          .mapToDouble(each -> each.get(figure))
          .findAny()
          .orElse(Double.NaN);
    }
  }

  /**
   * @param base the baseline target; null for no comparison
   */
  public BenchReport(Setting setting, String base) {
    super(setting, "loads");
    this.base = base;
  }

  public synchronized void add(Measurement measurement) {
    measurements.add(measurement);
  }

  public synchronized List<Measurement> measurements() {
    return List.copyOf(measurements);
  }

  public Series series(String target, Load load) {
    return new Series(
        target,
        load,
        measurements().stream()
            .filter(each -> each.target().equals(target) && each.load().equals(load))
            .toList());
  }

  private List<String> targets() {
    return measurements.stream().map(Measurement::target).distinct().toList();
  }

  /**
   * Returns a series for each combination of workload and target, including series without any
   * completed rounds.
   */
  private List<Series> all() {
    return measurements.stream()
        .map(Measurement::load)
        .distinct()
        .flatMap(load -> targets().stream().map(target -> series(target, load)))
        .toList();
  }

  private List<Series> measured() {
    return all().stream().filter(series -> !series.rounds().isEmpty()).toList();
  }

  private List<Series> compared() {
    return all().stream().filter(series -> !series.target().equals(base)).toList();
  }

  /**
   * Computes the per-round ratios of a target to the baseline, for the rounds that both completed.
   * Pairing by round ensures that a temporary slowdown of the machine affects both sides of a
   * ratio.
   */
  Spread ratio(Series series, Figure figure) {
    Series baseline = series(base, series.load());
    return Spread.of(
        series.rounds(), each -> each.get(figure) / baseline.get(each.round(), figure));
  }

  @Override
  void printResults(PrintWriter out) {
    Columns<Series> medians = loadAndTarget().numeric("ROUNDS", row -> row.rounds().size());
    for (Figure figure : Figure.OF_ROUNDS) {
      // The table shows the CPU time of servers and clients separately.
      if (figure != Figure.CPU) {
        medians.numeric(figure.heading(), row -> figure.format(row.spread(figure).median()));
      }
      if (figure == Figure.RATE) {
        medians.numeric("LEAST TO MOST", row -> row.spread(figure).range(0));
      }
    }
    medians.print(out, measured());
    if (targets().stream().anyMatch(target -> target.equals(base))) {
      Columns<Series> ratios = loadAndTarget();
      for (Figure figure : COMPARED) {
        String withoutUnit = figure.heading().replaceAll(" (us|ms/1000)", "");
        ratios.numeric(withoutUnit, row -> format(ratio(row, figure)));
      }
      ratios.print(
          out, compared(), "Against " + base + ", round by round (median, least to most):");
    }
  }

  private static Columns<Series> loadAndTarget() {
    return new Columns<Series>()
        .text("LOAD", row -> row.load().label())
        .text("TARGET", Series::target);
  }

  private static String format(Spread ratio) {
    return Double.isNaN(ratio.median())
        ? "-"
        : number(ratio.median(), 2) + "x (" + ratio.range(2) + ")";
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("medians", measured().stream().map(BenchReport::medianJson).toList());
    if (base != null) {
      json.put("ratios", compared().stream().map(this::ratioJson).toList());
    }
    json.put("rounds", measurements.stream().map(BenchReport::roundJson).toList());
  }

  private static Map<String, Object> medianJson(Series series) {
    Map<String, Object> json = loadJson(series.target(), series.load());
    json.put("rounds", series.rounds().size());
    Figure.OF_ROUNDS.forEach(figure -> json.put(figure.field(), series.spread(figure).median()));
    json.put("perSecondLeast", series.spread(Figure.RATE).least());
    json.put("perSecondMost", series.spread(Figure.RATE).most());
    return json;
  }

  private Map<String, Object> ratioJson(Series series) {
    Map<String, Object> json = loadJson(series.target(), series.load());
    json.put("to", base);
    for (Figure figure : COMPARED) {
      Spread ratio = ratio(series, figure);
      json.put(figure.field(), Double.isNaN(ratio.median()) ? null : ratio);
    }
    return json;
  }

  private static Map<String, Object> roundJson(Measurement measurement) {
    Map<String, Object> json = loadJson(measurement.target(), measurement.load());
    json.put("round", measurement.round());
    Figure.OF_ROUNDS.forEach(figure -> json.put(figure.field(), measurement.get(figure)));
    return json;
  }

  private static Map<String, Object> loadJson(String target, Load load) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("target", target);
    json.put("operation", load.operation());
    json.put(
        load.isOpen() ? "rate" : "outstanding", load.isOpen() ? load.rate() : load.outstanding());
    json.put("clients", load.clients());
    if (load.varied() != null) {
      json.put(load.varied().name(), load.varied().value());
    }
    return json;
  }
}
