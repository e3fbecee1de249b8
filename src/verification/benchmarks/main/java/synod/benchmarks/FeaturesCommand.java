package synod.benchmarks;

import static synod.benchmarks.Checks.require;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.LocalSynodServers;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.feature.FeatureRun;
import synod.benchmarks.feature.FeatureRun.Pass;
import synod.benchmarks.feature.Features;
import synod.benchmarks.feature.Site;
import synod.benchmarks.feature.Via;
import synod.benchmarks.report.FeatureReport;
import synod.cli.io.CommandFailedException;
import synod.embedded.SynodReplica;

/** {@code synod bench features}: times every feature through every interface that has it. */
@Command(
    name = "features",
    description = {
      "Time each feature through each interface, at a usual size and at ten times that size.",
      "All clients use one follower, and every result is checked. Each feature has a warm-up and three rounds. etcd is measured with the closest client: JSON for v1, jetcd for java and embedded, and the etcdctl beside etcd for commands. For embedded, the follower finally moves into the benchmark's JVM, where it uses the transport direct.",
      ""
    })
final class FeaturesCommand extends BenchmarkCommand<FeatureReport> {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  @Mixin private StoreOptions stores;

  @Option(
      names = "--features",
      paramLabel = "PATTERN",
      defaultValue = ".",
      description =
          "Measure only the features whose names contain this regular expression, such as 'list|lock'.")
  private Pattern features;

  @Option(
      names = "--interfaces",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "grpc,json,v1,java,commands,embedded",
      description = "Interfaces to measure (${DEFAULT-VALUE}).")
  private List<Via> interfaces;

  @Option(
      names = "--short",
      description =
          "Measure one round, after a short warm-up. This finds large gaps, but Synod's nodes are not yet warm.")
  private boolean isShort;

  /** A running cluster, and the member that its clients use. */
  private record Cluster(String name, Servers servers, Member follower) {}

  FeaturesCommand() {
    super(new FeatureReport(), Map.of("--targets", "akka,etcd", "--nodes", "5"));
  }

  @Override
  void check() {
    require(
        !Features.names(features).isEmpty(),
        "--features: matches none of " + String.join(", ", Features.names(Pattern.compile(""))));
    checkNodes(3);
    require(!stores.usesTls(), "--tls: this benchmark has no TLS");
    require(
        stores.names().stream().filter(name -> !name.equals(TargetName.ETCD)).count() == 1,
        "--targets: either akka or grpc, with or without etcd");
    stores.check(true);
    if (stores.names().contains(TargetName.ETCD) && interfaces.contains(Via.COMMANDS)) {
      require(Files.isExecutable(etcdctl()), "the interface commands needs " + etcdctl());
    }
  }

  private Path etcdctl() {
    return stores.etcdProgram().resolveSibling("etcdctl");
  }

  @Override
  void play() throws InterruptedException {
    List<Cluster> clusters = new ArrayList<>();
    for (String name : stores.names()) {
      clusters.add(name.equals(TargetName.ETCD) ? clusters.size() : 0, start(name));
    }
    Cluster synod = clusters.getFirst();
    List<Via> remote = interfaces.stream().distinct().filter(via -> via != Via.EMBEDDED).toList();
    measure(Site.synod(synod.name(), synod.follower(), directory.directory()), clusters, remote);
    if (interfaces.contains(Via.EMBEDDED)) {
      say("moving " + synod.follower().name() + " into this JVM");
      try (SynodReplica replica = ((LocalSynodServers) synod.servers()).embed(synod.follower())) {
        if (!replica.awaitReady(START_TIMEOUT)) {
          throw new CommandFailedException(
              "the embedded replica is not ready: " + replica.status());
        }
        measure(
            Site.embedded(synod.name(), synod.follower(), replica),
            clusters,
            List.of(Via.EMBEDDED));
      }
    }
  }

  private Cluster start(String name) {
    say("starting " + name);
    Servers servers = stores.servers(name, nodes(), directory);
    servers.start();
    report.addVersion(servers.version());
    return new Cluster(name, servers, servers.without(servers.leader()).getFirst());
  }

  /** Measures Synod's node, and the follower of each cluster after the first. Closes the node. */
  private void measure(Site synod, List<Cluster> clusters, List<Via> vias) {
    List<Site> sites = new ArrayList<>(List.of(synod));
    try {
      for (Cluster etcd : clusters.subList(1, clusters.size())) {
        sites.add(Site.etcd(etcd.name(), etcd.follower(), directory.directory(), etcdctl()));
      }
      new FeatureRun(sites, vias, report, this::say)
          .play(Features.names(features), isShort ? Pass.SHORT : Pass.FULL);
    } finally {
      sites.forEach(Site::close);
    }
    for (Cluster cluster : clusters) {
      if (cluster.servers().leader().name().equals(cluster.follower().name())) {
        report.markIncomplete("the follower of " + cluster.name() + " has become the leader");
      }
    }
  }
}
