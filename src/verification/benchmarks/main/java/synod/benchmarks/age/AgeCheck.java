package synod.benchmarks.age;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.benchmarks.cluster.EtcdServers;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Security;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.client.exception.SynodException;
import synod.node.config.Ports;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;
import synod.testsupport.ChildProcesses;
import synod.torture.machine.Shell;

/**
 * Ages three nodes and an {@link Application}. The run has seven periods, and each process must end
 * every period with the {@link Footprint} that it had after the first. Only one member is ever
 * restarted, because a restart would hide a leak.
 *
 * <p>The cluster has mutual TLS, users, and automatic compaction that keeps two days of the week.
 * The client overwrites 50 keys, and keeps one lock, one watch and one cache throughout. Every ten
 * minutes, it abandons a lease and adds a tiny permanent key, which keeps old tables from becoming
 * empty. Short-lived clients come and go. One member is restarted twice, and a backup is taken and
 * verified. At the end, that member is emptied and must be repaired. The other two members never
 * restart.
 */
@Command(name = "scripts/dev/age")
public final class AgeCheck implements Callable<Integer> {
  private static final int PERIODS = 7;

  /** With frequent snapshots, the first measurement already includes their files. */
  private static final String JVM_FLAGS =
      "-Dsynod.snapshots.after-bytes=128KiB -Dsynod.timing.request-timeout=60s";

  @Spec private CommandSpec spec;

  @Option(names = "--days", paramLabel = "N")
  private int days = 7;

  private final Map<String, Footprint> young = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private TimeLapse time;
  private Path directory;
  private EtcdServers servers;
  private long steps;

  public static void main(String[] arguments) {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    System.exit(new CommandLine(new AgeCheck()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (days < 1) {
      throw new ParameterException(spec.commandLine(), "--days must be at least 1");
    }
    time = new TimeLapse();
    directory = Files.createTempDirectory("synod-age-");
    servers =
        new EtcdServers(
            directory,
            Ports.free(3),
            Path.of(Shell.script("etcd")),
            flags(),
            Map.of("SYNOD_JAVA_OPTS", JVM_FLAGS),
            Security.mutualTls(directory));
    Runtime.getRuntime().addShutdownHook(new Thread(servers::close));
    try {
      run();
    } catch (CommandFailedException | SynodException | IOException e) {
      problems.add(Causes.message(e));
    } finally {
      servers.close();
    }
    if (!problems.isEmpty()) {
      problems.forEach(problem -> say("FAILED: " + problem));
      say("the logs, the data and the heap histograms are in " + directory);
      return 1;
    }
    DurableFiles.deleteTree(directory);
    say("OK: no process has grown, and the lock, the leases, the watch and the cache were correct");
    return 0;
  }

  private List<String> flags() {
    return List.of(
        // The timeouts span several jumps, so that a jump is not taken for a failure.
        "--heartbeat-interval=" + TimeLapse.STEP.toMillis(),
        "--election-timeout=" + 6 * TimeLapse.STEP.toMillis(),
        // Compaction merges tables as a side effect, so it begins only after two measurements.
        "--auto-compaction-retention=" + (Duration.ofDays(days).toHours() * 2 / PERIODS + 1) + "h");
  }

  private void run() throws IOException, InterruptedException {
    start();
    enableUsers();
    Member restarted = servers.leader();
    try (Application application = new Application(servers.members())) {
      for (int period = 1; period <= PERIODS; period++) {
        for (;
            steps < Duration.ofDays(days).dividedBy(TimeLapse.STEP) * period / PERIODS;
            steps++) {
          time.jump();
          application.step();
        }
        awaitHealth();
        measure();
        interrupt(period, restarted);
      }
      for (Member member : servers.members()) {
        application.verify(member);
        ChildProcesses.read(directory.resolve(member.name() + ".log"))
            .lines()
            .filter(line -> line.contains("\"level\":\"error\""))
            .findFirst()
            .ifPresent(line -> problems.add(member.name() + " has logged " + line));
      }
      application.step();
    }
  }

  private void interrupt(int period, Member member) throws IOException {
    switch (period) {
      case 1 -> {
        say("restarting the first leader, " + member.name());
        servers.stop(member);
        start();
      }
      case 4 -> {
        say("killing and restarting " + member.name());
        servers.kill(member);
        start();
      }
      case 6 -> backUp(servers.without(member).get(0));
      case PERIODS -> {
        say("emptying and repairing " + member.name());
        servers.kill(member);
        DurableFiles.deleteTree(directory.resolve(member.name()));
        start();
      }
      default -> {}
    }
  }

  private void start() {
    servers.launch();
    // The clock must not jump yet, because a node's start has fixed timeouts.
    for (Member member : servers.members()) {
      Retry.until(
          Duration.ofMinutes(3), member.name() + " does not start", () -> member.get("/version"));
    }
    awaitHealth();
  }

  private void awaitHealth() {
    time.await(
        "the cluster is not healthy",
        () -> {
          servers.requireRunning();
          for (Member member : servers.members()) {
            member.security().http().get(member.url() + "/health/ready").requireOk();
            var health = member.get("/v1/health");
            if (!health.path("verdict").asText().equals("healthy")) {
              throw new IOException(health.toString());
            }
          }
          return true;
        });
  }

  private void enableUsers() throws IOException {
    for (String name : List.of("root", Application.USER)) {
      auth("user/add", Map.of("name", name, "password", Application.PASSWORD));
      auth("role/add", Map.of("name", name));
      auth("user/grant", Map.of("user", name, "role", name));
    }
    Map<String, String> allKeys =
        Map.of("permType", "READWRITE", "key", "AA==", "range_end", "AA==");
    auth("role/grant", Map.of("name", Application.USER, "perm", allKeys));
    auth("enable", Map.of());
  }

  private void auth(String call, Map<String, Object> body) throws IOException {
    Member member = servers.members().get(0);
    var request = Http.request("POST", member.url() + "/v3/auth/" + call, body);
    member.security().http().ask(request.timeout(Duration.ofMinutes(1))).requireOk();
  }

  private void backUp(Member member) throws IOException {
    say("taking a backup from " + member.name());
    // Only its owner can read a temporary file, as the command requires.
    Path password = Files.createTempFile(directory, "password", "");
    String backup = directory.resolve("backup").toString();
    Shell.run(
        Shell.script("synod"),
        "backup",
        backup,
        "--http=" + member.url(),
        "--ca=" + directory.resolve("ca.crt"),
        "--cert=" + directory.resolve("client.crt"),
        "--key=" + directory.resolve("client.key"),
        "--user=root",
        "--password-file=" + Files.writeString(password, Application.PASSWORD));
    Shell.run(Shell.script("synod"), "verify", backup);
  }

  private void measure() throws IOException {
    for (Member member : servers.members()) {
      measure(member.name(), member.pid().orElseThrow());
    }
    measure("client", ProcessHandle.current().pid());
  }

  private void measure(String name, long pid) throws IOException {
    Path histogram = directory.resolve(name + "-hour-" + hour() + ".histogram");
    Footprint now = Footprint.of(pid, directory.resolve(name), histogram);
    say(name + " has " + now);
    young.putIfAbsent(name, now);
    for (String growth : now.growthSince(young.get(name))) {
      problems.add(name + " had grown " + growth + " by hour " + hour());
    }
  }

  private long hour() {
    return TimeLapse.STEP.multipliedBy(steps).toHours();
  }

  private void say(String text) {
    spec.commandLine().getOut().println("hour " + hour() + ": " + text);
  }
}
