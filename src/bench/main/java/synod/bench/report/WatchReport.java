package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** Results of {@code bench watch}: the event latency and memory use of watches. */
public final class WatchReport extends Report {
  private final int watches;
  private final int idle;
  private final Map<String, List<Delays>> delays = new LinkedHashMap<>();
  private final Map<String, Growth> memory = new LinkedHashMap<>();

  /**
   * Delays of one round's events, in milliseconds.
   *
   * @param cpu CPU time of all servers per 1,000 events, in milliseconds
   */
  public record Delays(long events, double p50, double p99, double max, double cpu) {
    public static Delays of(Histogram nanos, double cpuNanos) {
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
   * @param live heap in use right after a garbage collection
   */
  public record Memory(long live, long resident) {}

  private record Growth(Memory without, Memory with) {}

  /**
   * @param watches the number of watches whose delays are measured
   * @param idle the number of idle watches whose memory is measured
   */
  public WatchReport(Setting setting, int watches, int idle) {
    super(setting, "loads");
    this.watches = watches;
    this.idle = idle;
  }

  public synchronized void add(String target, Delays round) {
    delays.computeIfAbsent(target, first -> new ArrayList<>()).add(round);
  }

  public synchronized void add(String target, Memory without, Memory with) {
    memory.put(target, new Growth(without, with));
  }

  @Override
  void printResults(PrintWriter out) {
    String caption =
        "From a put to its event at each of " + number(watches, 0) + " watches, in ms:";
    new Columns<String>()
        .text("TARGET", target -> target)
        .numeric("ROUNDS", target -> delays.get(target).size())
        .numeric("EVENTS", target -> number(events(target), 0))
        .numeric("P50", target -> number(spread(target, Delays::p50).median(), 1))
        .numeric("P99", target -> number(spread(target, Delays::p99).median(), 1))
        .numeric("LEAST TO MOST", target -> spread(target, Delays::p99).range(1))
        .numeric("MAX", target -> number(spread(target, Delays::max).most(), 1))
        .numeric("SERVER CPU ms/1000", target -> number(spread(target, Delays::cpu).median(), 1))
        .print(out, delays.keySet(), caption);

    Columns<String> growth = new Columns<String>().text("TARGET", target -> target);
    addMemory(growth, "LIVE HEAP", Memory::live);
    addMemory(growth, "RSS", Memory::resident);
    caption = "Memory of the server without and with " + number(idle, 0) + " idle watches, in MiB:";
    growth.print(out, memory.keySet(), caption);
  }

  private long events(String target) {
    return delays.get(target).stream().mapToLong(Delays::events).sum();
  }

  private Spread spread(String target, ToDoubleFunction<Delays> quantity) {
    return Spread.of(delays.get(target), quantity);
  }

  private void addMemory(Columns<String> columns, String heading, ToDoubleFunction<Memory> bytes) {
    ToDoubleFunction<String> without = row -> bytes.applyAsDouble(memory.get(row).without());
    ToDoubleFunction<String> with = row -> bytes.applyAsDouble(memory.get(row).with());
    columns
        .numeric(heading, row -> mebibytes(without.applyAsDouble(row)))
        .numeric("WITH", row -> mebibytes(with.applyAsDouble(row)))
        .numeric("MORE", row -> mebibytes(with.applyAsDouble(row) - without.applyAsDouble(row)));
  }

  private static String mebibytes(double bytes) {
    return number(bytes / Figure.MEBIBYTE, 1);
  }

  @Override
  void putResults(Map<String, Object> json) {
    json.put("delaysMillis", delays);
    json.put("memoryBytes", memory);
  }
}
