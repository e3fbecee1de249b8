package synod.benchmarks.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.DoubleBinaryOperator;
import synod.cli.io.CommandFailedException;
import synod.membership.Hosts;

/**
 * A cluster to be benchmarked. Closing it stops only the processes that it started, and is allowed
 * from any thread at any time. On failure, methods throw a {@link CommandFailedException} with the
 * reason.
 */
public interface Servers extends AutoCloseable {
  /**
   * Totals over all servers; NaN if a server doesn't report a value.
   *
   * @param flushes number of log syncs to disk
   * @param elections number of leader elections
   */
  record Counters(double flushes, double elections) {
    static final Counters UNKNOWN = new Counters(Double.NaN, Double.NaN);

    /**
     * Reads the members' counters, given the metric for elections and how to combine its values.
     */
    static Counters read(List<Member> members, String metric, DoubleBinaryOperator combine) {
      double flushes = 0;
      double elections = 0;
      try {
        for (Member member : members) {
          ServerMetrics metrics = member.metrics();
          flushes += metrics.get("etcd_disk_wal_fsync_duration_seconds_count");
          elections = combine.applyAsDouble(elections, metrics.get(metric));
        }
      } catch (IOException e) {
        return UNKNOWN;
      }
      return new Counters(flushes, elections);
    }
  }

  /**
   * One server of the cluster.
   *
   * @param address its address for all clients
   * @param pid its process id; empty if it isn't running
   */
  record Member(String name, InetSocketAddress address, OptionalLong pid, Security security) {
    /** The base URL of the HTTP API. */
    public String url() {
      return security.scheme() + Hosts.withPort(address.getHostString(), address.getPort());
    }

    /**
     * @throws IOException if the server doesn't answer, or answers with an error
     */
    public JsonNode get(String path) throws IOException {
      return security.http().get(url() + path).requireOk().json();
    }

    public ServerMetrics metrics() throws IOException {
      return new ServerMetrics(security.http().get(url() + "/metrics").requireOk().text());
    }
  }

  /** Starts all members that aren't running, without waiting for them. */
  default void launch() {}

  /** Starts all members that aren't running, and waits until all members are available. */
  void start();

  /** Like {@link #start}, but waits until the cluster has fully recovered from a fault. */
  default void recover() {
    start();
  }

  /** Kills a member (SIGKILL) and waits until it has exited. */
  void kill(Member member);

  /** Requests a clean shutdown (SIGTERM), and waits until the member has exited. */
  default void stop(Member member) {
    ProcessHandle process = ProcessHandle.of(member.pid().orElseThrow()).orElseThrow();
    process.destroy();
    Retry.await(
        Duration.ofMinutes(1),
        member.name() + " does not stop",
        () -> !pids().contains(process.pid()));
  }

  List<Member> members();

  /** Returns all members except {@code excluded}. */
  default List<Member> without(Member excluded) {
    return members().stream().filter(member -> !member.name().equals(excluded.name())).toList();
  }

  Member leader();

  /** The name and version of the store; the version may be missing before {@link #start}. */
  String version();

  /** Returns the counter totals since the servers were started. */
  Counters counters();

  /** Process ids of the running members. */
  default List<Long> pids() {
    return members().stream().flatMap(member -> member.pid().stream().boxed()).toList();
  }

  /** CPU time of all members, in nanoseconds; NaN if unknown. */
  record CpuTime(double total, double compilers) {
    /** The JIT compilers' share of the CPU time since an earlier reading, in percent. */
    public double compilerPercentSince(CpuTime before) {
      return Math.max(0, 100 * (compilers - before.compilers) / (total - before.total));
    }
  }

  /** Returns the CPU time that the members have used since they were started. */
  default CpuTime cpuTime() {
    List<Long> pids = pids();
    return new CpuTime(Processes.cpuNanos(pids), Processes.compilerCpuNanos(pids));
  }

  /** Names the members whose process has exited; empty if there are none. */
  default Optional<String> problem() {
    List<String> gone =
        members().stream().filter(member -> member.pid().isEmpty()).map(Member::name).toList();
    return gone.isEmpty()
        ? Optional.empty()
        : Optional.of("the process of " + String.join(", ", gone) + " has ended");
  }

  /** Fails if there is a {@link #problem}. */
  default void requireRunning() {
    Optional<String> problem = problem();
    if (problem.isPresent()) {
      throw new CommandFailedException(problem.get());
    }
  }

  @Override
  void close();
}
