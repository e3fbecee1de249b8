package synod.junit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.embedded.internal.Launchers;
import synod.embedded.internal.NodeHandle;
import synod.embedded.internal.NodeSpec;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Poll;

/**
 * A cluster in the test JVM, with temporary data and free loopback ports. This class does not
 * depend on JUnit. Start a cluster manually to share it between test classes, as a cached Spring
 * context requires:
 *
 * <pre>{@code
 * static final SynodCluster cluster = SynodCluster.start(1);
 *
 * @RegisterExtension
 * static final SynodExtension synod = SynodExtension.of(cluster);
 * }</pre>
 *
 * <p>The cluster runs until {@link #close} is called or the JVM exits. Thread-safe.
 */
public final class SynodCluster implements AutoCloseable {
  private static final int MAX_NODES = 9;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Map<String, SynodNode> nodes = new LinkedHashMap<>();
  private final Path directory;
  private final Thread closeAtExit = new Thread(this::shutDown, "synod-junit-shutdown");
  private volatile boolean isClosed;

  /**
   * Not the cluster's own lock, because a callback may ask for the client while the cluster closes.
   */
  private final Object clientLock = new Object();

  @GuardedBy("clientLock")
  private CompletableFuture<SynodClient> client;

  private SynodCluster(int count) {
    List<NodeSpec.Member> members =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> Launchers.get().localMember("n" + i))
            .toList();
    try {
      directory = Files.createTempDirectory("synod-junit");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (NodeSpec.Member member : members) {
      NodeSpec spec = new NodeSpec(member.name(), members, settings(directory), null, true);
      nodes.put(member.name(), new SynodNode(spec, member.clientPort(), nodes));
    }
    // The client's classes are loaded while the nodes start.
    ClientSettings settings = clientSettings();
    client =
        CompletableFuture.supplyAsync(
            () -> SynodClient.connect(settings), SynodCluster::onNewThread);
    Runtime.getRuntime().addShutdownHook(closeAtExit);
  }

