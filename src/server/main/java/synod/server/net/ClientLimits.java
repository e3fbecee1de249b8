package synod.server.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;

/**
 * Divides the process's file descriptors and the memory budgets for connections and requests among
 * the kinds of clients, so that no kind can starve another.
 *
 * <p>Invariant: {@link #RESERVED_DESCRIPTORS} descriptors, or half of all descriptors if that is
 * less, remain available to the rest of the node. Connections that have not sent a request yet are
 * included in this calculation.
 *
 * @param sockets the number of connections, new or established, that fit into {@link
 *     HeapBudget#CONNECTIONS}
 * @param streamBytes the size of {@link HeapBudget#STREAMS}
 * @param strangerBytes the size of {@link HeapBudget#UNAUTHENTICATED}
 * @param unsentBytes the size of {@link HeapBudget#UNSENT}
 * @param descriptors the maximum number of files that the process may open
 */
public record ClientLimits(
    long sockets, long streamBytes, long strangerBytes, long unsentBytes, long descriptors) {
  /** The heap that is set aside for an open request with typical headers. */
  static final int STREAM_BYTES = 5 << 10;

  /**
   * The heap that is set aside for an idle connection without TLS, or for an unfinished handshake.
   * Two thirds of it are for the table of HTTP/2's header compression, which the client fills.
   */
  static final int CONNECTION_BYTES = 24 << 10;

  /** The additional heap for a connection's TLS session. */
  private static final int TLS_BYTES = 8 << 10;

  /** The number of streams whose entries in a connection's tables count as part of it. */
  static final int TYPICAL_STREAMS = 32;

  /** File descriptors reserved for the state, the log, snapshots, peer connections and the JVM. */
  static final int RESERVED_DESCRIPTORS = 1024;

  /**
   * Upper limit on connections that have not sent a request, regardless of available descriptors.
   */
  private static final int MAX_NEW_CONNECTIONS = 1024;

  // Some decisions look at every connection or request in one turn of the event loop. Unlike the
  // memory, the time for a turn does not grow with the heap.
  private static final int MAX_CONNECTIONS = 20_000;
  private static final int MAX_STREAMS = 30_000;

  /** Enough for two scrapers and Kubernetes' probes at once, even with a small heap. */
  private static final int MIN_MONITORING_CONNECTIONS = 6;

  static final int RESET_WINDOW_SECONDS = 10;

  public static ClientLimits of(NodeConfig config) {
    int each = CONNECTION_BYTES + (config.security().clientTls().isPresent() ? TLS_BYTES : 0);
    return new ClientLimits(
        config.budget(HeapBudget.CONNECTIONS) / each,
        config.budget(HeapBudget.STREAMS),
        config.budget(HeapBudget.UNAUTHENTICATED),
        config.budget(HeapBudget.UNSENT),
        descriptorsOfProcess());
  }

  private static long descriptorsOfProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }

  private long available() {
    return descriptors - Math.min(RESERVED_DESCRIPTORS, descriptors / 2);
  }

  /** Maximum number of connections, on all ports, that have not sent a request yet. */
  int newConnections() {
    return (int) Math.min(MAX_NEW_CONNECTIONS, Math.min(sockets / 4, available() / 8));
  }

  /** Maximum number of connections that a port accepts in one turn of the event loop. */
  int acceptsPerTurn() {
    return Math.max(1, newConnections() / 16);
  }

  /** The number of established connections that fit into the memory and the file descriptors. */
  private int established() {
    return (int) Math.min(MAX_CONNECTIONS, Math.min(sockets, available()) - newConnections());
  }

  /** Maximum number of connections to the client ports. */
  public int connections() {
    return Math.max(1, established() - 2 * monitoringConnections());
  }

  /**
   * Maximum number of connections to monitoring ports. The same limit applies separately to the
   * extra connections that serve probes and operators when all regular connections are busy.
   */
  int monitoringConnections() {
    return Math.max(MIN_MONITORING_CONNECTIONS, established() / 64);
  }

  /** Maximum number of open requests of authenticated clients. */
  public int streams() {
    return (int) Math.min(MAX_STREAMS, streamBytes * 3 / 4 / STREAM_BYTES);
  }

  /**
   * Maximum total by which the tables of all connections may grow beyond {@link #TYPICAL_STREAMS},
   * in streams. A table keeps about 60 bytes for a stream that has ended.
   */
  long tableGrowth() {
    return 16L * streams();
  }

  /**
   * Maximum number of HTTP/2 streams that each side of a connection may reset within {@link
   * #RESET_WINDOW_SECONDS}. Netty's default of 200 is too low: clients cancel calls routinely, and
   * an API server may cancel all of its calls at once.
   */
  int resets() {
    return streams() + Math.min(50_000, 20 * streams());
  }

  /** Maximum number of open requests of each other kind: strangers, operators and probes. */
  public int minorStreams() {
    return (int) Math.min(MAX_STREAMS / 15, minorBytes() / STREAM_BYTES);
  }

  /**
   * Memory for each of five small pools: the three of {@link #minorStreams}, and the unfinished
   * work for operators and for probes.
   */
  long minorBytes() {
    return streamBytes / 20;
  }
}
