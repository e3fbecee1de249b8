package synod.benchmarks.feature;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.benchmarks.report.FeatureReport;
import synod.cli.io.CommandFailedException;

/**
 * Times features at their usual size and at ten times that size. Within a round, the stores take
 * turns at each interface, so that a slow period of the machine affects both sides of a ratio. A
 * failure is reported, and ends only the measurements of its own feature, interface and store.
 *
 * @param sites a node of each store. The first is Synod's, and its clients decide which features an
 *     interface has
 * @param progress receives the name of each feature
 */
public record FeatureRun(
    List<Site> sites, List<Via> interfaces, FeatureReport report, Consumer<String> progress) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A read is repeated for this long, because one call may be too short to be timed. */
  private static final Duration READ_TIME = Duration.ofMillis(40);

  /** Rounds at a multiple of the usual size. A warm-up is not reported. */
  public record Pass(double scale, int rounds, boolean isWarmUp) {
    public static final List<Pass> FULL =
        List.of(new Pass(10, 1, true), new Pass(10, 3, false), new Pass(1, 3, false));

    public static final List<Pass> SHORT =
        List.of(new Pass(1, 1, true), new Pass(10, 1, false), new Pass(1, 1, false));
  }

  private record Cell(Via via, Site site) {
    Api client() {
      return site.client(via);
    }
  }

  /** Measures the features that have these names. */
  public void play(List<String> names, List<Pass> passes) {
    for (Feature<?> feature : Features.ALL) {
      List<Cell> cells = names.contains(feature.name()) ? cells(feature) : List.of();
      if (!cells.isEmpty()) {
        progress.accept(feature.name());
        passes.forEach(pass -> play(feature, pass, cells));
      }
    }
  }

  private List<Cell> cells(Feature<?> feature) {
    List<Cell> cells = new ArrayList<>();
    for (Via via : interfaces) {
      if (feature.runsOn(sites.getFirst().client(via))) {
        sites.forEach(site -> cells.add(new Cell(via, site)));
      }
    }
    cells.removeIf(cell -> !feature.runsOn(cell.client()));
    return cells;
  }

  /** Runs one pass, and removes the cells that fail. */
  private void play(Feature<?> feature, Pass pass, List<Cell> cells) {
    Map<Site, Data> written = new HashMap<>();
    for (int round = 0; round < pass.rounds(); round++) {
      for (Cell cell : List.copyOf(cells)) {
        boolean scales = feature.scalesOn(cell.client());
        // A command's process cannot be warmed up.
        if (pass.isWarmUp()
            ? !(cell.client() instanceof Api.Connected)
            : !scales && pass.scale() > 1) {
          continue;
        }
        int size = scales ? (int) Math.ceil(feature.size() * pass.scale()) : 1;
        try {
          double millis =
              limited(
                  () -> measure(feature, cell.client(), data(feature, cell.site(), size, written)));
          if (!pass.isWarmUp()) {
            report.add(
                new FeatureReport.Case(
                    feature.name(),
                    scales ? feature.size() : 1,
                    feature.unit(),
                    cell.via().toString()),
                cell.site().name,
                pass.scale() > 1,
                millis);
          }
        } catch (CommandFailedException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          cells.remove(cell);
          report.markIncomplete(
              "%s through %s at %s, with %d %s: %s"
                  .formatted(
                      feature.name(),
                      cell.via(),
                      cell.site().name,
                      size,
                      feature.unit(),
                      e.getMessage()));
        }
      }
    }
    written.values().forEach(data -> limited(() -> clear(data)));
  }

  /** Returns the keys for a measurement. Reads share the keys that are already written. */
  private static Data data(Feature<?> feature, Site site, int size, Map<Site, Data> written) {
    Data data = written.get(site);
    if (data != null && feature.isReadOnly() && data.size == size) {
      return data;
    }
    if (data != null) {
      data.clear();
    }
    data = new Data(site.setup, size);
    written.put(site, data);
    feature.shape().accept(data);
    return data;
  }

  private static Data clear(Data data) {
    data.clear();
    return data;
  }

  /** Returns the mean duration of the work in milliseconds. */
  private static double measure(Feature<?> feature, Api client, Data data) {
    long start = System.nanoTime();
    long nanos = 0;
    int times = 0;
    do {
      nanos += feature.prepare(client, data).time();
      times++;
    } while (feature.isReadOnly() && System.nanoTime() - start < READ_TIME.toNanos());
    return nanos / 1e6 / times;
  }

  /** Runs a step on another thread, so that a lost response cannot stop the whole run. */
  private static <T> T limited(Supplier<T> step) {
    FutureTask<T> task = new FutureTask<>(step::get);
    Thread.startVirtualThread(task);
    try {
      return Calls.unchecked(
          () -> {
            try {
              return task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException e) {
              throw new CommandFailedException("no result after " + TIMEOUT.toSeconds() + " s", e);
            }
          });
    } finally {
      task.cancel(true);
    }
  }
}
