package synod.torture.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.Acknowledged;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.RunReport;
import synod.torture.load.TortureLoad;

/**
 * The clients of a torture run that uses the etcd API. The store must be empty at the start, and
 * automatic compaction must be disabled.
 */
public final class EtcdWorkload implements TortureLoad {
  /** Additional space on each disk, for the large values and their copies in logs and snapshots. */
  public static final long DISK_BYTES = 384L << 20;

  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

  /**
   * A request timeout that is longer than any injected pause of the leader, so that some clients
   * receive responses after the leader resumes.
   */
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(12);

  private static final int LONG_TIMEOUT_ONE_IN = 8;
  private static final Duration END_TIMEOUT = Duration.ofSeconds(45);
  private static final int LEASE_HOLDERS = 3;
  private static final int WATCHERS = 3;

  /**
   * Number of keys with large values. They hold about 8 MB in total and sort before all other keys.
   */
  private static final int LARGE_KEYS = 64;

  private static final int LARGE_VALUE_BYTES = 128 << 10;

  private final Path file;
  private final ObservationLog log;
  private final Shared shared;
  private final RecordingClient.Context context;
  private final Random seeds;

  private final Thread reference;

  /** The highest revision in any response. */
  private final AtomicLong revision = new AtomicLong(1);

  /**
   * The first revision that the reference watch has not received. Clients compact only earlier
   * revisions.
   */
  private final AtomicLong referencePosition = new AtomicLong(1);

  private final AtomicLong compacted = new AtomicLong(1);
  private final AtomicLong leaseIds = new AtomicLong();
  private volatile long recentLease;
  private volatile boolean ended;

  /** One step of a client, which is repeated until the run ends. */
  private interface Step {
    void run(RecordingClient client, RandomRequests requests, Random random);
  }

  /**
   * Creates the workload, whose history is stored in the directory, and starts the reference watch.
   */
  public EtcdWorkload(Shared shared, Path directory, long seed) throws IOException {
    this.shared = shared;
    file = directory.resolve("history.bin");
    seeds = new Random(seed);
    log = new ObservationLog(file);
    Optional<Path> ca = shared.lab().ca();
    ChannelCredentials credentials =
        ca.isEmpty()
            ? InsecureChannelCredentials.create()
            : TlsChannelCredentials.newBuilder().trustManager(ca.get().toFile()).build();
    context =
        new RecordingClient.Context(shared.lab(), credentials, this::record, System.nanoTime());
    reference =
        new Thread(repeat(EtcdChecker.REFERENCE, SHORT_TIMEOUT, () -> !ended, this::watchAll));
    reference.setDaemon(true);
    reference.start();
  }

  private void record(Observation call) {
    log.append(call);
    revision.accumulateAndGet(call.revision(), Math::max);
    OperationTally.Kind kind =
        switch (call.request().getDescriptorForType().getName()) {
          case "PutRequest" -> OperationTally.Kind.PUT;
          case "RangeRequest" -> OperationTally.Kind.GET;
          case "DeleteRangeRequest" -> OperationTally.Kind.DELETE;
          case "TxnRequest" -> OperationTally.Kind.TRANSACTION;
          default -> null;
        };
    if (kind != null && call.hasUnknownOutcome()) {
      shared.tally().failed(kind);
    } else if (kind != null) {
      long now = System.nanoTime();
      shared.tally().succeeded(kind, now - (call.end() - call.start()), now);
    }
    if (call.response() instanceof PutResponse) {
      shared.availability().acknowledged(System.nanoTime());
    }
  }

