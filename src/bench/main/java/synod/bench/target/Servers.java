package synod.bench.target;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A cluster to be measured. Closing it stops only the processes that it started; any thread may
 * close it at any time.
 */
public interface Servers extends AutoCloseable {
  /**
   * Totals over all servers; empty if a server doesn't report a value.
   *
   * @param flushes number of log syncs to disk
   * @param elections number of leader elections
   */
  record Counters(OptionalLong flushes, OptionalLong elections) {
    static final Counters UNKNOWN = new Counters(OptionalLong.empty(), OptionalLong.empty());
  }

  /**
   * A server for etcd clients.
   *
   * @param address its gRPC address
   */
  record Member(InetSocketAddress address, OptionalLong pid) {}

  /**
   * Starts the cluster, unless it is running already, and waits until all nodes are available.
   *
   * @param progress receives progress messages, one line each
   * @throws synod.cli.io.CommandFailedException with the reason for a failure
   */
  void start(Consumer<String> progress);

  /**
   * The leader's endpoint for etcd clients.
   *
   * @throws synod.cli.io.CommandFailedException if there is no leader
   */
  Member leading();

  /**
   * Collects a server's garbage.
   *
   * @return the bytes of heap that are then in use
   * @throws synod.cli.io.CommandFailedException if that fails
   */
  long liveHeapBytes(Member server);

  /** The name and version of the store. */
  String version();

  /** Process ids of the running servers; empty if this program didn't start them. */
  List<Long> pids();

  /** The counters since the servers' start. */
  Counters counters();

  /** Describes an obvious problem, such as an exited process; empty if there is none. */
  Optional<String> problem();

  @Override
  void close();
}
