package synod.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;

/**
 * Divides the budgets for connections and streams, and the file descriptors of the process, among
 * the client ports. Each kind of client has its own part, so that it cannot starve another kind.
 *
 * <p>Invariant: all connections together, including those that have not sent a request yet, leave
 * {@link #RESERVED_DESCRIPTORS}, or half of the descriptors if that is less, to the rest of the
 * node.
 *
 * @param connectionBytes the size of {@link HeapBudget#CONNECTIONS}
 * @param streamBytes the size of {@link HeapBudget#STREAMS}
 * @param descriptors the maximum number of files that the process may open
 */
public record ClientLimits(long connectionBytes, long streamBytes, long descriptors) {
  /** Measured heap size of a stream with typical headers, most of it in Vert.x and Netty. */
  public static final int STREAM_BYTES = 5 << 10;

  /** Heap size of an idle HTTP/2 connection; 7.2 KiB were measured without TLS. */
  private static final int HTTP2_CONNECTION_BYTES = 8 << 10;

  private static final int HTTP1_CONNECTION_BYTES = 4 << 10;

  /** For the state, the log, snapshots, connections to other nodes, and the JVM. */
  static final int RESERVED_DESCRIPTORS = 1024;

  /** Limit on connections that have not sent a request, however many descriptors there are. */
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

  /** The number of connections that fit into a part of the memory and of the descriptors. */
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
   * Maximum number of connections to monitoring ports, and separately of the connections to the
   * HTTP port that serve probes and operators when all others are busy.
   */
  public int monitoringConnections() {
    return connections(1, HTTP1_CONNECTION_BYTES);
  }

  /** Maximum number of authenticated streams at etcd's client ports. */
  public int streams() {
    return (int) (streamBytes / 2 / STREAM_BYTES);
  }

  /** Maximum number of unauthenticated streams: logins, health checks and unread errors. */
  public int unauthenticatedStreams() {
    return (int) (minorBytes() / STREAM_BYTES);
  }

  /** Memory for the unfinished HTTP requests of authenticated clients, without their bodies. */
  public long httpRequestBytes() {
    return streamBytes / 4;
  }

  /**
   * Memory for each of the four minor kinds of requests: unauthenticated streams, and the HTTP
   * requests of unauthenticated clients, of operators and of probes.
   */
  public long minorBytes() {
    return streamBytes / 16;
  }
}
