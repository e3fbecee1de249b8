package synod.bench.scenario;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import synod.bench.load.LostException;
import synod.bench.report.Figure;
import synod.bench.report.FigureReport;
import synod.bench.target.Processes;
import synod.bench.target.Servers;
import synod.bench.target.Target;

/**
 * Measures the event latency of watches on each store in turn, and then the memory use of idle
 * watches. A store that loses events or watches is skipped from then on.
 *
 * @param rate puts per second
 */
public record WatchRun(
    int watches, int idle, int clients, int rate, FigureReport report, Consumer<String> progress) {
  private static final int WARM_UP_WATCHES = 4;

  /** Puts per second during the warm-up. */
  private static final int WARM_UP_RATE = 500;

  /** Events per second during the warm-up, summed over all watches. */
  private static final int WARM_UP_EVENTS = 50_000;

  /**
   * Runs all measurements at the leaders of running stores. The watches stay open across rounds, as
   * an application's watches do.
   */
  public void run(List<Target> stores, Rounds rounds) throws InterruptedException {
    Map<Target, Watchers> left = new LinkedHashMap<>();
    try {
      for (Target store : stores) {
        left.put(
            store, new Watchers(store.servers().leader().grpc(), "watched/", watches, clients));
      }
      for (int round = rounds.first(); round <= rounds.count(); round++) {
        for (Target store : List.copyOf(left.keySet())) {
          progress.accept(rounds.name(round) + ": " + store.name());
          try {
            left.get(store).awaitBegun();
            if (round == 0) {
              warmUp(store, left.get(store), rounds.warmUp());
            } else {
              measureDelays(store, left.get(store), rounds.window());
            }
          } catch (LostException e) {
            left.remove(store).close();
            report.markIncomplete(store.name() + ", " + rounds.name(round) + ": " + e.getMessage());
          }
        }
      }
    } finally {
      left.values().forEach(Watchers::close);
    }
    for (Target store : left.keySet()) {
      measureMemory(store);
    }
  }

  /**
   * Warms up the JIT compiler. At the low put rate of a measured round, the warm-up would take ten
   * minutes. This method therefore first sends many puts with only a few watches, and then sends
   * puts at an increased rate with all watches.
   */
  private void warmUp(Target store, Watchers all, Duration time) throws InterruptedException {
    try (Watchers few =
        new Watchers(store.servers().leader().grpc(), "warm/", WARM_UP_WATCHES, WARM_UP_WATCHES)) {
      few.awaitBegun();
      few.measure(store.clients(1, 1).get(0), WARM_UP_RATE, time.dividedBy(2));
    }
    int faster = Math.max(rate, Math.min(WARM_UP_RATE, WARM_UP_EVENTS / watches));
    all.measure(store.clients(1, 1).get(0), faster, time.dividedBy(2));
  }

  private void measureDelays(Target store, Watchers watchers, Duration window)
      throws InterruptedException {
    double before = Processes.cpuNanos(store.servers().pids());
    Histogram delays = watchers.measure(store.clients(1, 1).get(0), rate, window);
    double cpu = Processes.cpuNanos(store.servers().pids()) - before;
    report.add(
        watches + " watches",
        store.name(),
        Map.of(
            Figure.EVENTS, (double) delays.getTotalCount(),
            Figure.P50, delays.getValueAtPercentile(50) / 1e3,
            Figure.P99, delays.getValueAtPercentile(99) / 1e3,
            Figure.MAX, delays.getMaxValue() / 1e3,
            Figure.SERVER_CPU, cpu / 1e3 / delays.getTotalCount()));
  }

  private void measureMemory(Target store) throws InterruptedException {
    progress.accept("memory of " + idle + " idle watches: " + store.name());
    addMemory(store, 0);
    try (Watchers watchers =
        new Watchers(store.servers().leader().grpc(), "idle/", idle, clients)) {
      watchers.awaitBegun();
      addMemory(store, idle);
    } catch (LostException e) {
      report.markIncomplete(store.name() + ", idle watches: " + e.getMessage());
    }
  }

  private void addMemory(Target store, int open) {
    Servers.Member leader = store.servers().leader();
    long live = store.servers().liveHeapBytes(leader);
    double resident = Processes.residentBytes(List.of(leader.pid().orElseThrow()));
    report.add(
        open + " idle watches",
        store.name(),
        Map.of(Figure.LIVE, live / Figure.MEBIBYTE, Figure.RESIDENT, resident / Figure.MEBIBYTE));
  }
}
