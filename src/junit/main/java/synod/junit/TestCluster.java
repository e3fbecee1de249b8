package synod.junit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import synod.client.InternalClient;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.AccessControl;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.Query;
import synod.model.Result;
import synod.model.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.Synod;
import synod.node.config.Ports;
import synod.node.status.NodeStatus;
import synod.storage.file.DurableFiles;

/** The nodes of a {@link SynodExtension}, with their files and their client. */
final class TestCluster implements AutoCloseable {
  private static final int PAGE = 1000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Map<String, SynodNode> nodes = new LinkedHashMap<>();
  private final Path directory;
  private final SynodClient client;

  private TestCluster(int count) {
    try {
      directory = Files.createTempDirectory("synod-junit");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<Ports> ports = Ports.free(count);
    Config config = config(directory, ports);
    ClientSettings.Builder settings = ClientSettings.builder();
    for (int i = 0; i < count; i++) {
      String name = name(i);
      int port = ports.get(i).http();
      nodes.put(name, new SynodNode(name, port, config, nodes));
      settings.node(name, "127.0.0.1", port);
    }
    client = SynodClient.connect(settings.build());
  }

  /** Starts a cluster and waits until all nodes are ready. */
  static TestCluster start(int count) {
    TestCluster cluster = new TestCluster(count);
    try {
      cluster.startAll();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private static Config config(Path directory, List<Ports> ports) {
    List<String> names = IntStream.range(0, ports.size()).mapToObj(TestCluster::name).toList();
    Map<String, Object> cluster =
        Map.of(
            "name", "test",
            "nodes",
                names.stream().map(name -> node(name, ports.get(names.indexOf(name)))).toList(),
            "acceptors", names,
            "seed-nodes", names.subList(0, 1),
            "quorum", Map.of("phase1", "majority", "phase2", "majority"));
    return ConfigFactory.parseMap(
        Map.of(
            "synod.cluster",
            cluster,
            "synod.data-directory",
            directory.toString(),
            "synod.limits.low-space-bytes",
            0,
            // Skip the shutdown delay that lets clients move to another node. Tests do not need it.
            "synod.timing.drain-time",
            "1 ms"));
  }

  private static Map<String, Object> node(String name, Ports ports) {
    return Map.of(
        "name", name,
        "host", "127.0.0.1",
        "akka-port", ports.akka(),
        "http-port", ports.http(),
        "etcd-port", ports.http(),
        "roles", List.of("acceptor", "proposer", "learner", "gateway"));
  }

  private static String name(int index) {
    return "n" + (index + 1);
  }

  List<SynodNode> nodes() {
    return List.copyOf(nodes.values());
  }

  SynodClient client() {
    return client;
  }

  SynodNode leader() {
    return await(
        () ->
            nodes.values().stream()
                .flatMap(node -> node.view().stream())
                .filter(NodeStatus.View::leading)
                // Choose the leader with the highest ballot, because a partitioned leader may not
                // have noticed yet that it was replaced.
                .max(Comparator.comparing(NodeStatus.View::leader))
                .map(view -> nodes.get(view.node())),
        "there is no leader: a majority of the nodes must be running and connected");
  }

  /** Reconnects and restarts all nodes, and deletes the data that tests have stored. */
  void reset() {
    nodes.values().forEach(SynodNode::reconnect);
    startAll();
    if (tryWipe(leader().replica())) {
      // Watches and serializable reads use a node's own replica, which may still lag.
      nodes.values().forEach(TestCluster::catchUp);
    } else {
      stopAll();
      deleteFiles();
      startAll();
    }
  }

  /** Waits until the node has applied every write that was acknowledged before this call. */
  private static void catchUp(SynodNode node) {
    try (SynodClient store = node.replica().client()) {
      await(
          () ->
              Optional.of(
                      submit(store, new Operation.LinearizableRead(new Query.Revisions())).join())
                  .filter(Outcome.Answered.class::isInstance),
          "a node did not catch up with the leader");
    }
  }

  /**
   * Deletes all leases and keys. Returns false if the deletion fails. Also returns false if users,
   * roles or members have changed, because undoing such changes requires a new cluster.
   */
  private static boolean tryWipe(Synod leader) {
    AccessControl access = leader.services().status().access();
    if (leader.services().members().get().epoch() > 0
        || !access.users().isEmpty()
        || !access.roles().isEmpty()) {
      return false;
    }
    try (SynodClient store = leader.client()) {
      while (submit(store, new Operation.LinearizableRead(new Query.ListLeases(0, PAGE))).join()
              instanceof Outcome.Answered answered
          && answered.answer() instanceof Query.LeasesAnswer open
          && !open.leases().isEmpty()) {
        open.leases().stream()
            .map(lease -> new Operation.Write(new Command.RevokeLease(lease.id())))
            .map(revocation -> submit(store, revocation))
            .toList()
            .forEach(CompletableFuture::join);
      }
      Transaction.Step all = new Transaction.Delete(KeyRange.ALL, false);
      Transaction deletion = new Transaction(List.of(), List.of(all), List.of());
      return submit(store, new Operation.Write(new Command.Transact(deletion))).join()
              instanceof Outcome.Written written
          && written.result() instanceof Result.Transacted;
    }
  }

  private static CompletableFuture<Outcome> submit(SynodClient store, Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    InternalClient.operations(store).execute(operation, null, outcome::complete);
    return outcome;
  }

  /**
   * Polls for a result for up to a minute.
   *
   * @param failure the exception's message if there is still no result
   */
  static <T> T await(Supplier<Optional<T>> result, String failure) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      Optional<T> found = result.get();
      if (found.isPresent()) {
        return found.get();
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(failure);
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void startAll() {
    nodes.values().forEach(SynodNode::start);
    nodes.values().forEach(SynodNode::awaitReady);
  }

  private void stopAll() {
    // Stop all nodes at once, so that no node waits to transfer leadership to another node.
    nodes.values().forEach(SynodNode::beginStop);
    nodes.values().forEach(SynodNode::stop);
  }

  @Override
  public void close() {
    client.close();
    stopAll();
    deleteFiles();
  }

  private void deleteFiles() {
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
