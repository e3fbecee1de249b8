package synod.bench.scenario;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import synod.bench.load.Driver;
import synod.bench.load.LostException;
import synod.bench.report.WatchReport;
import synod.bench.target.Processes;
import synod.bench.target.Servers;

/**
 * Measures the event latency of watches on each store in turn, and then the memory use of idle
 * watches. A store that loses events or watches is skipped from then on.
 *
 * @param rate puts per second
 */
public record WatchRun(
    int watches, int idle, int clients, int rate, WatchReport report, ProgressBar progress) {
  private static final int WARM_UP_WATCHES = 4;

  /** Puts per second during the warm-up. */
  private static final int WARM_UP_RATE = 500;

  /** Events per second during the warm-up, summed over all watches. */
  private static final int WARM_UP_EVENTS = 50_000;

  /** A running store under test. Its leader serves all watches. */
  public record Store(String name, Servers servers, Servers.Member leader, Driver writer) {}

  /** Runs all measurements. The watches stay open across rounds, as an application's watches do. */
  public void run(List<Store> stores, Rounds rounds) throws InterruptedException {
    Map<Store, Watchers> left = new LinkedHashMap<>();
    try {
      for (Store store : stores) {
        left.put(store, new Watchers(store.leader().grpc(), "watched/", watches, clients));
      }
      for (int round = rounds.first(); round <= rounds.count(); round++) {
        for (Store store : List.copyOf(left.keySet())) {
          progress.begin(rounds.name(round) + ": " + store.name());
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
    for (Store store : left.keySet()) {
      measureMemory(store);
    }
  }

  /**
   * Warms up the JIT compiler. At the low put rate of a measured round, the warm-up would take ten
   * minutes. This method therefore first sends many puts with only a few watches, and then sends
   * puts at an increased rate with all watches.
   */
  private void warmUp(Store store, Watchers all, Duration time)
      throws LostException, InterruptedException {
    try (Watchers few =
        new Watchers(store.leader().grpc(), "warm/", WARM_UP_WATCHES, WARM_UP_WATCHES)) {
      few.awaitBegun();
      few.measure(store.writer(), WARM_UP_RATE, time.dividedBy(2));
    }
    int faster = Math.max(rate, Math.min(WARM_UP_RATE, WARM_UP_EVENTS / watches));
    all.measure(store.writer(), faster, time.dividedBy(2));
  }

  private void measureDelays(Store store, Watchers watchers, Duration window)
      throws LostException, InterruptedException {
    double before = Processes.cpuNanos(store.servers().pids());
    Histogram delays = watchers.measure(store.writer(), rate, window);
    double cpu = Processes.cpuNanos(store.servers().pids()) - before;
    report.add(store.name(), WatchReport.Delays.of(delays, cpu));
  }

  private void measureMemory(Store store) throws InterruptedException {
    progress.begin("memory of " + idle + " idle watches: " + store.name());
    WatchReport.Memory without = memory(store);
    try (Watchers watchers = new Watchers(store.leader().grpc(), "idle/", idle, clients)) {
      watchers.awaitBegun();
      report.add(store.name(), without, memory(store));
    } catch (LostException e) {
      report.markIncomplete(store.name() + ", idle watches: " + e.getMessage());
    }
  }

  private static WatchReport.Memory memory(Store store) {
    long live = store.servers().liveHeapBytes(store.leader());
    double resident = Processes.residentBytes(List.of(store.leader().pid().orElseThrow()));
    return new WatchReport.Memory(live, (long) resident);
  }
}