  /** Returns {@code count} clients of the small shared keys, and nine clients with other tasks. */
  @Override
  public List<Runnable> clients(int count, long intervalNanos) {
    BooleanSupplier working = shared.working();
    List<Runnable> clients = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      OperationPacer pace = new OperationPacer(intervalNanos);
      Step step =
          (client, requests, random) -> {
            useSmallKeys(client, requests, random);
            pace.await();
          };
      Duration timeout = i % LONG_TIMEOUT_ONE_IN == 0 ? LONG_TIMEOUT : SHORT_TIMEOUT;
      clients.add(repeat("c" + i, timeout, working, step));
    }
    for (int i = 1; i <= LEASE_HOLDERS; i++) {
      clients.add(repeat("holder" + i, SHORT_TIMEOUT, working, this::holdLease));
    }
    for (int i = 1; i <= WATCHERS; i++) {
      clients.add(repeat("watcher" + i, SHORT_TIMEOUT, working, EtcdWorkload::watchAndResume));
    }
    clients.add(repeat("large", LONG_TIMEOUT, working, EtcdWorkload::writeLargeKeys));
    clients.add(repeat("lister", LONG_TIMEOUT, working, EtcdWorkload::listThenWatch));
    clients.add(repeat("compactor", SHORT_TIMEOUT, working, this::compact));
    return clients;
  }

  private Runnable repeat(String name, Duration timeout, BooleanSupplier working, Step step) {
    Random random = new Random(seeds.nextLong());
    RandomRequests requests = new RandomRequests(name, random, revision::get, () -> recentLease);
    return () -> {
      try (RecordingClient client = new RecordingClient(name, context, random, timeout)) {
        while (working.getAsBoolean()) {
          step.run(client, requests, random);
        }
      }
    };
  }

  private static void useSmallKeys(RecordingClient client, RandomRequests requests, Random random) {
    int dice = random.nextInt(100);
    if (dice < 25) {
      client.call(KVGrpc.getPutMethod(), requests.put(requests.group()).build());
    } else if (dice < 35) {
      client.call(KVGrpc.getDeleteRangeMethod(), requests.delete(requests.group()).build());
    } else if (dice < 60) {
      client.call(KVGrpc.getTxnMethod(), requests.transaction());
    } else {
      Optional.ofNullable(client.call(KVGrpc.getRangeMethod(), requests.read()))
          .ifPresent(requests::remember);
    }
  }

  /**
   * Grants a lease, attaches keys to it and renews it. Then revokes the lease or lets it expire.
   */
  private void holdLease(RecordingClient client, RandomRequests requests, Random random) {
    long id = leaseIds.incrementAndGet();
    var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(random.nextInt(2, 5));
    if (client.call(LeaseGrpc.getLeaseGrantMethod(), grant.build()) == null) {
      return;
    }
    recentLease = id;
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      // Attach dedicated keys to the lease. Other clients attach the shared keys to leases too, but
      // most shared keys are overwritten before the lease ends.
      ByteString key = RandomRequests.text("t/leased/" + random.nextInt(64));
      client.call(KVGrpc.getPutMethod(), requests.put(0).setKey(key).setLease(id).build());
      Poll.pause(random.nextInt(1_500));
      client.call(
          LeaseGrpc.getLeaseKeepAliveMethod(),
          LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    if (random.nextBoolean()) {
      client.call(
          LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
    }
  }

  private void watchAll(RecordingClient client, RandomRequests requests, Random random) {
    WatchCreateRequest all =
        WatchCreateRequest.newBuilder()
            .setKey(RevisionModel.UNBOUNDED)
            .setRangeEnd(RevisionModel.UNBOUNDED)
            .setStartRevision(referencePosition.get())
            .build();
    client.watch(all, Duration.ofSeconds(2), referencePosition::set);
  }

  private static void watchAndResume(
      RecordingClient client, RandomRequests requests, Random random) {
    WatchCreateRequest.Builder watch = requests.watch().toBuilder();
    for (int left = 3; left > 0; left--) {
      client.watch(
          watch.build(), Duration.ofMillis(random.nextInt(200, 2_000)), watch::setStartRevision);
      Poll.pause(random.nextInt(500));
    }
  }

  private static ByteString largeKey(int number) {
    return RandomRequests.text("t/big/" + number / 10 + number % 10);
  }

  /**
   * Creates one of the keys with large values, if any is missing. Otherwise overwrites one of these
   * keys or, rarely, deletes 3 MB of them.
   */
  private static void writeLargeKeys(
      RecordingClient client, RandomRequests requests, Random random) {
    var largeKeys = listFrom(largeKey(0)).setRangeEnd(largeKey(LARGE_KEYS)).setKeysOnly(true);
    RangeResponse existing = client.call(KVGrpc.getRangeMethod(), largeKeys.build());
    if (existing == null) {
      return;
    }
    int number = 0;
    while (number < existing.getKvsCount()
        && existing.getKvs(number).getKey().equals(largeKey(number))) {
      number++;
    }
    if (number == LARGE_KEYS) {
      Poll.pause(1_000);
      number = random.nextInt(LARGE_KEYS);
      if (random.nextInt(20) == 0) {
        var delete =
            requests.delete(0).setKey(largeKey(LARGE_KEYS - 24)).setRangeEnd(largeKey(LARGE_KEYS));
        client.call(KVGrpc.getDeleteRangeMethod(), delete.build());
        return;
      }
    }
    ByteString value = requests.value(LARGE_VALUE_BYTES / 2 + random.nextInt(LARGE_VALUE_BYTES));
    client.call(
        KVGrpc.getPutMethod(),
        requests.put(0).setKey(largeKey(number)).setValue(value).setLease(0).build());
  }

  /**
   * Reads a range that contains both several megabytes of large values and the frequently updated
   * small values. Then watches for changes after the revision of the range response.
   */
  private static void listThenWatch(
      RecordingClient client, RandomRequests requests, Random random) {
    ByteString from = largeKey(random.nextBoolean() ? 0 : random.nextInt(LARGE_KEYS * 3 / 4));
    RangeResponse list = client.call(KVGrpc.getRangeMethod(), listFrom(from).build());
    if (list != null) {
      WatchCreateRequest.Builder watch =
          WatchCreateRequest.newBuilder()
              .setKey(from)
              .setRangeEnd(RandomRequests.PREFIX_END)
              .setPrevKv(true);
      client.watch(
          watch.setStartRevision(list.getHeader().getRevision() + 1).build(),
          Duration.ofMillis(1_500),
          position -> {});
    }
  }

  private static RangeRequest.Builder listFrom(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(RandomRequests.PREFIX_END);
  }

  private void compact(RecordingClient client, RandomRequests requests, Random random) {
    Poll.pause(random.nextInt(1_000, 6_000));
    long target = referencePosition.get() - 1 - (random.nextBoolean() ? 0 : random.nextInt(300));
    if (target > compacted.get()) {
      compacted.set(target);
      client.call(
          KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(target).build());
    }
  }

  /**
   * Waits until all leases have expired, and lists the final state on every node.
   *
   * @throws CommandFailedException if these steps do not complete in time
   */
  @Override
  public void readEverywhere() {
    try (RecordingClient client = new RecordingClient("final", context, seeds, LONG_TIMEOUT)) {
      RangeRequest all = listFrom(RandomRequests.PREFIX).build();
      CancellableWaits.require(
          END_TIMEOUT,
          () -> "all leases expire",
          () -> {
            RangeResponse keys =
                client.call(KVGrpc.getRangeMethod(), all.toBuilder().setKeysOnly(true).build());
            return keys != null && keys.getKvsList().stream().allMatch(kv -> kv.getLease() == 0);
          });
      for (InetSocketAddress node : context.nodes()) {
        CancellableWaits.require(
            END_TIMEOUT,
            () -> node + " lists all keys",
            () -> client.call(node, KVGrpc.getRangeMethod(), all) != null);
      }
    }
  }

  /**
   * Waits until the reference watch has received every revision that a client saw, and closes the
   * history file.
   *
   * @throws CommandFailedException if the watch does not catch up in time
   */
  @Override
  public void finish() throws IOException, InterruptedException {
    try (log) {
      try {
        CancellableWaits.require(
            END_TIMEOUT,
            () -> "a watch reaches revision " + revision,
            () -> referencePosition.get() > revision.get());
      } finally {
        ended = true;
        reference.join();
      }
    }
  }

  @Override
  public void check(RunReport report) throws IOException {
    Findings findings = EtcdChecker.check(file);
    findings.checked().forEach((what, count) -> report.line("checked %8d %s", count, what));
    report.field("checked", findings.checked());
    findings.problems().forEach(report::problem);
    // The on-disk history is compacted, so writes are verified by the final range reads instead of
    // being looked up individually.
    report.auditDisks(shared.lab().nodes(), new Acknowledged());
  }
}
