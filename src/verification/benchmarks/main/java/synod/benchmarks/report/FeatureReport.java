package synod.benchmarks.report;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import synod.benchmarks.cluster.TargetName;

/**
 * Results of {@code bench features}. Prints one table row for each feature and interface of Synod,
 * with etcd's times beside its own.
 */
public final class FeatureReport extends FigureReport {
  /**
   * A feature through one interface.
   *
   * @param size the usual size
   */
  public record Case(String feature, int size, String unit, String via) {}

  private record Row(Case measured, String target) {}

  private final Set<Row> rows = new LinkedHashSet<>();

  /** Adds one round. */
  public synchronized void add(Case measured, String target, boolean isTenfold, double millis) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("target", target);
    fields.put("feature", measured.feature());
    fields.put("interface", measured.via());
    fields.put("size", measured.size());
    fields.put("unit", measured.unit());
    add(
        measured.toString(),
        target,
        fields,
        Map.of(isTenfold ? Figure.TENFOLD : Figure.TIME, millis));
    if (!target.equals(TargetName.ETCD)) {
      rows.add(new Row(measured, target));
    }
  }

  private double median(Row row, String target, Figure figure) {
    Series found = series.get(List.of(row.measured().toString(), target));
    return found == null || !found.values().containsKey(figure)
        ? Double.NaN
        : found.spread(figure).median();
  }

  private double ours(Row row, Figure figure) {
    return median(row, row.target(), figure);
  }

  @Override
  void printResults(PrintWriter out) {
    Columns<Row> columns =
        new Columns<Row>()
            .text("FEATURE", row -> row.measured().feature())
            .text("INTERFACE", row -> row.measured().via())
            .text("USUAL SIZE", row -> row.measured().size() + " " + row.measured().unit());
    for (Figure figure : List.of(Figure.TIME, Figure.TENFOLD)) {
      ToDoubleFunction<Row> etcd = row -> median(row, TargetName.ETCD, figure);
      columns
          .numeric(figure.heading(), row -> figure.format(ours(row, figure)))
          .numeric("ETCD", row -> figure.format(etcd.applyAsDouble(row)))
          .numeric("RATIO", row -> number(etcd.applyAsDouble(row) / ours(row, figure), 2));
    }
    columns.numeric("GROWTH", row -> number(ours(row, Figure.TENFOLD) / ours(row, Figure.TIME), 1));
    List<String> order = rows.stream().map(row -> row.measured().feature()).distinct().toList();
    columns.print(
        out,
        rows.stream()
            .sorted(Comparator.comparing(row -> order.indexOf(row.measured().feature())))
            .toList(),
        "Medians. RATIO is above 1 if Synod is faster than etcd. GROWTH is Synod's tenfold time divided by its usual time.");
  }
}
