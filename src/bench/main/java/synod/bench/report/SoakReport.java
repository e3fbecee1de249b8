package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Results of {@code bench soak}. */
public final class SoakReport extends Report {
  private static final List<Figure> LINES =
      List.of(
          Figure.RATE,
          Figure.P50,
          Figure.P99,
          Figure.CPU,
          Figure.DISK,
          Figure.LOG_DISK,
          Figure.STATE_DISK,
          Figure.SNAPSHOT_DISK,
          Figure.HISTORY,
          Figure.LOG_SLOTS,
          Figure.HEAP,
          Figure.LIVE,
          Figure.RESIDENT);

  private final List<SoakSample> samples = new ArrayList<>();
  private double elections = Double.NaN;

  public synchronized void add(SoakSample sample) {
    samples.add(sample);
  }

  /** Records the number of leader elections during the run; NaN if it is unknown. */
  public synchronized void elections(double count) {
    elections = count;
  }

  public synchronized List<SoakSample> samples() {
    return List.copyOf(samples);
  }

  @Override
  public synchronized List<String> shortfalls() {
    List<String> all = new ArrayList<>(super.shortfalls());
    Map<String, Long> silent =
        samples.stream()
            .flatMap(sample -> sample.nodes().entrySet().stream())
            .filter(node -> node.getValue().isEmpty())
            .collect(
                Collectors.groupingBy(
                    Map.Entry::getKey, LinkedHashMap::new, Collectors.counting()));
    silent.forEach(
        (node, times) ->
            all.add(
                "%s had no metrics for %d of %d samples".formatted(node, times, samples.size())));
    return all;
  }

  @Override
  void printResults(PrintWriter out) {
    if (samples.isEmpty()) {
      return;
    }
    double seconds = samples.get(samples.size() - 1).seconds();
    String caption =
        "Means over %s s at the beginning, middle and end of %s s; least and most of all samples; drift: change of the mean from the second fifth of the run to the last."
            .formatted(number(SoakSeries.interval(seconds), 0), number(seconds, 0));
    new Columns<SoakSeries>()
        .text("FIGURE", row -> row.figure().heading())
        .text("NODE", row -> row.node() == null ? "all" : row.node())
        .numeric("BEGINNING", row -> row.figure().format(row.beginning()))
        .numeric("MIDDLE", row -> row.figure().format(row.middle()))
        .numeric("END", row -> row.figure().format(row.end()))
        .numeric("LEAST", row -> row.figure().format(row.least()))
        .numeric("MOST", row -> row.figure().format(row.most()))
        .numeric("DRIFT", row -> percent(row.drift()))
        .print(out, rows(), caption);
    String taken =
        SoakSeries.of(samples, Figure.SNAPSHOTS).stream()
            .map(series -> series.node() + " " + number(series.last(), 0))
            .collect(Collectors.joining(", "));
    out.printf(
        "%nsnapshots taken: %s; leaders elected meanwhile: %s; failed operations: %s%n",
        taken, Double.isNaN(elections) ? "unknown" : number(elections, 0), number(failed(), 0));
  }

  private static String percent(double share) {
    return Double.isNaN(share) ? "-" : String.format(Locale.ROOT, "%+.1f %%", 100 * share);
  }

  private List<SoakSeries> rows() {
    return LINES.stream().flatMap(figure -> SoakSeries.of(samples, figure).stream()).toList();
  }

  private long failed() {
    return (long) samples.stream().mapToDouble(sample -> sample.store().get(Figure.FAILED)).sum();
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("elections", Double.isNaN(elections) ? null : (long) elections);
    json.put("failed", failed());
    json.put("figures", rows());
    json.put("samples", samples);
  }
}
