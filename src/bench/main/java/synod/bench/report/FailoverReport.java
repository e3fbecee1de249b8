package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Results of {@code bench failover}. */
public final class FailoverReport extends Report {
  private final Map<List<String>, Row> rows = new LinkedHashMap<>();
  private final List<String> without = new ArrayList<>();

  /**
   * The result of one failover.
   *
   * @param gapMillis the longest time in which no client succeeded
   * @param clientGapMillis the longest time in which a single client did not succeed
   */
  public record Trial(double gapMillis, double clientGapMillis) {}

  /** All trials of one kind of fault against one store. */
  private record Row(String target, String how, List<Trial> trials) {
    Spread gap() {
      return Spread.of(trials, Trial::gapMillis);
    }

    Spread clientGap() {
      return Spread.of(trials, Trial::clientGapMillis);
    }

    RowJson json() {
      return new RowJson(target, how, gap().median(), gap().most(), clientGap().most(), trials);
    }
  }

  private record RowJson(
      String target,
      String how,
      double medianMillis,
      double worstMillis,
      double clientWorstMillis,
      List<Trial> trials) {}

  public FailoverReport(Setting setting) {
    super(setting, "trials");
  }

  public synchronized void add(String target, String how, Trial trial) {
    rows.putIfAbsent(List.of(target, how), new Row(target, how, new ArrayList<>()));
    rows.get(List.of(target, how)).trials().add(trial);
  }

  /**
   * Records a measurement that was skipped because this machine doesn't support it, along with the
   * reason.
   */
  public synchronized void without(String whatAndWhy) {
    without.add(whatAndWhy);
  }

  /** Whether everything that this machine supports was measured. */
  @Override
  public synchronized boolean isComplete() {
    return super.isComplete() && !rows.isEmpty();
  }

  @Override
  void printResults(PrintWriter out) {
    new Columns<Row>()
        .text("TARGET", Row::target)
        .text("FAULT", Row::how)
        .numeric("TRIALS", row -> row.trials().size())
        .numeric("MEDIAN", row -> number(row.gap().median(), 0))
        .numeric("LEAST", row -> number(row.gap().least(), 0))
        .numeric("WORST", row -> number(row.gap().most(), 0))
        .numeric("ONE CLIENT'S", row -> number(row.clientGap().median(), 0))
        .numeric("WORST", row -> number(row.clientGap().most(), 0))
        .print(out, rows.values(), "Longest time without a successful write, in ms:");
    without.forEach(line -> out.printf("%nWITHOUT %s%n", line));
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("without", without);
    json.put("faults", rows.values().stream().map(Row::json).toList());
  }
}