  /**
   * Starts nodes named {@code n1}, {@code n2} and so on, and waits until all of them are ready.
   *
   * @param count 1 to 9. Three nodes tolerate one failure; a single node starts faster
   * @throws IllegalArgumentException if {@code count} is out of range
   */
  public static SynodCluster start(int count) {
    SynodCluster cluster = new SynodCluster(checkCount(count));
    try {
      cluster.startAll();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  static int checkCount(int count) {
    if (count < 1 || count > MAX_NODES) {
      throw new IllegalArgumentException(
          "a cluster for tests has 1 to " + MAX_NODES + " nodes, not " + count);
    }
    return count;
  }

  private static Map<String, Object> settings(Path directory) {
    return Map.of(
        "synod.cluster.name",
        "test",
        "synod.data-directory",
        directory.toString(),
        "synod.limits.low-space-bytes",
        0,
        // Skip the shutdown delay that lets clients move to another node. Tests do not need it.
        "synod.timing.drain-time",
        "1 ms");
  }

  /** Returns the nodes' addresses as {@code HOST:PORT}, the form that Synod's client takes. */
  public List<String> addresses() {
    return clientEndpoints().stream().map(URI::getAuthority).toList();
  }

  /** Returns the nodes' URIs, which serve both etcd's API and Synod's HTTP API. */
  public List<URI> clientEndpoints() {
    return nodes().stream().map(SynodNode::endpoint).toList();
  }

  /** Returns the settings for creating an additional client that connects to all nodes. */
  public ClientSettings clientSettings() {
    ClientSettings.Builder settings = ClientSettings.builder();
    nodes.forEach((name, node) -> settings.node(name, "127.0.0.1", node.endpoint().getPort()));
    return settings.build();
  }

  /**
   * Returns a shared client that uses all nodes. It is closed with the cluster. If a test closes it
   * earlier, the next call returns a new client.
   */
  public SynodClient client() {
    synchronized (clientLock) {
      if (!isClosed && client.join().isClosed()) {
        client = CompletableFuture.completedFuture(SynodClient.connect(clientSettings()));
      }
      return client.join();
    }
  }

  /** Returns all nodes, including stopped nodes. */
  public List<SynodNode> nodes() {
    return List.copyOf(nodes.values());
  }

  /**
   * Returns the leader. Waits up to a minute for a leader that a majority of the nodes follows.
   *
   * @throws IllegalStateException if there is no leader after a minute
   */
  public SynodNode leader() {
    return await(
        () ->
            nodes.values().stream()
                .flatMap(node -> node.state().stream())
                .filter(NodeHandle.State::leading)
                // Choose the leader with the highest ballot, because a partitioned leader may not
                // have noticed yet that it was replaced.
                .max(
                    Comparator.comparingLong(NodeHandle.State::epoch)
                        .thenComparingLong(NodeHandle.State::round)
                        .thenComparing(state -> state.leader().orElse("")))
                .flatMap(NodeHandle.State::leader)
                .map(nodes::get),
        "there is no leader: a majority of the nodes must be running and connected");
  }

  /**
   * Reconnects all nodes, starts the stopped ones, and deletes data. When this method returns, all
   * nodes have applied the deletion.
   *
   * @throws IllegalStateException if the cluster is closed, or the data cannot be deleted
   */
  public synchronized void wipe(Wipe wipe) {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    nodes.values().forEach(SynodNode::reconnect);
    startAll();
    if (wipe == Wipe.NOTHING) {
      return;
    }
    if (tryWipe(leader().replica(), wipe)) {
      // Watches and serializable reads use a node's own replica, which may still lag.
      nodes.values().forEach(SynodCluster::catchUp);
    } else if (wipe == Wipe.EVERYTHING) {
      stopAll();
      deleteFiles();
      startAll();
    } else {
      throw new IllegalStateException(
          "the store refused to delete its keys; if the test enables authentication, use Wipe.EVERYTHING");
    }
  }

  /**
   * Deletes the data, or returns false if that fails. Changes to users, roles or members cannot be
   * undone without creating a new cluster.
   */
  private static boolean tryWipe(NodeHandle leader, Wipe wipe) {
    try (SynodClient store = leader.client()) {
      return wipe == Wipe.EVERYTHING
          ? !leader.isReconfigured() && Wiper.deleteEverything(store)
          : Wiper.deleteUnleasedKeys(store);
    }
  }

  /** Waits until the node has applied every write that was acknowledged before this call. */
  private static void catchUp(SynodNode node) {
    Operation read = new Operation.LinearizableRead(new Query.Revisions());
    try (SynodClient store = node.replica().client()) {
      await(
          () ->
              Optional.of(Wiper.submit(store, read).join())
                  .filter(Outcome.Answered.class::isInstance),
          "a node did not catch up with the leader");
    }
  }

  /**
   * Polls for a result for up to a minute.
   *
   * @param failure the exception's message if there is still no result
   */
  static <T> T await(Supplier<Optional<T>> result, String failure) {
    return Poll.repeat(TIMEOUT, Duration.ofMillis(1), result::get, Optional::isPresent)
        .orElseThrow(() -> new IllegalStateException(failure));
  }

  private void startAll() {
    CompletableFuture<?>[] starts =
        nodes.values().stream()
            .filter(node -> node.state().isEmpty())
            .map(node -> CompletableFuture.runAsync(node::start, SynodCluster::onNewThread))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(starts).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    nodes.values().forEach(SynodNode::awaitReady);
  }

  private static void onNewThread(Runnable start) {
    new Thread(start, "synod-junit-start").start();
  }

  private void stopAll() {
    // Stop all nodes at once, so that no node waits to transfer leadership to another node.
    nodes.values().forEach(SynodNode::beginStop);
    nodes.values().forEach(SynodNode::stop);
  }

  /** Stops the nodes and deletes their data. Does nothing if the cluster is already closed. */
  @Override
  public void close() {
    shutDown();
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException exiting) {
      // The JVM is already exiting. The shutdown hook will find that the cluster is closed.
    }
  }

  private synchronized void shutDown() {
    if (!isClosed) {
      isClosed = true;
      try {
        client().close();
      } finally {
        stopAll();
        deleteFiles();
      }
    }
  }

  private void deleteFiles() {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
