package synod.embedded;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.thread.Cleanup;
import synod.client.thread.SystemScheduler;
import synod.embedded.internal.Launchers;
import synod.embedded.internal.NodeHandle;
import synod.embedded.internal.NodeSpec;

/**
 * A replica of the store that runs in the application's JVM:
 *
 * <pre>{@code
 * try (SynodReplica replica = SynodReplica.builder("n1").dataDirectory(Path.of("data")).start();
 *     SynodClient client = replica.client()) {
 *   replica.awaitReady(Duration.ofSeconds(30));
 *   ...
 * }
 * }</pre>
 *
 * <p>The replica loads its own Akka, Netty, Jackson and other libraries in a private class loader,
 * so the application may use any version of them. Several replicas may run in one JVM.
 *
 * <p>A replica that finds its data damaged fetches it from the other members again. It is not ready
 * meanwhile, and its clients' requests are refused, but the clients and their watches stay open.
 *
 * <p>A replica keeps the JVM alive until it is closed. It registers no shutdown hook, so that the
 * application can still use the store while it shuts down. If the JVM exits without {@link #close},
 * no acknowledged write is lost, but the other members have to detect the failure.
 *
 * <p>After the last replica is closed, the application can be deployed again in the same JVM.
 * Thread-safe.
 */
public final class SynodReplica implements AutoCloseable {
  private final NodeHandle node;

  private SynodReplica(NodeHandle node) {
    this.node = node;
  }

  /**
   * Returns a builder for a replica.
   *
   * @param name the replica's name among the members of its cluster
   */
  public static Builder builder(String name) {
    return new Builder(name);
  }

  /**
   * Returns a new client that calls this replica directly, without the network. The client is
   * closed by its {@code close} method or when the replica stops. It has no queue, so the node's
   * {@code synod.limits.max-requests-in-flight} limits its unfinished operations.
   */
  public SynodClient client() {
    return node.client();
  }

  /** Returns the current state without blocking. */
  public ReplicaStatus status() {
    return new ReplicaStatus(node.state());
  }

  /**
   * Returns the time of this replica's last successful scheduled backup, which may be from before a
   * restart. The setting {@code synod.backup.directory} enables these backups. Does not block.
   *
   * @return empty if there is no backup, or the replica has not found its cluster yet
   */
  public Optional<Instant> lastBackup() {
    return node.lastBackup();
  }

  /**
   * Waits until the replica can serve requests, which requires a majority of the members to be
   * running.
   *
   * @return false if the timeout elapsed or the replica stopped first
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    return node.awaitReady(timeout);
  }

  /**
   * Finalizes an upgrade of the whole cluster, like {@code synod finalize}: raises the cluster's
   * feature level to the latest one that its members support. The members then cannot return to a
   * release that lacks this level, so call this method on an operator's request, and not at
   * startup. Blocks for up to a few seconds, and is safe to retry.
   *
   * @return the cluster's feature level, which is unchanged if no member supports a later one
   * @throws RefusedException if a member does not answer or runs an older release, or if this
   *     replica cannot write; the message names each such member
   * @throws UnknownOutcomeException if the level may or may not have been raised
   */
  public int finalizeUpgrade() {
    return node.finalizeUpgrade();
  }

  /**
   * Returns a stage that completes when the replica has stopped and its data directory is closed,
   * either after {@link #close} or after a fatal failure, which the replica logs.
   */
  public CompletionStage<Void> whenStopped() {
    return node.whenStopped();
  }

  /**
   * Transfers leadership, finishes the requests in flight, and waits until the data directory is
   * closed. Does nothing if the replica has already stopped.
   */
  @Override
  public void close() {
    node.stop();
    Cleanup.await(node.whenStopped());
    SystemScheduler.awaitThreads();
  }

  /** Collects the settings of a replica, which {@link #start} validates. Not thread-safe. */
  public static final class Builder {
    private final String name;
    private final List<NodeSpec.Member> members = new ArrayList<>();
    private final Map<String, Object> settings = new LinkedHashMap<>();
    private @Nullable Path file;
    private boolean servesClients;

    private Builder(String name) {
      this.name = requireNonNull(name, "name");
    }

    /**
     * Sets the data directory, which is required. The replica stores its data in a subdirectory
     * named after the replica.
     */
    public Builder dataDirectory(Path directory) {
      return setting("synod.data-directory", directory.toString());
    }

    /** Sets the cluster's name, which must be the same for all members. The default is "synod". */
    public Builder clusterName(String clusterName) {
      return setting("synod.cluster.name", clusterName);
    }

    /**
     * Adds a voting member of the cluster. All members, including this replica, must be listed in
     * the same order everywhere. Without members and without a settings file, the replica forms a
     * cluster of its own on free loopback ports.
     *
     * @param host the address at which the other members reach it. Any address other than loopback
     *     requires the settings under {@code synod.security}
     * @param peerPort the port for the other members
     * @param clientPort the port for clients in other processes; see {@link #serveClients}
     */
    public Builder member(String name, String host, int peerPort, int clientPort) {
      members.add(new NodeSpec.Member(name, host, peerPort, clientPort));
      return this;
    }

    /**
     * Allows further members to join later. A new member is admitted once a majority of the running
     * members list or allow it. A member that was removed is never admitted by a pattern. This sets
     * {@code synod.cluster.allowed}, and replaces the patterns of an earlier call.
     *
     * @param patterns of the form {@code NAME@HOST:PEER_PORT}, in which {@code *} matches any
     *     characters except a period, an at sign and a colon
     */
    public Builder allow(String... patterns) {
      return setting("synod.cluster.allowed", List.of(patterns));
    }

    /**
     * Overrides a setting of Synod's {@code application.conf}.
     *
     * @param path the full path, such as {@code synod.limits.heap}
     * @param value a string, number, boolean or {@link Duration}, or a list or map of these
     * @throws IllegalArgumentException if the path does not start with {@code synod.}
     */
    public Builder setting(String path, Object value) {
      if (!path.startsWith("synod.")) {
        throw new IllegalArgumentException(
            "the path of a setting starts with \"synod.\", but this one is \"" + path + "\"");
      }
      settings.put(path, requireNonNull(value, path));
      return this;
    }

    /**
     * Reads the settings under {@code synod} from a file in the format of Synod's {@code
     * application.conf}. The other methods of this builder take precedence over the file. Unless
     * the builder lists the members, the file must define {@code synod.cluster.nodes}.
     */
    public Builder settingsFile(Path file) {
      this.file = requireNonNull(file, "file");
      return this;
    }

    /**
     * Sets whether the replica serves the HTTP API, the live page and etcd's API on its client
     * port. The default is false: only {@link SynodReplica#client} reaches the replica.
     */
    public Builder serveClients(boolean serve) {
      servesClients = serve;
      return this;
    }

    /**
     * Starts the replica. Blocks while the data directory is read, but does not wait for the other
     * members; see {@link SynodReplica#awaitReady}.
     *
     * @throws IllegalArgumentException if the settings are invalid; the message lists every problem
     * @throws ReplicaStartException if an address or the data directory cannot be used, or the
     *     application has another version of RocksDB
     */
    public SynodReplica start() {
      return new SynodReplica(
          Launchers.get().start(new NodeSpec(name, members, settings, file, servesClients)));
    }
  }
}
