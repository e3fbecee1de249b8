package synod.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;

/**
 * Divides the process's file descriptors and the memory budgets for connections and streams among
 * the client ports. Each kind of client has its own share, so that no kind can starve another.
 *
 * <p>Invariant: {@link #RESERVED_DESCRIPTORS} descriptors, or half of all descriptors if that is
 * less, remain available to the rest of the node. Connections that have not sent a request yet are
 * included in this calculation.
 *
 * @param connectionBytes the size of {@link HeapBudget#CONNECTIONS}
 * @param streamBytes the size of {@link HeapBudget#STREAMS}
 * @param descriptors the maximum number of files that the process may open
 */
public record ClientLimits(long connectionBytes, long streamBytes, long descriptors) {
  /** Measured heap size of a stream with typical headers, most of it in Vert.x and Netty. */
  public static final int STREAM_BYTES = 5 << 10;

  /** Heap size of an idle HTTP/2 connection. The measured size without TLS is 7.2 KiB. */
  private static final int HTTP2_CONNECTION_BYTES = 8 << 10;

  private static final int HTTP1_CONNECTION_BYTES = 4 << 10;

  /** File descriptors reserved for the state, the log, snapshots, peer connections and the JVM. */
  static final int RESERVED_DESCRIPTORS = 1024;

  /**
   * Upper limit on connections that have not sent a request, regardless of available descriptors.
   */
  private static final int MAX_NEW_CONNECTIONS = 1024;

  public static ClientLimits of(NodeConfig config) {
    return new ClientLimits(
        config.budget(HeapBudget.CONNECTIONS),
        config.budget(HeapBudget.STREAMS),
        descriptorsOfProcess());
  }

  static long descriptorsOfProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }

  private static long available(long descriptors) {
    return descriptors - Math.min(RESERVED_DESCRIPTORS, descriptors / 2);
  }

  /** Maximum number of connections, on all ports, that have not sent a request yet. */
  static int newConnections(long descriptors) {
    return (int) Math.min(MAX_NEW_CONNECTIONS, available(descriptors) / 8);
  }

  /**
   * The number of connections that fit into the given fraction of the memory and file descriptors.
   */
  private int connections(int sixtyFourths, int bytesEach) {
    long byDescriptors = available(descriptors) - newConnections(descriptors);
    long all = Math.min(connectionBytes / bytesEach, byDescriptors);
    return (int) Math.max(1, all * sixtyFourths / 64);
  }

  /** Maximum number of connections to etcd's client ports. */
  public int etcdConnections() {
    return connections(48, HTTP2_CONNECTION_BYTES);
  }

  /** Maximum number of connections to the HTTP port. */
  public int httpConnections() {
    return connections(14, HTTP1_CONNECTION_BYTES);
  }

  /**
   * Maximum number of connections to monitoring ports. The same limit applies separately to the
   * extra HTTP connections that serve probes and operators when all regular connections are busy.
   */
  public int monitoringConnections() {
    return connections(1, HTTP1_CONNECTION_BYTES);
  }

  /** Maximum number of authenticated streams at etcd's client ports. */
  public int streams() {
    return (int) (streamBytes / 2 / STREAM_BYTES);
  }

  /**
   * Maximum number of unauthenticated streams, such as logins, health checks, and error responses
   * that the client has not read.
   */
  public int unauthenticatedStreams() {
    return (int) (minorBytes() / STREAM_BYTES);
  }

  /** Memory for the unfinished HTTP requests of authenticated clients, excluding request bodies. */
  public long httpRequestBytes() {
    return streamBytes / 4;
  }

  /**
   * Memory for each of four small pools: unauthenticated streams, unauthenticated HTTP requests,
   * operator requests and health probes.
   */
  public long minorBytes() {
    return streamBytes / 16;
  }
}
