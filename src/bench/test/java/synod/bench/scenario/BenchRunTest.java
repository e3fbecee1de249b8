package synod.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.bench.load.Distribution;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.KeyGenerator;
import synod.bench.load.Load;
import synod.bench.load.Mix;
import synod.bench.load.OperationKind;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.report.Measurement;
import synod.bench.report.Results;
import synod.bench.target.NoServers;
import synod.bench.target.Target;

@Timeout(120)
class BenchRunTest {
  private static final Load PUT = Load.closed("put", Mix.of(OperationKind.PUT), 2);
  private static final Load GET = Load.closed("get", Mix.of(OperationKind.GET), 3);

  private final ExecutorService network = Executors.newSingleThreadExecutor();
  private final Results results = new Results();
  private final StringWriter err = new StringWriter();
  private final AtomicInteger gets = new AtomicInteger();
  private volatile boolean lost;

  @AfterEach
  void end() {
    network.shutdownNow();
  }

  /** Responds immediately. If it dies, it fails every request from its third window of gets on. */
  private final class Dying implements Driver {
    private final boolean dies;

    private Dying(boolean dies) {
      this.dies = dies;
    }

    @Override
    public void prepare(int outstanding) {
      lost |= dies && outstanding == GET.outstanding() && gets.incrementAndGet() == 3;
    }

    @Override
    public void send(KeyAccess operation, Reply reply) {
      network.execute(dies && lost ? () -> reply.failed("no quorum") : reply::succeeded);
    }

    @Override
    public void close() {}
  }

  @Test
  void aTargetThatStopsServingIsLeftOutAndWhatWasMeasuredIsKept() throws Exception {
    Target steady = new Target("steady", NoServers.of("a"), number -> new Dying(false));
    Target dying = new Target("dying", NoServers.of("b"), number -> new Dying(true));
    new BenchRun(
            List.of(dying, steady),
            List.of(PUT, GET),
            new BenchRun.Plan(3, Duration.ofMillis(100), Duration.ofMillis(200)),
            new Workload(new KeyGenerator(10, 16), 10, Distribution.uniform(10), 1),
            results,
            new ProgressBar(new PrintWriter(err), false))
        .play();

    // The warm-up has the first window with gets, so the third window belongs to round 2.
    assertThat(results.rounds("dying", PUT)).extracting(Measurement::round).containsExactly(1, 2);
    assertThat(results.rounds("dying", GET)).extracting(Measurement::round).containsExactly(1);
    assertThat(results.rounds("steady", GET))
        .extracting(Measurement::round)
        .containsExactly(1, 2, 3);
    assertThat(results.shortfalls())
        .singleElement()
        .asString()
        .contains("round 2 of 3 at get 3", "dying did nothing", "no quorum", "skipped");
    assertThat(results.measurements().subList(0, 4))
        .extracting(Measurement::target)
        .containsExactly("dying", "steady", "dying", "steady");
    assertThat(results.spread("steady", PUT, Figure.RATE).least()).isPositive();
    assertThat(results.spread("steady", PUT, Figure.SERVER_CPU).median()).isNaN();
  }
}
