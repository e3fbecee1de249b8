package synod.torture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Option;
import synod.cli.io.CommandFailedException;
import synod.cli.io.DurationConverter;
import synod.teaching.workload.WorkloadOptions;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Shell;

/** The options of {@code synod torture}. */
final class TortureOptions extends WorkloadOptions {
  /**
   * The number of cores for which the default load is sized. The clients and all nodes share this
   * machine, so more clients, or faster ones, would take the processor time that a restarted node
   * has on a machine of its own.
   */
  private static final int CORES = Math.min(6, Runtime.getRuntime().availableProcessors());

  @Option(
      names = "--duration",
      converter = DurationConverter.class,
      defaultValue = "5m",
      description =
          "How long to inject faults, such as 90s or 10m (${DEFAULT-VALUE}); every kind occurs at least once.")
  Duration duration;

  @Option(
      names = "--faults",
      paramLabel = "KIND,...",
      description =
          "Kinds of faults (all but wipe-all and the turnovers, which take minutes each).")
  private String faults;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      defaultValue = "http",
      description =
          "Interface that the clients use: http (Synod's own) or etcd (${DEFAULT-VALUE}).")
  private String api;

  @Option(
      names = "--nodes",
      defaultValue = "5",
      description = "Number of nodes, 3 or 5 (${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--transport",
      paramLabel = "NAME",
      defaultValue = "akka",
      description = "How Paxos messages travel, akka or direct (${DEFAULT-VALUE}).")
  String transport;

  @Option(
      names = "--round-trip",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Round trip between the nodes during the whole run, such as 20ms (no delay). With three nodes, a follower then often applies a write before the leader. Needs root and perl.")
  Duration roundTrip = Duration.ZERO;

  @Option(
      names = "--tls",
      description =
          "Encrypt all connections, between nodes and to clients, with certificates from a CA created for the run. Needs openssl.")
  boolean tls;

  @Option(
      names = "--at-least",
      paramLabel = "RATE",
      description =
          "Fail if the overall rate is lower, in operations per second (1). The default only checks for progress, whatever the speed of the machine.")
  int leastRate = 1;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "New directory for logs, configuration and history (a temporary one, kept only if the run fails).")
  Path directory;

  TortureOptions() {
    super(8 * CORES, 100 * CORES);
  }

  boolean isEtcd() {
    return api.equals("etcd");
  }

  /** The selected kinds of faults. */
  Set<FaultKind> wanted() {
    return faults == null
        ? EnumSet.complementOf(
            EnumSet.of(FaultKind.WIPE_ALL, FaultKind.TURNOVER, FaultKind.TURNOVER_KILL))
        : FaultKind.parse(faults);
  }

  @Override
  public void check() {
    try {
      wanted();
    } catch (IllegalArgumentException e) {
      throw invalid("--faults: " + e.getMessage());
    }
    super.check();
    require(nodes == 3 || nodes == 5, "--nodes must be 3 or 5");
    require(transport.matches("akka|direct"), "--transport must be akka or direct");
    require(isEtcd() || api.equals("http"), "--interface must be http or etcd");
    if (isEtcd() && getClass().getResource("/io/grpc/Channel.class") == null) {
      throw new CommandFailedException(
          "--interface etcd needs the gRPC client, which release packages don't include; build from source");
    }
    if (tls && Shell.find("openssl").isEmpty()) {
      throw new CommandFailedException(
          "--tls needs openssl, which is not installed (Debian: apt install openssl)");
    }
    require(
        directory == null || !Files.exists(directory), "--dir: " + directory + " already exists");
  }
}
