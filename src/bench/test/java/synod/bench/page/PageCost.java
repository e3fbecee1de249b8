package synod.bench.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.openqa.selenium.WindowType;
import picocli.CommandLine;
import synod.bench.BenchCommand;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.page.Browser;

/**
 * Measures the overhead that the live page causes on a new three-process cluster, and the page's
 * own resource usage. See scripts/page-cost for usage.
 */
public final class PageCost {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int VIEWERS = 5;
  private static final int PAINTS = 11;
  private static final int WINDOW_SECONDS = 4;
  private static final int WARM_UP_SECONDS = 25;
  private static final int RATE = 200;

  /** Time for the pages to draw the retained data, and for the JVM to warm up under their load. */
  private static final int SETTLE_SECONDS = 3;

  /**
   * How long nodes keep collecting data for the live page after the last viewer has left, plus a
   * margin of one second.
   */
  private static final int LINGER_SECONDS = 16;

  private final Path work;
  private final LocalCluster cluster;
  private final int rounds;

  private PageCost(Path work, LocalCluster cluster, int rounds) {
    this.work = work;
    this.cluster = cluster;
    this.rounds = rounds;
  }

  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[0]);
    LocalCluster cluster =
        LocalCluster.create(work.resolve("cluster"), Ports.free(3), "", NodeLauncher.REAL);
    try {
      cluster.start(TIMEOUT, System.err::println);
      PageCost cost = new PageCost(work, cluster, Integer.parseInt(arguments[2]));
      switch (arguments[1]) {
        case "streams" -> cost.throughput("readers of /v1/events", cost.readers());
        case "pages" -> cost.throughput("pages", cost.pages());
        case "spare" -> cost.throughput("pages in spare time", cost.pages("chrt", "--idle", "0"));
        case "processor" -> cost.processor(cost.readers());
        case "paint" -> cost.paint();
        case "memory" -> cost.memory(Duration.ofMinutes(10));
        default -> throw new IllegalArgumentException(arguments[1]);
      }
    } finally {
      cluster.nodes().forEach(LocalNode::kill);
    }
  }

  /** Simulated viewers of the live page, which are idle until {@link #look} is called. */
  private interface Viewers {
    void look() throws IOException;

    void rest() throws InterruptedException;

    void end() throws InterruptedException;
  }

  /**
   * Results of one measurement window: puts per second, and the CPU milliseconds per second used by
   * the nodes and by the browser.
   */
  private record Window(double perSecond, double cpuMillis, double browserMillis) {
    double cpuMillisPerPut() {
      return cpuMillis / perSecond;
    }
  }

  /** Measures the maximum put throughput, without and with viewers. */
  private void throughput(String what, Viewers viewers) throws Exception {
    Pairs pairs = pairs(viewers, "--outstanding", "64");
    say("%d %s: throughput %s", VIEWERS, what, pairs.spread(Window::perSecond));
    say(
        "%d %s: processor time of the nodes for a put %s",
        VIEWERS, what, pairs.spread(Window::cpuMillisPerPut));
    say(
        "%d %s: processor time of the browser, ms a second: %.1f without them, %.1f with them",
        VIEWERS,
        what,
        median(pairs.without, Window::browserMillis),
        median(pairs.with, Window::browserMillis));
  }

  /** Measures CPU time at a low put rate, so that the CPU time caused by viewers is noticeable. */
  private void processor(Viewers viewers) throws Exception {
    Pairs pairs = pairs(viewers, "--rate", Integer.toString(RATE));
    say(
        "%d readers of /v1/events take %.1f ms of the nodes' processor time a second (difference of the medians)",
        VIEWERS, median(pairs.with, Window::cpuMillis) - median(pairs.without, Window::cpuMillis));
  }

  /** The measurement windows of all rounds, without and with viewers. */
  private record Pairs(List<Window> without, List<Window> with) {
    /** Formats the spread of a metric's per-round ratios (with viewers to without viewers). */
    String spread(ToDoubleFunction<Window> figure) {
      List<Double> ratios = new ArrayList<>();
      for (int i = 0; i < with.size(); i++) {
        ratios.add(figure.applyAsDouble(with.get(i)) / figure.applyAsDouble(without.get(i)));
      }
      return PageCost.spread(ratios);
    }
  }

  /**
   * Runs rounds of two measurement windows, one without and one with viewers, so that a long
   * slowdown of the machine affects both. The order alternates, because the JIT compiler makes
   * later windows faster than earlier ones.
   */
  private Pairs pairs(Viewers viewers, String... load) throws Exception {
    puts(WARM_UP_SECONDS, "--outstanding", "64");
    say(
        "round   without: puts/s   nodes' CPU ms/s   browser's   with: puts/s   nodes' CPU ms/s   browser's");
    Pairs pairs = new Pairs(new ArrayList<>(), new ArrayList<>());
    try {
      for (int round = 1; round <= rounds; round++) {
        boolean isWatchedFirst = round % 2 == 0;
        if (!isWatchedFirst) {
          pairs.without.add(window(load));
          viewers.look();
          TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        }
        pairs.with.add(window(load));
        if (isWatchedFirst) {
          viewers.rest();
          TimeUnit.SECONDS.sleep(LINGER_SECONDS);
          pairs.without.add(window(load));
        }
        Window without = pairs.without.get(round - 1);
        Window with = pairs.with.get(round - 1);
        say(
            "%5d  %,16.0f  %16.1f  %10.1f  %,13.0f  %16.1f  %10.1f",
            round,
            without.perSecond,
            without.cpuMillis,
            without.browserMillis,
            with.perSecond,
            with.cpuMillis,
            with.browserMillis);
      }
    } finally {
      viewers.end();
    }
    return pairs;
  }

  private Window window(String... load) throws IOException {
    // Wait for the cluster, because a machine stall may just have caused a leader change.
    cluster.awaitServing(cluster.nodes(), TIMEOUT, System.err::println);
    long began = System.nanoTime();
    long before = nodesNanos();
    long browserBefore = browserNanos();
    double perSecond = puts(WINDOW_SECONDS, load);
    // The elapsed time includes the workload's short startup, which is the same in every window.
    double millis = (System.nanoTime() - began) / 1000.0;
    return new Window(
        perSecond, (nodesNanos() - before) / millis, (browserNanos() - browserBefore) / millis);
  }

  private long nodesNanos() {
    return nanos(
        cluster.nodes().stream()
            .map(node -> ProcessHandle.of(node.pid().orElseThrow()).orElseThrow()));
  }

  /** CPU time of all browser processes. The time of an exited process is counted in its parent. */
  private static long browserNanos() {
    return nanos(
        ProcessHandle.current()
            .descendants()
            .filter(process -> process.info().command().orElse("").endsWith("/chromium")));
  }

  private static long nanos(Stream<ProcessHandle> processes) {
    return processes
        .mapToLong(process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }

  /**
   * Runs one round of puts with {@code synod bench}.
   *
   * @return the puts per second
   */
  private double puts(int seconds, String... load) {
    Path json = work.resolve("bench.json");
    List<String> words = new ArrayList<>(List.of(load));
    words.addAll(List.of("--seconds", Integer.toString(seconds), "--warm-up", "0"));
    words.addAll(List.of("--cluster", cluster.directory().resolve("cluster.conf").toString()));
    words.addAll(List.of("--operations", "put", "--keys", "1000", "--rounds", "1"));
    words.addAll(List.of("--dir", work.toString(), "--json", json.toString()));
    StringWriter said = new StringWriter();
    int exit =
        new CommandLine(new BenchCommand())
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(said))
            .execute(words.toArray(String[]::new));
    if (exit != 0) {
      throw new IllegalStateException("the load failed: " + said);
    }
    try {
      JsonNode result = new ObjectMapper().readTree(json.toFile());
      return result.path("medians").path(0).path("perSecond").asDouble();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns viewers that send the same requests as the live page but render nothing, so that they
   * put load only on the nodes.
   */
  private Viewers readers() {
    List<Process> readers = new ArrayList<>();
    return new Viewers() {
      @Override
      public void look() throws IOException {
        for (int i = 0; i < VIEWERS; i++) {
          readers.add(
              new ProcessBuilder("curl", "-sN", "-o", "/dev/null", url(i) + "/v1/events").start());
        }
      }

      @Override
      public void rest() throws InterruptedException {
        for (Process reader : readers) {
          reader.destroy();
          reader.waitFor();
        }
        readers.clear();
      }

      @Override
      public void end() throws InterruptedException {
        rest();
      }
    };
  }

  /**
   * Returns viewers that open the live page in separate browser windows, because background tabs
   * are not rendered. The windows are blank while idle.
   *
   * @param wrapper the command prefix for the browser
   */
  private Viewers pages(String... wrapper) {
    Browser browser = new Browser(work.resolve("profile"), 1280, 900, List.of(wrapper));
    for (int i = 1; i < VIEWERS; i++) {
      browser.driver().switchTo().newWindow(WindowType.WINDOW);
    }
    List<String> windows = List.copyOf(browser.driver().getWindowHandles());
    return new Viewers() {
      @Override
      public void look() {
        for (int i = 0; i < VIEWERS; i++) {
          browser.driver().switchTo().window(windows.get(i));
          browser.size(1280, 900);
          browser.driver().get(url(i) + "/");
          browser.await("connection", "live", TIMEOUT);
          browser.await("!document.hidden", TIMEOUT);
        }
      }

      @Override
      public void rest() {
        for (String window : windows) {
          browser.driver().switchTo().window(window);
          browser.driver().get("about:blank");
        }
      }

      @Override
      public void end() {
        browser.close();
      }
    };
  }

  private void paint() throws IOException {
    List<Double> paints = new ArrayList<>();
    List<Double> live = new ArrayList<>();
    for (int i = 0; i < PAINTS; i++) {
      try (Browser browser = new Browser(Files.createTempDirectory(work, "profile"), 1280, 900)) {
        browser.driver().get(url(i) + "/");
        browser.await("summary", "leads", TIMEOUT);
        live.add(number(browser, "performance.now()"));
        browser.await("performance.getEntriesByName('first-contentful-paint').length", TIMEOUT);
        paints.add(
            number(browser, "performance.getEntriesByName('first-contentful-paint')[0].startTime"));
      }
    }
    say("first paint with an empty cache, ms: %s", spread(paints));
    say("until it says who leads, ms: %s", spread(live));
  }

  private void memory(Duration time) throws IOException {
    try (Browser browser = new Browser(work.resolve("profile"), 1280, 900)) {
      browser.driver().get("about:blank");
      say("an empty page: %s", memory(browser));
      browser.driver().get(url(0) + "/");
      browser.await("summary", "leads", TIMEOUT);
      say("at the start: %s", memory(browser));
      long end = System.nanoTime() + time.toNanos();
      for (int minute = 1; System.nanoTime() < end; minute++) {
        puts(58, "--rate", "500");
        say("after %d min with 500 puts/s: %s", minute, memory(browser));
      }
    }
  }

  /**
   * The JavaScript heap after a garbage collection, and the private memory of the page's process.
   */
  private static String memory(Browser browser) throws IOException {
    browser.driver().executeCdpCommand("HeapProfiler.collectGarbage", Map.of());
    Map<String, Object> heap = browser.driver().executeCdpCommand("Runtime.getHeapUsage", Map.of());
    long resident = 0;
    for (ProcessHandle process : ProcessHandle.current().descendants().toList()) {
      Path proc = Path.of("/proc", Long.toString(process.pid()));
      if (Files.readString(proc.resolve("cmdline")).contains("--type=renderer")) {
        long own =
            Files.readAllLines(proc.resolve("smaps_rollup")).stream()
                .filter(line -> line.startsWith("Private_"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
        resident = Math.max(resident, own);
      }
    }
    return String.format(
        Locale.ROOT,
        "%.1f MB of scripts' objects, %.1f MB in its process",
        ((Number) heap.get("usedSize")).doubleValue() / 1e6,
        resident * 1024 / 1e6);
  }

  private String url(int viewer) {
    return cluster.nodes().get(viewer % cluster.nodes().size()).url();
  }

  private static double number(Browser browser, String expression) {
    return ((Number) browser.driver().executeScript("return " + expression)).doubleValue();
  }

  private static String spread(List<Double> values) {
    DoubleSummaryStatistics all =
        values.stream().mapToDouble(Double::doubleValue).summaryStatistics();
    return String.format(
        Locale.ROOT,
        "%.3f (median of %d, %.3f to %.3f)",
        median(values, Double::doubleValue),
        values.size(),
        all.getMin(),
        all.getMax());
  }

  private static <T> double median(List<T> of, ToDoubleFunction<T> figure) {
    double[] sorted = of.stream().mapToDouble(figure).sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  private static void say(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
