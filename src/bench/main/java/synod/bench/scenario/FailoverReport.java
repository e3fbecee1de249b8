package synod.bench.scenario;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import synod.bench.report.Report;
import synod.bench.report.Results;
import synod.bench.target.Machine;
import synod.bench.target.ServerFault;
import synod.cli.io.Table;

/** Results of the failover trials. One thread adds results; any thread may read at any time. */
public final class FailoverReport extends Report {
  private final Machine machine;
  private final String description;
  private final Set<String> versions = new LinkedHashSet<>();
  private final Map<List<String>, List<FailoverRun.Trial>> trials = new LinkedHashMap<>();
  private final List<String> without = new ArrayList<>();

  /**
   * @param description a human-readable summary of the conditions
   */
  public FailoverReport(Machine machine, String description) {
    this.machine = machine;
    this.description = description;
  }

  public synchronized void add(ServerFault fault, FailoverRun.Trial trial) {
    versions.add(fault.version());
    trials.computeIfAbsent(List.of(fault.target(), fault.how()), f -> new ArrayList<>()).add(trial);
  }

  /** Records a measurement that this machine doesn't support, with the reason. */
  public synchronized void without(String what, String why) {
    without.add(what + ": " + why);
  }

  /** Whether everything that this machine supports was measured. */
  @Override
  public synchronized boolean isComplete() {
    return super.isComplete() && !trials.isEmpty();
  }

  @Override
  public synchronized void printResults(PrintWriter out) {
    out.println("machine  " + machine);
    out.println("stores   " + String.join(", ", versions));
    out.println("trials   " + description);
    if (!trials.isEmpty()) {
      out.println();
      out.println("Longest time without a successful write, in ms:");
      out.println(table());
    }
    without.forEach(line -> out.println(System.lineSeparator() + "WITHOUT " + line));
  }

  private String table() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        List.of("TARGET", "FAULT", "TRIALS", "MEDIAN", "LEAST", "WORST", "ONE CLIENT'S", "WORST"));
    trials.forEach(
        (of, all) -> {
          Results.Spread gap = spread(all, FailoverRun.Trial::gapMillis);
          Results.Spread client = spread(all, FailoverRun.Trial::clientGapMillis);
          lines.add(
              List.of(
                  of.get(0),
                  of.get(1),
                  Integer.toString(all.size()),
                  millis(gap.median()),
                  millis(gap.least()),
                  millis(gap.most()),
                  millis(client.median()),
                  millis(client.most())));
        });
    return Table.renderNumbers(lines, 2);
  }

  private static Results.Spread spread(
      List<FailoverRun.Trial> trials, ToDoubleFunction<FailoverRun.Trial> of) {
    return Results.Spread.of(trials.stream().mapToDouble(of));
  }

  private static String millis(double millis) {
    return String.format(Locale.ROOT, "%,.0f", millis);
  }

  @Override
  public synchronized Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("machine", machine.toMap());
    json.put("versions", versions);
    json.put("how", description);
    json.put("partial", !isComplete());
    json.put("shortfalls", shortfalls());
    json.put("without", without);
    List<Map<String, Object>> measured = new ArrayList<>();
    trials.forEach(
        (of, all) -> {
          Results.Spread gap = spread(all, FailoverRun.Trial::gapMillis);
          Map<String, Object> one = new LinkedHashMap<>();
          one.put("target", of.get(0));
          one.put("how", of.get(1));
          one.put("medianMillis", gap.median());
          one.put("worstMillis", gap.most());
          one.put("clientWorstMillis", spread(all, FailoverRun.Trial::clientGapMillis).most());
          one.put("trials", all);
          measured.add(one);
        });
    json.put("faults", measured);
    return json;
  }
}
