package synod.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import synod.checker.history.HistoryWriter;
import synod.cli.http.Http;
import synod.teaching.workload.FailoverSender;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.RunReport;
import synod.teaching.workload.StoreClient;
import synod.torture.load.TortureLoad;

/**
 * The workload that uses Synod's own HTTP API: key-value clients, and Java clients that compete for
 * a lock.
 */
final class HttpLoad implements TortureLoad {
  /**
   * Extra time that clients wait beyond a node's own timeout. It is kept short so that an
   * unresponsive node does not block most of the clients.
   */
  private static final Duration MARGIN = Duration.ofMillis(300);

  private static final FailoverSender.Timeouts SHORT_TIMEOUTS =
      new FailoverSender.Timeouts(
          Duration.ofMillis(700), MARGIN, Duration.ofSeconds(15), Duration.ofSeconds(3));

  /**
   * Timeouts that are longer than any injected pause of the leader, so that some clients receive
   * responses after the leader resumes.
   */
  private static final FailoverSender.Timeouts LONG_TIMEOUTS =
      new FailoverSender.Timeouts(
          Duration.ofSeconds(12), MARGIN, Duration.ofSeconds(25), Duration.ZERO);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final int LONG_TIMEOUTS_ONE_IN = 8;
  private static final int LOCK_HOLDERS = 4;

  private final Shared shared;
  private final Registers registers = new Registers();
  private final Path historyFile;
  private final long seed;
  private final HistoryWriter history;
  private final LockTally lock = new LockTally();

  HttpLoad(Shared shared, Path directory, long seed) throws IOException {
    this.shared = shared;
    this.seed = seed;
    historyFile = directory.resolve("history.jsonl");
    history = new HistoryWriter(historyFile, System::nanoTime);
  }

  @Override
  public List<Runnable> clients(int count, long intervalNanos) {
    List<Runnable> clients = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      TortureClient client = client(i);
      clients.add(() -> client.run(new OperationPacer(intervalNanos), shared.working()));
    }
    for (int i = 1; i <= LOCK_HOLDERS; i++) {
      Random random = new Random(seed - i);
      clients.add(
          new LockHolder("l" + i, shared.lab().clientSettings(), lock, random, shared.working()));
    }
    return clients;
  }

  private TortureClient client(int number) {
    String name = "c" + number;
    Random random = new Random(seed + number);
    FailoverSender.Timeouts timeouts =
        number % LONG_TIMEOUTS_ONE_IN == 0 ? LONG_TIMEOUTS : SHORT_TIMEOUTS;
    StoreClient client =
        new StoreClient(
            name, newHttp(), history, shared.acknowledged(), shared.tally(), timeouts, random);
    return new TortureClient(client, shared.lab()::nodes, shared.availability(), registers, random);
  }

  /** Creates a separate HTTP client, so that each test client has its own connections. */
  private Http newHttp() {
    return shared.lab().http(CONNECT_TIMEOUT);
  }

  @Override
  public void readEverywhere() {
    client(0).readEverywhere();
  }

  @Override
  public void finish() throws IOException {
    history.close();
  }

  @Override
  public void check(RunReport report) throws IOException {
    lock.addTo(report);
    report.checkHistory(historyFile);
    report.auditDisks(shared.lab().nodes(), shared.acknowledged());
  }
}
