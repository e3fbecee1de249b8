package synod.lab.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import synod.lab.check.HistoryFiles;
import synod.lab.history.HistoryWriter;
import synod.lab.machine.Lab;
import synod.lab.workload.Acknowledged;
import synod.lab.workload.Availability;
import synod.lab.workload.DiskAudit;
import synod.lab.workload.Failover;
import synod.lab.workload.Pace;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;

/** Clients of Synod's own HTTP interface, lease holders, and Java clients that share a lock. */
final class HttpLoad implements TortureLoad {
  /**
   * Extra time that clients wait beyond a node's own timeout. Short, so that an unresponsive node
   * doesn't block most of the clients.
   */
  private static final Duration MARGIN = Duration.ofMillis(300);

  private static final Failover.Timeouts SHORT_TIMEOUTS =
      new Failover.Timeouts(Duration.ofMillis(700), Duration.ofSeconds(15), Duration.ofSeconds(3));

  /**
   * Longer than the pause of a leader, so that some clients get answers from it after it resumes.
   */
  private static final Failover.Timeouts LONG_TIMEOUTS =
      new Failover.Timeouts(Duration.ofSeconds(12), Duration.ofSeconds(25), Duration.ZERO);

  private static final int LONG_TIMEOUTS_ONE_IN = 8;
  private static final int LEASE_HOLDERS = 8;
  private static final int LOCK_HOLDERS = 4;

  private final Lab lab;
  private final Path historyFile;
  private final long seed;
  private final HistoryWriter history;
  private final TortureClient.Common common;
  private final Acknowledged acknowledged = new Acknowledged();
  private final LeaseTally leases = new LeaseTally();
  private final LockTally lock = new LockTally();

  HttpLoad(Lab lab, Path directory, long seed, Tally tally, Availability availability)
      throws IOException {
    this.lab = lab;
    this.seed = seed;
    historyFile = directory.resolve("history.jsonl");
    history = HistoryWriter.create(historyFile);
    common = new TortureClient.Common(lab::nodes, new Registers(), tally, availability);
  }

  @Override
  public List<Runnable> clients(int count, int rate, BooleanSupplier working) {
    List<Runnable> clients = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      clients.add(client(i, TimeUnit.SECONDS.toNanos(count) / rate, working));
    }
    for (int i = 1; i <= LEASE_HOLDERS; i++) {
      clients.add(leaseHolder(i, working));
    }
    for (int i = 1; i <= LOCK_HOLDERS; i++) {
      Random random = new Random(seed - LEASE_HOLDERS - i);
      clients.add(new LockHolder("l" + i, lab.clientSettings(), lock, random, working));
    }
    return clients;
  }

  private TortureClient client(int number, long intervalNanos, BooleanSupplier working) {
    String name = "c" + number;
    Random random = new Random(seed + number);
    StoreClient client =
        new StoreClient(
            name,
            lab.http(MARGIN),
            history,
            acknowledged,
            number % LONG_TIMEOUTS_ONE_IN == 0 ? LONG_TIMEOUTS : SHORT_TIMEOUTS,
            random);
    return new TortureClient(name, client, common, random, new Pace(intervalNanos), working);
  }

  private LeaseHolder leaseHolder(int number, BooleanSupplier working) {
    return new LeaseHolder(
        "h" + number,
        lab.http(MARGIN),
        lab::nodes,
        acknowledged,
        common.availability(),
        leases,
        new Random(seed - number),
        working);
  }

  @Override
  public void readEverywhere() {
    client(0, 0, () -> false).readEverywhere();
  }

  @Override
  public void finish() throws IOException {
    history.close();
  }

  @Override
  public void check(TortureReport report) throws IOException {
    report.leases(leases);
    report.lock(lock);
    report.verdict(HistoryFiles.check(historyFile));
    report.audits(DiskAudit.of(lab.nodes(), acknowledged), acknowledged.size());
  }
}
