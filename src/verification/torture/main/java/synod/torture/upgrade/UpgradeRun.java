package synod.torture.upgrade;

import static synod.torture.upgrade.MixedCluster.MEMBERS;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CommandFailedException;
import synod.client.exception.SynodException;
import synod.node.health.AkkaStatus;
import synod.node.health.ClusterHealth.Finding;
import synod.paxos.PaxosSettings;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.NodeStatuses;
import synod.teaching.workload.RunReport;
import synod.teaching.workload.WorkloadOptions;
import synod.torture.upgrade.MixedCluster.Node;

/** The life of one cluster, from its first member on the old build to the finalized upgrade. */
final class UpgradeRun {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern SNAPSHOT_INSTALLED =
      Pattern.compile("(?m)^synod_snapshots_installed_total\\S* [1-9]");

  /** The number of operations in the background that each mix of builds must complete. */
  private static final int OPERATIONS_PER_STEP = 30;

  /** Something to wait for. */
  private interface Condition {
    /** Returns why the condition does not hold yet; empty if it holds. */
    Optional<String> obstacle() throws IOException;
  }

  private final NodeStart launcher;
  private final Build old;
  private final Build current;
  private final Path directory;
  private final Consumer<String> progress;
  private final MixedCluster cluster;
  private final Users users = new Users();
  private final Http http = users.http(Users.ROOT, Duration.ofSeconds(10));
  private String step = "preparing";
  private String newestUser = Users.APP;
  private int restarts;
  private int snapshots;

  UpgradeRun(
      NodeStart launcher, Build old, Build current, Path directory, Consumer<String> progress) {
    this.launcher = launcher;
    this.old = old;
    this.current = current;
    this.directory = directory;
    this.progress = progress;
    cluster = new MixedCluster(launcher, directory);
  }

  /** Adds the results and any failure to the report. No process is left running. */
  void play(WorkloadOptions options, RunReport report) throws IOException, InterruptedException {
    Thread killer = new Thread(cluster::kill);
    Runtime.getRuntime().addShutdownHook(killer);
    UpgradeLoad load = new UpgradeLoad(cluster, users, options, directory);
    try (load) {
      grow(load);
      begin("enabling users");
      users.enable(cluster.nodes().getFirst());
      await(this::unhealthy);
      load.start();
      roll(current, load);
      useOldCommands();
      roll(old, load);
      roll(current, load);
      finish(load);
    } catch (CommandFailedException | SynodException | IOException e) {
      String fault =
          cluster
              .fault()
              .filter(found -> !found.equals(e.getMessage()))
              .map(found -> "\n" + found)
              .orElse("");
      report.problem(
          launcher.label()
              + ", while "
              + step
              + ": "
              + e.getMessage()
              + fault
              + "\n"
              + cluster.describe());
      return;
    } finally {
      cluster.kill();
    }
    report.line("%s: a node installed a snapshot in %d restarts", launcher.label(), snapshots);
    load.check(report);
  }

  private void begin(String what) {
    step = what;
    progress.accept(launcher.label() + ": " + what);
  }

  private void grow(UpgradeLoad load) throws IOException, InterruptedException {
    if (launcher == NodeStart.EMBEDDED) {
      cluster.compileApplication(
          current.root().resolve("src/verification/torture/test/upgrade/EmbeddedNode.java"), old);
    }
    for (int size = 1; size <= MEMBERS; size++) {
      Node node = cluster.add();
      begin("starting " + node.name() + " on the old build");
      if (launcher == NodeStart.ETCD && size > 1) {
        Map<String, Object> member = Map.of("peerURLs", List.of(node.peerUrl()));
        await(() -> post("/v3/cluster/member/add", member));
      } else if (launcher == NodeStart.EMBEDDED) {
        // A cluster does not outgrow a voter's list, which a replica reads only at its start.
        for (Node member : cluster.nodes().subList(0, size - 1)) {
          cluster.stop(member);
          cluster.start(member, old);
        }
      }
      cluster.start(node, old);
      await(this::unhealthy);
      load.write(node, size == 1 ? 300 : 10, size == 1 ? 4 : 0);
    }
  }

  /** Restarts one node at a time. In each mix, the restarted node first follows and then leads. */
  private void roll(Build build, UpgradeLoad load) throws IOException, InterruptedException {
    List<Node> nodes = cluster.nodes();
    for (Node node : nodes) {
      begin("restarting " + node.name() + " on the " + build.label() + " build");
      cluster.stop(node);
      // The node misses more slots than the log keeps, so that it needs a snapshot.
      int small = PaxosSettings.CAUGHT_UP_SLOTS + 10;
      load.write(nodes.get((nodes.indexOf(node) + 1) % MEMBERS), small, 3);
      cluster.start(node, build);
      await(this::unhealthy);
      await(() -> countSnapshot(node));
      LastingData.check(node, users, newestUser);
      await(() -> post("/v1/leader?node=" + node.name(), Map.of()));
      // The next node, which may run the other build, must let this user log in.
      newestUser = "user" + ++restarts;
      users.add(node, newestUser, Users.APP);
      load.write(node, 10, 1);
      long goal = load.succeeded() + OPERATIONS_PER_STEP;
      await(
          () ->
              load.succeeded() >= goal ? unhealthy() : Optional.of("the clients make no progress"));
    }
  }

