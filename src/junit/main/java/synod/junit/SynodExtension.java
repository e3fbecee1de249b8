package synod.junit;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import synod.client.SynodClient;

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
 */
public final class SynodExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final int MAX_NODES = 9;

  private final int count;

  /** Number of tests and test classes, including nested classes, that are using the cluster. */
  private int users;

  private volatile @Nullable TestCluster cluster;

  private SynodExtension(int count) {
    this.count = count;
  }

  /**
   * Creates a cluster whose nodes are named {@code n1}, {@code n2} and so on.
   *
   * @param count 1 to 9. Three nodes tolerate one failure; a single node starts faster
   * @throws IllegalArgumentException if {@code count} is out of range
   */
  public static SynodExtension nodes(int count) {
    if (count < 1 || count > MAX_NODES) {
      throw new IllegalArgumentException(
          "a cluster for tests has 1 to " + MAX_NODES + " nodes, not " + count);
    }
    return new SynodExtension(count);
  }

  /** Returns the nodes' addresses, which serve both etcd's API and Synod's HTTP API. */
  public List<URI> clientEndpoints() {
    return nodes().stream().map(SynodNode::endpoint).toList();
  }

  /** A client that uses all nodes. It is closed with the cluster. */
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

  private TestCluster running() {
    TestCluster present = cluster;
    if (present == null) {
      throw new IllegalStateException(
          "the cluster runs during tests only: annotate the SynodExtension's field with"
              + " @RegisterExtension");
    }
    return present;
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
      cluster = TestCluster.start(count);
    } else {
      cluster.reset();
    }
  }

  private synchronized void end() {
    users--;
    if (users == 0 && cluster != null) {
      cluster.close();
      cluster = null;
    }
  }
}
