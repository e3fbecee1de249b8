package synod.junit;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;

/**
 * A JUnit extension that runs a cluster in the test JVM, for etcd and Synod clients:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final SynodExtension synod = SynodExtension.nodes(3);
 *
 * @Test
 * void storesOrders() {
 *   Client etcd = Client.builder().endpoints(synod.clientEndpoints()).build();
 *   ...
 * }
 * }</pre>
 *
 * <p>In a static field, the cluster starts once for the class. Before each test, stopped nodes are
 * restarted, all nodes are reconnected, and all keys, leases and users are deleted; revisions keep
 * increasing. In an instance field, each test gets its own cluster, so tests can run in parallel.
 *
 * <p>To share a cluster between classes, or with an application that keeps running, see {@link
 * #of}.
 */
public final class SynodExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  /** The size of the cluster that this extension starts and stops; 0 if the cluster is shared. */
  private final int count;

  private final Wipe wipe;

  /** Number of tests and test classes, including nested classes, that are using the cluster. */
  private int users;

  private volatile @Nullable SynodCluster cluster;

  private SynodExtension(int count, @Nullable SynodCluster cluster, Wipe wipe) {
    this.count = count;
    this.cluster = cluster;
    this.wipe = wipe;
  }

  /**
   * Returns an extension that starts and stops its own cluster, and wipes {@link Wipe#EVERYTHING}
   * before each test.
   *
   * @param count 1 to 9. Three nodes tolerate one failure; a single node starts faster
   * @throws IllegalArgumentException if {@code count} is out of range
   */
  public static SynodExtension nodes(int count) {
    return new SynodExtension(SynodCluster.checkCount(count), null, Wipe.EVERYTHING);
  }

  /**
   * Returns an extension for a cluster that was started by hand. Before each test it restarts and
   * reconnects the nodes and wipes {@link Wipe#UNLEASED_KEYS}. It never closes the cluster.
   */
  public static SynodExtension of(SynodCluster cluster) {
    return new SynodExtension(0, requireNonNull(cluster, "cluster"), Wipe.UNLEASED_KEYS);
  }

  /** Returns a copy of this extension that wipes the given data before each test. */
  public SynodExtension wiping(Wipe wipe) {
    return new SynodExtension(count, count == 0 ? cluster : null, requireNonNull(wipe, "wipe"));
  }

  /** Returns the nodes' addresses as {@code HOST:PORT}, the form that Synod's client takes. */
  public List<String> addresses() {
    return running().addresses();
  }

  /** Returns the settings for another client of all nodes. */
  public ClientSettings clientSettings() {
    return running().clientSettings();
  }

  /** Returns the nodes' URIs, which serve both etcd's API and Synod's HTTP API. */
  public List<URI> clientEndpoints() {
    return running().clientEndpoints();
  }

  /**
   * Returns the cluster's {@linkplain SynodCluster#client shared client}, which a test may close.
   */
  public SynodClient client() {
    return running().client();
  }

  /** Returns all nodes, including stopped nodes. */
  public List<SynodNode> nodes() {
    return running().nodes();
  }

  /**
   * Returns the leader. Waits up to a minute for a leader that a majority of the nodes follows.
   *
   * @throws IllegalStateException if there is no leader after a minute
   */
  public SynodNode leader() {
    return running().leader();
  }

  private SynodCluster running() {
    SynodCluster current = cluster;
    if (current == null) {
      throw new IllegalStateException(
          "the cluster runs during tests only: annotate the SynodExtension's field with"
              + " @RegisterExtension");
    }
    return current;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    begin();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    end();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end();
  }

  private synchronized void begin() {
    users++;
    if (cluster == null) {
      cluster = SynodCluster.start(count);
    } else {
      cluster.wipe(wipe);
    }
  }

  private synchronized void end() {
    users--;
    if (users == 0 && count > 0 && cluster != null) {
      cluster.close();
      cluster = null;
    }
  }
}
