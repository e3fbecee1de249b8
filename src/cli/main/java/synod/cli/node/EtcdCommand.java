package synod.cli.node;

import com.typesafe.config.Config;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;
import synod.cli.io.Failures;
import synod.cli.io.Version;
import synod.etcd.EtcdServer;
import synod.etcd.admin.EtcdOptions;
import synod.http.HttpEndpoint;
import synod.http.admin.Metrics;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;

/**
 * {@code synod etcd}: runs a node that is configured with etcd's flags, until the node is stopped.
 * The client URLs serve both etcd's API and Synod's own HTTP API.
 */
@Command(name = "etcd", description = "Run one node as a replacement for etcd, with etcd's flags.")
public final class EtcdCommand implements Runnable {
  private static final String HELP =
      """
      Usage: scripts/etcd [FLAGS]

      Runs a node of Synod that serves etcd's v3 interface, until Ctrl-C or SIGTERM. Takes etcd's
      flags, its environment variables (ETCD_NAME for --name), and its --config-file.

        --name NAME                         this member's name (default)
        --data-dir DIR                      directory for its data (NAME.etcd)
        --listen-client-urls URL,...        where it listens for clients (http://localhost:2379)
        --advertise-client-urls URL,...     where clients reach it (the same)
        --listen-client-http-urls URL,...   where it serves HTTP; the client URLs then serve only gRPC
        --listen-metrics-urls URL,...       where it serves only /metrics and /health, to anyone
        --listen-peer-urls URL              where it listens for other members (http://localhost:2380)
        --initial-advertise-peer-urls URL   where other members reach it (the same)
        --initial-cluster NAME=URL,...      all members with their peer URLs (this one)
        --initial-cluster-token TOKEN       the cluster's name (etcd-cluster)
        --initial-cluster-state existing    for a member that "etcdctl member add" has added
        --quota-backend-bytes BYTES         limit on its data, 1 MiB at least (none)
        --max-request-bytes BYTES           maximum size of a request, 32 MiB at most (1572864)
        --max-txn-ops N                     maximum operations in a transaction (128)
        --auto-compaction-mode MODE         periodic or revision (periodic)
        --auto-compaction-retention N       history to keep: hours, a duration, or revisions (all)
        --auth-token-ttl SECONDS            idle time until a token expires, 3600 at most (300)
        --max-concurrent-streams N          maximum concurrent calls per connection (by heap)
        --watch-progress-notify-interval D  interval of progress notifications to idle watches (10m)
        --heartbeat-interval MS, --election-timeout MS, --log-level LEVEL

      For client URLs with https:
        --cert-file, --key-file, --trusted-ca-file, --client-cert-auth, --client-crl-file,
        --cipher-suites, --tls-min-version, --tls-max-version
      For peer URLs with https, all three:
        --peer-cert-file, --peer-key-file, --peer-trusted-ca-file

      Other flags of etcd are listed on stderr and have no effect. docs/etcd.md says what differs.
      """;

  @Spec private CommandSpec spec;

  @Unmatched private final List<String> flags = new ArrayList<>();

  @Override
  public void run() {
    run(flags, spec.commandLine().getOut(), spec.commandLine().getErr());
  }

  /** Runs the command without picocli, and returns the exit code. */
  public static int execute(List<String> flags) {
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    try {
      run(flags, new PrintWriter(System.out, true, StandardCharsets.UTF_8), err);
      return 0;
    } catch (RuntimeException e) {
      try {
        return Failures.report(e, err);
      } catch (RuntimeException bug) {
        // Return an exit code instead of throwing, so that the caller still exits the JVM.
        // Non-daemon threads could otherwise keep the process alive.
        bug.printStackTrace(err);
        return 1;
      }
    }
  }

  /**
   * Parses the flags in the same way as a real startup, so that the classes involved are included
   * in the class data archive.
   */
  public static void rehearse(List<String> flags) {
    EtcdSettings settings = new EtcdSettings(EtcdFlags.read(flags, Map.of()));
    settings.config();
    settings.options();
  }

  private static void run(List<String> flags, PrintWriter out, PrintWriter err) {
    if (flags.contains("--help") || flags.contains("-help") || flags.contains("-h")) {
      out.print(HELP);
      out.flush();
      return;
    }
    if (flags.contains("--version") || flags.contains("-version")) {
      out.println("etcd Version: " + EtcdServer.VERSION);
      out.println(new Version().getVersion()[0]);
      out.flush();
      return;
    }
    CompletableFuture<Metrics> metrics = NodeProcess.prepare();
    EtcdFlags given = EtcdFlags.read(flags, System.getenv());
    if (!given.ignored().isEmpty()) {
      err.println("synod: these flags have no effect:  " + String.join(", ", given.ignored()));
      err.flush();
    }
    EtcdSettings settings = new EtcdSettings(given);
    settings.warnings().forEach(warning -> err.println("synod: " + warning));
    err.flush();
    Config config = settings.config();
    NodeConfig node = ConfigReader.read(config, settings.cluster().node());
    EtcdOptions options = settings.options();
    NodeProcess.run(
        node,
        ConfigReader.akkaConfig(config, node),
        new HttpEndpoint(metrics.join(), resources -> EtcdServer.start(resources, options)),
        () -> {
          settings.cluster().keep(config);
          out.println(
              options.name() + " serves clients at " + String.join(", ", options.clientUrls()));
          out.flush();
        });
  }
}
