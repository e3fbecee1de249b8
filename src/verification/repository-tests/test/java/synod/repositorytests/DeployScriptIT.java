package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Streams;
import synod.testsupport.Certificates;
import synod.testsupport.Certificates.Ended;
import synod.testsupport.PackagedNodes;
import synod.torture.machine.Network;
import synod.torture.machine.Shell;

/**
 * Tests {@code scripts/deploy} against simulated machines, each a network namespace with its own
 * sshd. The script installs, runs and removes a cluster, and reports the result for each machine.
 * The machines share one file system, so each node has its own directory.
 */
@Tag("packaging")
@Timeout(400)
class DeployScriptIT {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  /** The name of a spare machine on which no node is installed yet. */
  private static final String SPARE = "n4";

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private Path directory;
  private final List<Process> daemons = new ArrayList<>();
  private Network network;
  private Path script;
  private Path hosts;

  @BeforeEach
  void makeMachines() throws Exception {
    for (String tool : List.of("sshd", "ssh", "ssh-keygen", "rsync", "setsid")) {
      if (Shell.find(tool).isEmpty()) {
        abort(tool + " is not installed (Debian: apt install openssh-server rsync)");
      }
    }
    try {
      network =
          Network.create(
              "synod-dep" + ProcessHandle.current().pid() % 10_000,
              Stream.concat(NODES.stream(), Stream.of(SPARE)).toList());
    } catch (CommandFailedException e) {
      abort("no network namespaces here: " + e.getMessage());
    }
    script = PackagedNodes.directory().resolve("scripts/deploy");
    makeKeys();
    for (String node : NODES) {
      startSshd(node);
    }
    hosts = hosts("hosts.txt", "");
  }

  @AfterEach
  void removeMachines() throws IOException {
    if (hosts != null) {
      deploy(hosts, "uninstall", "--all", "--purge");
    }
    for (Process daemon : daemons) {
      daemon.destroyForcibly().onExit().join();
    }
    if (network != null) {
      network.close();
    }
  }

  // Setup of the machines

