package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import synod.cli.io.Table;

/**
 * Event latency and memory use of watches. One thread adds results; any thread may read at any
 * time.
 */
public final class WatchReport extends Report {
  private static final double MEBIBYTE = 1 << 20;

  private final BenchReport.Setting setting;
  private final int watches;
  private final int idle;
  private final Map<String, List<Delays>> delays = new LinkedHashMap<>();
  private final Map<String, List<Memory>> memory = new LinkedHashMap<>();

  /**
   * Delays of one round's events, in milliseconds.
   *
   * @param cpu processor time of all servers for 1,000 events, in milliseconds
   */
  public record Delays(long events, double p50, double p99, double max, double cpu) {
    public static Delays of(Histogram nanos, long cpuNanos) {
      return new Delays(
          nanos.getTotalCount(),
          nanos.getValueAtPercentile(50) / 1e6,
          nanos.getValueAtPercentile(99) / 1e6,
          nanos.getMaxValue() / 1e6,
          cpuNanos / 1e3 / nanos.getTotalCount());
    }
  }

  /**
   * Memory of one server, in bytes.
   *
   * @param live heap in use right after a collection
   */
  public record Memory(long live, long resident) {}

  /**
   * @param watches the number of watches whose delays are measured
   * @param idle the number of idle watches whose memory is measured
   */
  public WatchReport(BenchReport.Setting setting, int watches, int idle) {
    this.setting = setting;
    this.watches = watches;
    this.idle = idle;
  }

  public synchronized void add(String target, Delays round) {
    delays.computeIfAbsent(target, first -> new ArrayList<>()).add(round);
  }

  public synchronized void add(String target, Memory without, Memory with) {
    memory.put(target, List.of(without, with));
  }

  @Override
  public synchronized void printResults(PrintWriter out) {
    out.println("machine  " + setting.machine());
    out.println("stores   " + String.join(", ", setting.versions()));
    out.println("loads    " + setting.description());
    if (!delays.isEmpty()) {
      out.println();
      out.printf(Locale.ROOT, "From a put to its event at each of %,d watches, in ms:%n", watches);
      out.println(delaysTable());
    }
    if (!memory.isEmpty()) {
      out.println();
      out.printf(
          Locale.ROOT, "Memory of the server without and with %,d idle watches, in MiB:%n", idle);
      out.println(memoryTable());
    }
  }

  private String delaysTable() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        List.of(
            "TARGET",
            "ROUNDS",
            "EVENTS",
            "P50",
            "P99",
            "LEAST TO MOST",
            "MAX",
            "SERVER CPU ms/1000"));
    delays.forEach(
        (target, rounds) -> {
          Results.Spread p99 = spread(rounds, Delays::p99);
          lines.add(
              List.of(
                  target,
                  Integer.toString(rounds.size()),
                  String.format(
                      Locale.ROOT, "%,d", rounds.stream().mapToLong(Delays::events).sum()),
                  number(spread(rounds, Delays::p50).median()),
                  number(p99.median()),
                  number(p99.least()) + " to " + number(p99.most()),
                  number(spread(rounds, Delays::max).most()),
                  number(spread(rounds, Delays::cpu).median())));
        });
    return Table.renderNumbers(lines, 1);
  }

  private static Results.Spread spread(List<Delays> rounds, ToDoubleFunction<Delays> of) {
    return Results.Spread.of(rounds.stream().mapToDouble(of));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.1f", value);
  }

  private String memoryTable() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("TARGET", "LIVE HEAP", "WITH", "MORE", "RSS", "WITH", "MORE"));
    memory.forEach(
        (target, of) -> {
          List<String> cells = new ArrayList<>(List.of(target));
          for (ToDoubleFunction<Memory> part :
              List.<ToDoubleFunction<Memory>>of(Memory::live, Memory::resident)) {
            double without = part.applyAsDouble(of.get(0)) / MEBIBYTE;
            double with = part.applyAsDouble(of.get(1)) / MEBIBYTE;
            cells.addAll(List.of(number(without), number(with), number(with - without)));
          }
          lines.add(cells);
        });
    return Table.renderNumbers(lines, 1);
  }

  @Override
  public synchronized Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("machine", setting.machine().toMap());
    json.put("versions", setting.versions());
    json.put("options", setting.options());
    json.put("partial", !isComplete());
    json.put("shortfalls", shortfalls());
    json.put("delaysMillis", delays);
    Map<String, Object> ofIdle = new LinkedHashMap<>();
    memory.forEach(
        (target, of) -> ofIdle.put(target, Map.of("without", of.get(0), "with", of.get(1))));
    json.put("memoryBytes", ofIdle);
    return json;
  }
}
