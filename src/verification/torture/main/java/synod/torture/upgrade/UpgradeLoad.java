package synod.torture.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import synod.checker.history.Bytes;
import synod.checker.history.HistoryWriter;
import synod.checker.history.Invocation;
import synod.cli.io.CommandFailedException;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.config.ClientSettings;
import synod.model.KeyValue;
import synod.teaching.workload.Acknowledged;
import synod.teaching.workload.Availability;
import synod.teaching.workload.DiskAudit;
import synod.teaching.workload.FailoverSender;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.RunReport;
import synod.teaching.workload.StoreClient;
import synod.teaching.workload.WorkloadOptions;
import synod.torture.LockHolder;
import synod.torture.LockTally;
import synod.torture.Registers;
import synod.torture.TortureClient;
import synod.torture.upgrade.MixedCluster.Node;

/**
 * The clients of an upgrade: the torture test's clients in the background, and this build's Java
 * client for large values, leases and the {@link LastingData}. All are the user {@link Users#APP}.
 * Not thread-safe.
 */
final class UpgradeLoad implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final FailoverSender.Timeouts TIMEOUTS =
      new FailoverSender.Timeouts(
          Duration.ofSeconds(2), Duration.ofSeconds(1), TIMEOUT, Duration.ofSeconds(1));

  private static final int SMALL_BYTES = 4 << 10;
  private static final int LARGE_BYTES = 1 << 20;
  private static final int LOCK_HOLDERS = 2;

  private final MixedCluster cluster;
  private final Users users;
  private final WorkloadOptions options;
  private final Path historyFile;
  private final HistoryWriter history;
  private final Random random;
  private final Acknowledged acknowledged = new Acknowledged();
  private final OperationTally tally = new OperationTally();
  private final Registers registers = new Registers();
  private final LockTally lock = new LockTally();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();

  /** The ID of the lease of each leased key. */
  private final Map<String, Long> leases = new HashMap<>();

  private volatile boolean isWorking = true;
  private Optional<SynodClient> lockOwner = Optional.empty();
  private int keys;

  UpgradeLoad(MixedCluster cluster, Users users, WorkloadOptions options, Path directory)
      throws IOException {
    this.cluster = cluster;
    this.users = users;
    this.options = options;
    historyFile = directory.resolve("history.jsonl");
    history = new HistoryWriter(historyFile, System::nanoTime);
    random = new Random(options.seed());
  }

  /** Writes the lasting data, and starts the clients that work in the background. */
  void start() throws InterruptedException {
    lockOwner = Optional.of(SynodClient.connect(settings(cluster.nodes())));
    LastingData.write(lockOwner.get());
    for (int i = 1; i <= options.clients(); i++) {
      TortureClient client = client(i);
      clients.add(
          threads.submit(
              () -> client.run(new OperationPacer(options.intervalNanos()), () -> isWorking)));
    }
    for (int i = 1; i <= LOCK_HOLDERS; i++) {
      Random own = new Random(options.seed() - i);
      clients.add(
          threads.submit(
              new LockHolder("l" + i, settings(cluster.nodes()), lock, own, () -> isWorking)));
    }
  }

  private TortureClient client(int number) {
    Random own = new Random(options.seed() + number);
    StoreClient client =
        new StoreClient(
            "c" + number,
            users.http(Users.APP, TIMEOUT),
            history,
            acknowledged,
            tally,
            TIMEOUTS,
            own);
    return new TortureClient(client, cluster::nodes, new Availability(), registers, own);
  }

  private static ClientSettings settings(List<Node> nodes) {
    return Users.settings(Users.APP, nodes, TIMEOUT);
  }

  /** The number of operations that the clients in the background have completed. */
  long succeeded() {
    return tally.succeeded();
  }

  /** Writes new keys with values of 4 KiB and of 1 MiB, and one with a lease, through a node. */
  void write(Node node, int small, int large) {
    try (SynodClient client = SynodClient.connect(settings(List.of(node)))) {
      for (int i = 0; i < small + large; i++) {
        put(client, i < small ? SMALL_BYTES : LARGE_BYTES, WriteOptions.DEFAULT);
      }
      Lease lease = client.grantLease(Duration.ofHours(1)).block();
      leases.put(put(client, SMALL_BYTES, WriteOptions.DEFAULT.withLease(lease)), lease.id());
      lease.stopRenewing();
    }
  }

  private String put(SynodClient client, int size, WriteOptions how) {
    String name = "data/" + ++keys;
    Bytes key = Bytes.utf8(name);
    byte[] value = new byte[size];
    random.nextBytes(value);
    long revision = client.put(key.toArray(), value, how).block().revision();
    acknowledged.add(revision, new Invocation.Put(key, Bytes.of(value), Invocation.Condition.NONE));
    return name;
  }

  /** Stops the clients, reads their keys from every node, and checks that the leases survived. */
  void finish() throws InterruptedException {
    isWorking = false;
    for (Future<?> client : clients) {
      try {
        client.get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw new CommandFailedException("a client failed or did not end: " + e);
      }
    }
    lockOwner.ifPresent(SynodClient::close);
    client(0).readEverywhere();
    try (SynodClient client = SynodClient.connect(settings(cluster.nodes()))) {
      leases.forEach(
          (key, id) -> {
            if (client.get(key).block().entry().map(KeyValue::lease).filter(id::equals).isEmpty()) {
              throw new CommandFailedException("the key " + key + " is gone or has lost its lease");
            }
            client.keepLease(id).block().stopRenewing();
          });
    }
  }

  /** Checks the history and the disks. The load must be closed, and the nodes stopped. */
  void check(RunReport report) throws IOException {
    report.line("%d of %d operations succeeded", tally.succeeded(), tally.total());
    lock.addTo(report);
    report.checkHistory(historyFile);
    List<DiskAudit> audits = DiskAudit.of(cluster.dataDirectories(), acknowledged);
    audits.forEach(audit -> report.line(audit.line(acknowledged.size())));
    DiskAudit.problems(audits).forEach(report::problem);
  }

  @Override
  public void close() throws IOException {
    isWorking = false;
    threads.shutdownNow();
    lockOwner.ifPresent(SynodClient::close);
    history.close();
  }
}