  /**
   * Until the upgrade is finalized, the old tools must work with the new nodes and their backups.
   */
  private void useOldCommands() throws IOException, InterruptedException {
    begin("using the old client, and verifying a new backup with the old build");
    String backup = directory.resolve("new.backup").toString();
    asRoot(old, "put", "old-client", "works");
    asRoot(old, "backup", backup);
    old.synod("verify", backup);
  }

  private String asRoot(Build build, String... command) throws IOException, InterruptedException {
    // Only its owner can read a temporary file.
    Path password = Files.createTempFile(directory, "password", "");
    Files.writeString(password, Users.password(Users.ROOT));
    Stream<String> options =
        Stream.of(
            "--http=" + cluster.nodes().getFirst().address(),
            "--user=" + Users.ROOT,
            "--password-file=" + password);
    return build.synod(Stream.concat(Stream.of(command), options).toArray(String[]::new));
  }

  private void finish(UpgradeLoad load) throws IOException, InterruptedException {
    begin("finalizing");
    List<Node> nodes = cluster.nodes();
    progress.accept(asRoot(current, "finalize"));
    for (Node node : nodes) {
      await(
          () -> {
            StatusJson.Version version = NodeStatuses.status(node, http).version();
            return version.cluster() == version.program()
                ? Optional.empty()
                : Optional.of(node.name() + " has " + version);
          });
      load.write(node, 10, 0);
      LastingData.check(node, users, newestUser);
    }
    begin("stopping");
    load.finish();
    await(this::unhealthy);
    NodeStatuses.await(nodes, http, statuses -> statuses.atRest(MEMBERS));
    for (Node node : nodes) {
      cluster.stop(node);
    }
    cluster.requireNoFault();
  }

  /** Returns the first problem that any node sees, other than the mix of versions. */
  private Optional<String> unhealthy() throws IOException {
    List<Node> nodes = cluster.nodes();
    for (Node node : nodes) {
      HttpAnswer ready = http.get(node.url() + "/health/ready");
      if (!ready.isOk()) {
        return Optional.of(node.name() + " is not ready: " + ready.text());
      }
      StatusJson status = NodeStatuses.status(node, http);
      HealthJson health = status.health();
      if (health == null) {
        return Optional.of(node.name() + " has no cluster");
      }
      for (Finding finding : health.findings()) {
        if (!finding.check().equals("version")) {
          return Optional.of(finding.problem());
        }
      }
      Map<String, AkkaStatus.Route> routes = status.transport().routes();
      if (health.voting() < nodes.size()) {
        return Optional.of("not all members vote, according to " + node.name());
      } else if (launcher == NodeStart.NODE && !allUseAkka(node, routes)) {
        return Optional.of(node.name() + " has unexpected routes: " + routes);
      }
    }
    return Optional.empty();
  }

  /**
   * Two nodes must use Akka, because the fallback to the peer channel would hide an incompatible
   * change of Akka's messages. A build that makes such a change offers no route to the other one.
   */
  private boolean allUseAkka(Node node, Map<String, AkkaStatus.Route> routes) {
    return routes.keySet().stream()
        .allMatch(
            peer -> {
              AkkaStatus.Route unoffered = AkkaStatus.Route.unoffered(peer);
              AkkaStatus.Route route = routes.getOrDefault(peer, unoffered);
              return route.usesAkka()
                  || (route.equals(unoffered) && !cluster.sharesBuild(node, peer));
            });
  }

  private Optional<String> countSnapshot(Node node) throws IOException {
    String metrics = http.get(node.url() + "/metrics").requireOk().text();
    snapshots += SNAPSHOT_INSTALLED.matcher(metrics).find() ? 1 : 0;
    return Optional.empty();
  }

  private Optional<String> post(String path, Map<String, Object> body) throws IOException {
    HttpRequest.Builder request =
        Http.request("POST", cluster.nodes().get(0).url() + path, body.isEmpty() ? null : body);
    HttpAnswer answer = http.ask(request);
    return answer.isOk()
        ? Optional.empty()
        : Optional.of("POST " + path + " failed: " + answer.text());
  }

  /** Waits for a condition, but fails as soon as a node shows a fault. */
  private void await(Condition condition) {
    Optional<String> obstacle =
        Poll.repeat(
            TIMEOUT,
            Poll.INTERVAL,
            () -> {
              cluster.requireNoFault();
              try {
                return condition.obstacle();
              } catch (IOException e) {
                return Optional.of("a node does not answer: " + Causes.message(e));
              }
            },
            Optional::isEmpty);
    if (obstacle.isPresent()) {
      throw new CommandFailedException("after " + TIMEOUT.toSeconds() + " s, " + obstacle.get());
    }
  }
}
