package synod.benchmarks;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.fleet.FleetRun;
import synod.benchmarks.report.FigureReport;
import synod.cli.io.DurationConverter;

/** {@code synod bench fleet}: measures how a fleet of agents survives a restart of its member. */
@Command(
    name = "fleet",
    description = {
      "Measure how many agents one member serves, and how they recover when it restarts.",
      "Each agent has its own connection to the same follower, a key under a lease that it renews, and a watch. The follower is then killed and restarted.",
      ""
    })
final class FleetCommand extends BenchmarkCommand<FigureReport> {
  private static final int AGENTS_MAX = 20_000;

  /** The open files that a process needs in addition to the agents' connections. */
  private static final int OTHER_FILES = 500;

  @Mixin private StoreOptions stores;

  @Option(
      names = "--agents",
      paramLabel = "N",
      defaultValue = "2000",
      description = "Number of agents (${DEFAULT-VALUE}).")
  private int agents;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "200",
      description = "Agents that start per second (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      defaultValue = "30s",
      description = "TTL of each agent's lease, in whole seconds (${DEFAULT-VALUE}).")
  private Duration ttl;

  @Option(
      names = "--one-address",
      description =
          "Connect all agents from one address, as behind NAT. Otherwise each has its own loopback address, which needs Linux.")
  private boolean oneAddress;

  @Option(
      names = "--rolling",
      description =
          "Give each agent all members, restart them in turn, and report the worst restart.")
  private boolean isRolling;

  @Option(names = "--graceful", description = "Stop a member with SIGTERM instead of SIGKILL.")
  private boolean isGraceful;

  FleetCommand() {
    super(new FigureReport(), Map.of("--targets", "grpc,etcd"));
  }

  @Override
  void check() {
    Checks.inRange("--agents", agents, 1, AGENTS_MAX);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      Checks.require(
          agents + OTHER_FILES <= system.getMaxFileDescriptorCount(),
          "--agents: too many for the limit on open files; run ulimit -n "
              + (agents + OTHER_FILES));
    }
    Checks.atLeast("--rate", rate, 1);
    Checks.require(
        ttl.toNanosPart() == 0 && ttl.toSeconds() >= 1 && ttl.compareTo(FleetRun.TTL_MAX) <= 0,
        "--ttl must be a whole number of seconds from 1s to " + FleetRun.TTL_MAX.toSeconds() + "s");
    checkNodes(3);
    stores.check(true);
  }

  @Override
  void play() throws InterruptedException {
    for (String name : stores.names()) {
      attempt(name + ": ", () -> measure(name));
    }
  }

  private void measure(String name) {
    say("%s: %,d agents".formatted(name, agents));
    try (Servers servers = stores.servers(name, nodes(), directory)) {
      servers.start();
      report.addVersion(servers.version());
      new FleetRun(
              name,
              servers,
              new FleetRun.Plan(agents, rate, oneAddress, ttl, isRolling, isGraceful),
              report)
          .run();
    }
  }
}