  private void makeKeys() throws IOException {
    for (String key : List.of("host.key", "user.key")) {
      Shell.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path(key)));
    }
    Files.writeString(
        directory.resolve("ssh.conf"),
        """
        IdentityFile %s
        UserKnownHostsFile %s
        StrictHostKeyChecking accept-new
        LogLevel ERROR
        # The default exchange of keys takes far longer, at each of many logins.
        KexAlgorithms curve25519-sha256
        """
            .formatted(path("user.key"), path("known_hosts")));
    // sshd needs this directory, which a service manager would normally create.
    Files.createDirectories(Path.of("/run/sshd"));
  }

  private String path(String file) {
    return directory.resolve(file).toString();
  }

  private void startSshd(String node) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("sshd-" + node + ".conf"),
            """
            ListenAddress %s:22
            HostKey %s
            AuthorizedKeysFile %s
            PermitRootLogin prohibit-password
            StrictModes no
            UsePAM no
            PidFile none
            SetEnv JAVA_HOME=%s "SYNOD_JAVA_OPTS=-XX:TieredStopAtLevel=1"
            """
                .formatted(
                    network.address(node),
                    path("host.key"),
                    path("user.key.pub"),
                    System.getProperty("java.home")));
    List<String> command = new ArrayList<>(network.enter(node));
    command.addAll(List.of(Shell.find("sshd").orElseThrow(), "-D", "-e", "-f", config.toString()));
    daemons.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("sshd-" + node + ".log").toFile())
            .start());
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(network.address(node), 22), 1000);
        return;
      } catch (IOException e) {
        assertThat(System.nanoTime()).as("sshd answers: " + e).isLessThan(deadline);
      }
    }
  }

  private Path hosts(String name, String more) throws IOException {
    StringBuilder text = new StringBuilder("# made by a test\n");
    for (String node : NODES) {
      text.append("%s %s dir=%s\n".formatted(node, network.address(node), path("m-" + node)));
      skipArchive(node);
    }
    return Files.writeString(directory.resolve(name), text + more);
  }

  /**
   * Saves test time by skipping the creation of the AOT cache, which only speeds up JVM startup.
   */
  private void skipArchive(String node) throws IOException {
    Path home = Files.createDirectories(directory.resolve("m-" + node));
    // A file takes the place of the cache directory. The lock marks the directory as Synod's.
    Files.writeString(home.resolve("cache"), "");
    Files.writeString(home.resolve(".lock"), "");
  }

  private Ended deploy(Path hostsFile, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(script.toString(), hostsFile.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("SYNOD_SSH", "ssh -F " + path("ssh.conf"));
    Process process = builder.start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    System.out.print("deploy " + String.join(" ", arguments) + "\n" + said);
    return new Ended(process.onExit().join().exitValue(), said);
  }

  /** Returns the line of the script's output that reports on the given node. */
  private static String line(Ended ended, String node) {
    return ended.said().lines().filter(line -> line.startsWith(node + " ")).findAny().orElse("");
  }

  // Tests

  private String[] secured() throws IOException {
    Certificates.make(
        directory.resolve("certs"),
        NODES.stream().map(node -> node + "=" + network.address(node)).toArray(String[]::new));
    for (String file : List.of("tokens:root write-0123456789", "token:write-0123456789")) {
      Path secret = directory.resolve(file.split(":")[0]);
      Files.writeString(secret, file.split(":")[1]);
      Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    }
    return new String[] {"install", "--certs", path("certs"), "--tokens", path("tokens")};
  }

  private String client(String node, String... command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--http", network.address(node) + ":2379", "--timeout", "20s"));
    line.addAll(List.of("--ca", path("certs/ca.crt"), "--token-file", path("token")));
    int code =
        Main.commandLine(
                new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW))
            .setErr(new PrintWriter(err))
            .execute(line.toArray(String[]::new));
    assertThat(code).as(err.toString()).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aClusterIsInstalledRunAndRemoved() throws IOException {
    assertThat(deploy(hosts, secured()).exitCode()).isZero();

    Ended started = deploy(hosts, "start");
    assertThat(started.exitCode()).isZero();
    assertThat(started.said()).contains("the cluster accepts puts");
    assertThat(client("n1", "put", "deployed", "yes")).startsWith("OK, revision 2");
    assertThat(client("n3", "get", "deployed")).isEqualTo("yes");

    Ended stopped = deploy(hosts, "stop");
    NODES.forEach(node -> assertThat(line(stopped, node)).endsWith(" stopped"));
    assertThat(deploy(hosts, "uninstall", "--all").exitCode()).isZero();
    assertThat(directory.resolve("m-n1/data/n1")).isDirectory();
    assertThat(directory.resolve("m-n1/app")).doesNotExist();
  }

  @Test
  @Tag("nightly")
  void everyCommandReportsOnEachMachineWhileSomeAreAbsentOrDead() throws IOException {
    String[] install = secured();
    Path withAbsent = hosts("hosts4.txt", "n4 " + network.address("n1") + "23 roles=learner\n");

    Ended partly = deploy(withAbsent, install);
    assertThat(partly.exitCode()).isEqualTo(1);
    assertThat(line(partly, "n4")).contains("cannot be reached: ssh: ");
    NODES.forEach(node -> assertThat(line(partly, node)).contains("installed in "));
    assertThat(partly.said())
        .contains("done, except for n4", "replace OLD NEW ADDRESS")
        .doesNotContain("fix what");
    assertThat(deploy(hosts, "install", "--verbose").exitCode()).isZero();
    assertThat(deploy(hosts, install).exitCode()).isZero();
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve("m-n1/etc/certs/n1.key"))))
        .isEqualTo("rw-------");

    Path oneOff =
        Files.writeString(
            directory.resolve("one-off.txt"),
            Files.readString(hosts)
                .replaceAll("(?m)^n3 .*", "$0 ssh=" + network.address("n1") + "23"));
    Ended waiting = deploy(oneOff, "start");
    assertThat(waiting.exitCode()).isOne();
    assertThat(waiting.said())
        .containsSubsequence("cannot be reached", "waits for n3", "one-off.txt bootstrap");
    assertThat(deploy(oneOff, "bootstrap").said())
        .contains("formed from n1, n2", "no failure until n3");

    Ended started = deploy(hosts, "start");
    assertThat(started.exitCode()).isZero();
    assertThat(line(started, "n3")).contains("started, serves at ");
    Ended running = deploy(hosts, "status");
    NODES.forEach(
        node ->
            assertThat(line(running, node))
                .contains("serves at https://" + network.address(node) + ":2379, pid "));
    assertThat(started.said()).contains("the cluster accepts puts");
    assertThat(client("n1", "put", "deployed", "yes")).startsWith("OK, revision 2");
    assertThat(line(deploy(hosts, "start"), "n2")).contains("already running");
    assertThat(deploy(hosts, "install").exitCode()).isZero();

    assertThat(deploy(hosts, "restart").exitCode()).isZero();
    assertThat(client("n3", "get", "deployed")).isEqualTo("yes");
    assertThat(deploy(hosts, "logs").said())
        .contains("== n1 ", "n1 serves at https://", "n3 receives GET deployed");
    assertThat(deploy(hosts, "collect", path("logs")).exitCode()).isZero();
    assertThat(directory.resolve("logs/n3.log")).content().contains("n3 receives GET deployed");
    assertThat(directory.resolve("logs").toFile().list())
        .containsOnly("n1.log", "n2.log", "n3.log");

    kill("n2");
    Files.writeString(directory.resolve("m-n3/n3.log"), ""); // as logrotate does
    Ended status = deploy(hosts, "status");
    assertThat(status.exitCode()).isEqualTo(1);
    assertThat(line(status, "n1")).contains("serves at https://");
    assertThat(line(status, "n2")).contains("isn't running");
    assertThat(line(status, "n3")).contains("serves at https://");
    assertThat(line(deploy(hosts, "start"), "n2")).contains("started, serves at ");

    Ended stopped = deploy(hosts, "stop");
    assertThat(stopped.exitCode()).isZero();
    NODES.forEach(node -> assertThat(line(stopped, node)).endsWith(" stopped"));
    assertThat(line(deploy(hosts, "stop"), "n1")).contains("isn't running");
    assertThat(line(deploy(hosts, "uninstall", "--all"), "n1")).contains("its data is kept in ");
    assertThat(directory.resolve("m-n1/data/n1")).isDirectory();
    assertThat(directory.resolve("m-n1/app")).doesNotExist();
    assertThat(line(deploy(hosts, "status"), "n1")).contains("not installed");
  }

  @Test
  @Tag("nightly")
  void aClusterIsRestartedAndRestored() throws IOException {
    assertThat(deploy(hosts, secured()).exitCode()).isZero();
    assertThat(deploy(hosts, "start").exitCode()).isZero();
    client("n1", "put", "deployed", "yes");
    client("n1", "backup", path("backup"));
    assertThat(deploy(hosts, "restart").exitCode()).isZero();
    client("n1", "put", "deployed", "later");

    assertThat(deploy(hosts, "stop").exitCode()).isZero();
    String[] restore = {"restore", path("backup"), "--bump-revision", "7000", "--mark-compacted"};
    assertThat(deploy(hosts, restore).exitCode()).isZero();
    assertThat(deploy(hosts, "start").exitCode()).isZero();
    assertThat(client("n1", "put", "next", "one")).containsPattern("^OK, revision 70\\d\\d\\b");

    assertThat(client("n1", "member", "list")).containsPattern("n3 .* voter +yes +ready");
    kill("n1");
    assertThat(client("n2", "get", "deployed")).isEqualTo("yes");
  }

  @Test
  @Tag("nightly")
  @Tag("alone")
  void aClusterGrowsToFiveShrinksToThreeAndGrowsAgain() throws IOException {
    String[] install = secured();
    assertThat(deploy(hosts, install).exitCode()).isZero();
    assertThat(deploy(hosts, "start").exitCode()).isZero();
    client("n1", "put", "deployed", "yes");
    startSshd(SPARE);
    String at = network.address(SPARE);
    Certificates.make(directory.resolve("certs"), "n4=" + at, "n5=" + at);
    String n4 = "n4 %s dir=%s\n".formatted(at, path("m-n4"));
    String n5 = "n5 %s dir=%s peer-port=25521 client-port=8081\n".formatted(at, path("m-n5"));
    skipArchive("n4");
    skipArchive("n5");

    hosts("hosts.txt", n4 + n5);
    assertThat(deploy(hosts, install).exitCode()).isZero();
    assertThat(deploy(hosts, "start").exitCode()).isZero();
    assertThat(client("n1", "member", "list")).contains("5 of 5 acceptors vote");

    client("n1", "member", "remove", "n4", "n5");
    Ended uninstalled = deploy(hosts, "uninstall", "n4", "n5");
    assertThat(line(uninstalled, "n4")).contains("uninstalled, its data is kept in ");
    assertThat(line(uninstalled, "n1")).isEmpty();
    assertThat(client("n1", "member", "list")).contains("3 of 3 acceptors vote");

    // The nodes return with the data that they had when they were removed.
    hosts("hosts.txt", n4 + n5);
    skipArchive("n4");
    skipArchive("n5");
    assertThat(deploy(hosts, install).exitCode()).isZero();
    assertThat(line(deploy(hosts, "start"), "n4")).contains("it was removed from the cluster");
    client("n1", "member", "add", "n4", "--host", at);
    client("n1", "member", "add", "n5", "--host", at, "--peer-port=25521", "--client-port=8081");
    assertThat(deploy(hosts, "start").exitCode()).isZero();
    assertThat(client("n1", "member", "list")).contains("5 of 5 acceptors vote");
    assertThat(client(SPARE, "get", "deployed")).isEqualTo("yes");

    goOnAfterTheLossOfAMajority();
  }

  /**
   * Recovers from the loss of a majority as described in docs/operate/recovery.md. The surviving
   * node was not a founding member of the old cluster. Another old member keeps running, and is
   * ignored.
   */
  private void goOnAfterTheLossOfAMajority() throws IOException {
    client(SPARE, "put", "last", "applied");
    for (String node : List.of("n2", "n3", "n5")) {
      kill(node);
    }
    Path left = directory.resolve("left.txt");
    Files.writeString(left, Files.readString(hosts).replaceAll("(?m)^n[1235] .*\n", ""));
    client(SPARE, "backup", path("last.backup"), "--stale");
    assertThat(deploy(left, "restore", path("last.backup")).said())
        .contains("is running: stop the cluster first", "nothing is restored");

    assertThat(deploy(left, "stop").exitCode()).isZero();
    assertThat(deploy(left, "restore", path("last.backup")).said())
        .contains("restored, its old data is kept in ", "EVEN IF THEY WERE ACKNOWLEDGED");

    assertThat(deploy(left, "start").exitCode()).isZero();
    assertThat(client(SPARE, "get", "last")).isEqualTo("applied");
    assertThat(client(SPARE, "put", "next", "one")).startsWith("OK, revision ");
  }

  private void kill(String node) throws IOException {
    String pid = line(deploy(hosts, "status"), node).replaceFirst(".*, pid ", "");
    ProcessHandle process = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    process.destroyForcibly();
    process.onExit().join();
  }

  @Test
  @Tag("nightly")
  void whatIsNotGivenAgainIsKept() throws IOException {
    Path one = Files.writeString(directory.resolve("one.txt"), Files.readAllLines(hosts).get(1));
    Path etc = directory.resolve("m-n1/etc");
    Files.writeString(directory.resolve("first.conf"), "synod.first = 1");
    Files.writeString(directory.resolve("second.conf"), "synod.second = 2");
    assertThat(deploy(one, "install", "--config", path("first.conf")).said())
        .contains("cannot start without TLS and tokens");
    assertThat(deploy(one, secured()).exitCode()).isZero();
    String settings = Files.readString(etc.resolve("node.conf"));
    assertThat(settings).contains("synod.first = 1\n", "security.tls", "tokens-file");

    assertThat(deploy(one, "uninstall", "--purge").said()).contains("names of nodes or --all");
    assertThat(deploy(one, "uninstall", "n1").exitCode()).isZero();
    skipArchive("n1");
    assertThat(deploy(one, "install").said()).contains("with certificates and tokens");
    assertThat(etc.resolve("node.conf")).hasContent(settings);
    assertThat(etc.resolve("certs/n1.key")).hasSameTextualContentAs(Path.of(path("certs/n1.key")));
    assertThat(etc.resolve("tokens")).hasSameTextualContentAs(Path.of(path("tokens")));

    assertThat(deploy(one, "install", "--config", path("second.conf")).exitCode()).isZero();
    assertThat(etc.resolve("node.conf")).hasContent(settings.replace("first = 1", "second = 2"));
    assertThat(deploy(one, "uninstall", "--all", "--purge").exitCode()).isZero();
    assertThat(etc).doesNotExist();
  }

  @Test
  void settingsThatIncludeAFileBesideThemAreRefused() throws IOException {
    Files.writeString(directory.resolve("outer.conf"), "# include \"a\"\ninclude \"inner.conf\"");

    Ended refused = deploy(hosts, "install", "--config", path("outer.conf"));

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.said()).contains("line 2 includes a file that would not be copied");
  }

  @Test
  void onlyTheProgramIsCopied() throws IOException {
    Path one = Files.writeString(directory.resolve("one.txt"), Files.readAllLines(hosts).get(1));
    Path app = Files.createDirectories(directory.resolve("m-n1/app"));
    Files.writeString(app.resolve("notes.txt"), "");

    assertThat(deploy(one, secured()).exitCode()).isZero();

    // The tests' package has further files beside these.
    assertThat(script.resolveSibling("../lock")).exists();
    assertThat(app.toFile().list()).containsOnly("synod.jar", "scripts");
  }

  @Test
  void anOldJavaIsNamedWithAdviceThatNeedsNoRoot() throws IOException {
    Path java = Files.createDirectories(directory.resolve("old/bin")).resolve("java");
    assertThat(Files.createFile(java).toFile().setExecutable(true)).isTrue();
    Files.writeString(directory.resolve("old/release"), "JAVA_VERSION=\"21.0.8\"\n");
    String line = Files.readAllLines(hosts).get(1) + " java-home=" + path("old");

    assertThat(deploy(Files.writeString(directory.resolve("one.txt"), line), secured()).said())
        .contains("java-home in the file of hosts selects", "is version 21.0.8", "put java-home=")
        .doesNotContain("apt install", "JAVA_HOME");
  }

  @Test
  void aNodeWithoutTokensIsInstalledOnlyIfItsSettingsAllowIt() throws IOException {
    Path one = Files.writeString(directory.resolve("one.txt"), Files.readAllLines(hosts).get(1));
    assertThat(deploy(one, Arrays.copyOf(secured(), 3)).said()).contains("without TLS and tokens");
    Path settings = directory.resolve("insecure.conf");

    Files.writeString(settings, "synod.security.allow-insecure = off");
    Ended refused = deploy(one, "install", "--config", settings.toString());
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("without TLS and tokens");

    Files.writeString(settings, "synod.security { allow-insecure: yes }");
    assertThat(deploy(one, "install").exitCode()).isZero();
  }

  @Test
  void aCertificateForAnotherAddressIsRefusedBeforeAnyMachineIsTouched() throws IOException {
    String[] install = secured();
    Files.writeString(
        hosts, Files.readString(hosts).replace(network.address("n3"), network.address(SPARE)));

    Ended refused = deploy(hosts, install);

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said())
        .contains("n3.crt is not for ", "--renew n3=" + network.address(SPARE));
    assertThat(directory.resolve("m-n1/app")).doesNotExist();
  }

  @Test
  @Tag("nightly")
  void aNodeWithOnlyAnAcceptorDoesNotStart() throws IOException {
    String line = Files.readAllLines(hosts).get(1) + " roles=acceptor";
    Path one = Files.writeString(directory.resolve("one.txt"), line);
    assertThat(deploy(one, secured()).exitCode()).isZero();

    Ended started = deploy(one, "start");

    assertThat(started.exitCode()).isEqualTo(1);
    assertThat(started.said()).contains("exited at once", "synod.cluster.nodes[0].roles: n1");
  }

  @Test
  void errorsInTheFileOrTheCommandAreReportedInOneLine() throws IOException {
    Path wrong = hosts("wrong.txt", "n4 10.0.0.4 memory=4g\n");
    assertThat(deploy(wrong, "status").said())
        .contains("wrong.txt: line 5: \"memory=4g\" is none of");
    assertThat(deploy(hosts("twice.txt", "n1 10.0.0.4\n"), "status").said())
        .contains("another node is named n1");
    assertThat(deploy(hosts("port.txt", "n4 " + network.address("n1") + "\n"), "status").said())
        .contains("n1 has port 2380 at ");
    assertThat(deploy(directory.resolve("nowhere"), "status").said()).contains("no such file");
    assertThat(deploy(hosts, "explode").said()).contains("no such command: explode");
    assertThat(deploy(hosts, "uninstall", "n9").said()).contains("names no n9");
    assertThat(deploy(hosts, "remove", "n9").said()).contains("names no n9");
    assertThat(deploy(hosts, "add", "n4").said()).contains("add needs a name and an address");
    assertThat(deploy(hosts, "add", "n4", "a b").said()).contains("\"a b\" is no address");
    assertThat(deploy(hosts, "add", "n1", "10.0.0.4").said()).contains("use move");
    assertThat(deploy(hosts, "replace", "n1", "n1", "10.0.0.4").said()).contains("another name");
    assertThat(deploy(hosts, "start", "--purge").said()).contains("start doesn't take --purge");
    assertThat(deploy(hosts, "install", "--certs", path("wrong.txt")).said())
        .contains("lacks ca.crt");
  }
}
