package synod.repositorytests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Certificates.Ended;
import synod.testsupport.Repository;
import synod.torture.machine.Shell;

/**
 * Tests {@code scripts/deploy} on machines that share one home directory. Each machine has its own
 * processes and host name. Small scripts take the place of ssh, systemd and the node.
 */
@Tag("packaging")
@Timeout(120)
class SharedHomeIT {
  private static final String NODE =
      """
      #!/bin/bash
      [[ $1 != check-ready ]] || echo "serves at http://$(uname -n)"
      [[ $1 == node ]] || exit 0
      mkdir -p data/$2 && echo "$2" >data/$2/identity
      echo "$2 serves at http://$(uname -n)"
      sleep 1000 &
      trap 'kill $!; exit' TERM
      wait
      """;

  private static final String SYSTEMCTL =
      """
      #!/bin/bash
      [[ -e $HOME/has-systemd ]] || exit 1
      unit=$HOME/.config/systemd/user/${!#}
      case $2 in
        start)
          cd "$(sed -n 's/%%/%/g; s/^WorkingDirectory=//p' "$unit")"
          log=$(sed -n 's/%%/%/g; s/^StandardOutput=append://p' "$unit")
          setsid $(sed -n 's/^ExecStart=//p' "$unit") >>"$log" 2>&1 &
          echo $! >"$HOME/main.pid" ;;
        show) cat "$HOME/main.pid" ;;
      esac
      """;

  /** These machines have neither certificates nor tokens. */
  private static final String INSECURE = "synod.security.allow-insecure = on";

  @TempDir private Path directory;
  private final Map<String, Process> machines = new LinkedHashMap<>();
  private Path home;

  @BeforeEach
  void makeMachines() throws IOException {
    assumeTrue(Shell.find("rsync").isPresent(), "rsync is not installed");
    assumeTrue(Shell.find("tcsh").isPresent(), "tcsh, the login shell here, is not installed");
    assumeTrue(run(List.of("unshare", "--pid", "--fork", "true")).exitCode() == 0, "needs root");
    home = Files.createDirectory(directory.resolve("100% home"));
    for (String name : PackageContentsTest.scripts()) {
      script("package/scripts/" + name, Files.readString(Repository.path("scripts", name)));
    }
    script("package/scripts/synod", NODE);
    script("package/scripts/archive", "#!/bin/sh\n");
    script("bin/systemctl", SYSTEMCTL);
    script("bin/loginctl", "#!/bin/sh\n");
    script(
        "bin/ssh",
        """
        #!/bin/bash
        while [[ $1 == -* ]]; do shift 2; done
        init=$(cat "%s/$1.init") || exit 255
        exec nsenter -t "$init" -m -p -u tcsh -c "cd; ${*:2}"
        """
            .formatted(directory));
    for (String name : List.of("lab1", "lab2", "lab3")) {
      String init = "echo %s >/proc/sys/kernel/hostname; echo; sleep 1000; true".formatted(name);
      Process machine =
          new ProcessBuilder(
                  "unshare", "--pid", "--uts", "--kill-child", "--mount-proc", "bash", "-c", init)
              .start();
      machines.put(name, machine);
      assertThat(machine.inputReader().readLine()).isEmpty();
      long pid = machine.children().findFirst().orElseThrow().pid();
      Files.writeString(directory.resolve(name + ".init"), Long.toString(pid));
    }
    // An editor for Windows has saved the file.
    hosts("n1 lab1\r", "n2 lab2\r", "n3 lab3\r");
    Files.writeString(directory.resolve("insecure.conf"), INSECURE);
  }

  @AfterEach
  void removeMachines() {
    machines.values().forEach(machine -> machine.destroyForcibly().onExit().join());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " dir=together"})
  @Tag("nightly")
  void eachNodeIsRunAndPurgedOnItsOwn(String option) throws IOException {
    hosts("n1 lab1" + option, "n2 lab2" + option, "n3 lab3" + option);
    install();
    succeed("start");
    assertThat(succeed("status")).contains("http://lab1,", "http://lab2,", "http://lab3,");

    succeed("uninstall", "n3", "--purge");

    assertThat(disks()).containsExactly("n1", "n2");
    assertThat(running()).containsExactly("lab1", "lab2");
    hosts("n1 lab1" + option, "n2 lab2" + option);
    succeed("stop");
    assertThat(running()).isEmpty();
    succeed("start");
    succeed("uninstall", "--all");
    assertThat(disks()).containsExactly("n1", "n2");
    succeed("uninstall", "--all", "--purge");
    assertThat(home).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "stop"})
  void aNodeOfAnotherMachineIsNotTouched(String lastCommand) throws IOException {
    hosts("n1 lab1");
    install();
    succeed("start");
    succeed(lastCommand);

    hosts("n1 lab2");
    for (String command : List.of("install", "start", "stop", "uninstall n1 --purge")) {
      Ended refused = deploy(command.split(" "));
      assertThat(refused.exitCode()).isOne();
      assertThat(refused.said()).contains("was started on lab1, but this is lab2");
    }
    assertThat(disks()).containsExactly("n1");

    hosts("n1 lab1");
    succeed("stop");
    Files.delete(home.resolve("synod-n1/n1.host"));
    hosts("n1 lab2");
    succeed("start");
    assertThat(running()).containsExactly("lab2");
  }

  @Test
  void settingsFromAPipeReachEveryNode() throws IOException {
    hosts("n1 lab1\nn2 lab2");
    Path scripts = directory.resolve("package/scripts");
    Files.move(scripts.resolve("deploy"), scripts.resolve("deploy.real"));
    script("package/scripts/deploy", "#!/bin/sh\ncat insecure.conf | \"$0.real\" \"$@\"\n");

    succeed("install", "--config", "/dev/stdin");

    assertThat(home.resolve("synod-n2/etc/node.conf")).hasContent(INSECURE);
  }

  @Test
  void aUnitBelongsToOneMachineAndOneDirectory() throws IOException {
    Files.createFile(home.resolve("has-systemd"));
    Path unit = home.resolve(".config/systemd/user/synod-n1.service");
    hosts("n1 lab1");
    install();
    succeed("start");
    assertThat(Files.readAllLines(unit)).contains("ConditionHost=lab1");

    hosts("n1 lab2 dir=second");
    install();
    assertThat(deploy("start").said()).contains("belongs to another installation");
    succeed("uninstall", "n1", "--purge");
    assertThat(unit).exists();
  }

  @Test
  void aUnitKeepsTextThatSystemdWouldInterpret() throws IOException {
    Files.createFile(home.resolve("has-systemd"));
    hosts("n1 lab1");
    install();
    Files.writeString(
        home.resolve("synod-n1/etc/jvmopts"), "-Xlog:gc:file=gc-%t.log\n'-Da=\"b\\c\"'\n");

    succeed("start");

    String escaped = home.toRealPath().toString().replace("%", "%%") + "/synod-n1";
    Path unit = home.resolve(".config/systemd/user/synod-n1.service");
    assertThat(Files.readAllLines(unit))
        .contains(
            "WorkingDirectory=" + escaped,
            "Environment=\"SYNOD_LOG_FILE=" + escaped + "/n1.log\"",
            "Environment=\"SYNOD_JAVA_OPTS=-Xlog:gc:file=gc-%%t.log -Da=\\\"b\\\\c\\\"\"");
    succeed("uninstall", "--all");
    assertThat(unit).doesNotExist();
  }

  @Test
  void aNewMachineGetsTheRememberedOptionsAndTheClusterFileListsIt() throws IOException {
    hosts("n1 lab1");
    succeed("cluster-file", "lab.conf");
    succeed("install", "--config", "insecure.conf", "--verbose");

    hosts("n1 lab1", "n2 lab2");
    succeed("install");

    assertThat(home.resolve("synod-n2/etc/node.conf")).hasContent(INSECURE);
    assertThat(home.resolve("synod-n2/etc/verbose")).exists();
    assertThat(directory.resolve("lab.conf")).content().contains("name = n2");
    assertThat(deploy("cluster-file", "hosts.txt").said()).contains("has not made it");
  }

  @Test
  void machinesThatAreNoLongerListedAreStoppedAndPurged() throws IOException {
    install();
    succeed("start");
    hosts("n1 lab1", "n2 lab3 dir=moved");
    assertThat(succeed("install")).contains("n2 was installed at lab2 before");

    succeed("stop");
    assertThat(running()).isEmpty();

    succeed("uninstall", "--all", "--purge");
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void aFormerMachineIsLeftAloneOnceAnotherClusterHasItsDirectory() throws IOException {
    install();
    hosts("n1 lab1");
    Files.writeString(directory.resolve("other.txt"), "n2 lab2");
    for (String command : List.of("install", "start")) {
      assertThat(run(List.of("package/scripts/deploy", "other.txt", command)).exitCode()).isZero();
    }

    assertThat(succeed("uninstall", "--all", "--purge")).contains("left alone");

    assertThat(running()).containsExactly("lab2");
    assertThat(home.toFile().list()).containsExactly("synod-n2");
  }

  @Test
  void aRemovalPurgesOnlyTheNodesOfItsOwnCluster() throws IOException {
    install();
    succeed("start");
    Files.writeString(directory.resolve("other.txt"), "n2 lab2");
    assertThat(run(List.of("package/scripts/deploy", "other.txt", "install")).exitCode()).isZero();

    assertThat(succeed("remove", "n2", "n3")).contains("left alone");

    assertThat(disks()).containsExactly("n1", "n2");
    assertThat(running()).containsExactly("lab1", "lab2");
  }

  @Test
  void aTeardownPurgesOnlyTheNodesOfItsOwnCluster() throws IOException {
    install();
    succeed("start");
    Files.writeString(directory.resolve("other.txt"), "n2 lab2");
    assertThat(run(List.of("package/scripts/deploy", "other.txt", "install")).exitCode()).isZero();

    Ended refused = deploy("uninstall", "--all", "--purge");

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("another file of hosts has installed synod-n2");
    assertThat(disks()).containsExactly("n2");
    assertThat(running()).containsExactly("lab2");
  }

  @Test
  void aVoterIsNotReplacedByAnotherVoter() throws IOException {
    String members =
        """
        [[ $1 != member ]] || echo '{"members":[\
        {"name":"n2","host":"lab2","roles":["acceptor"],"kind":"voter"},\
        {"name":"n3","host":"lab3","roles":["acceptor"],"kind":"voter"}]}'
        """;
    script("package/scripts/synod", NODE.replace("/bin/bash", "/bin/bash\n" + members));
    install();
    succeed("start");

    Ended refused = deploy("replace", "n3", "n2", "lab2");

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("n2 is already a voter");
    assertThat(running()).containsExactly("lab1", "lab2", "lab3");
  }

  @Test
  void aNodeThatTheQuorumNeedsIsNotMoved() throws IOException {
    String refusal = "[[ $1 != health ]] || { echo $3 cannot be stopped now; exit 1; }";
    script("package/scripts/synod", NODE.replace("/bin/bash", "/bin/bash\n" + refusal));
    install();
    succeed("start");

    Ended refused = deploy("move", "n2", "lab2", "dir=moved");

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("n2 cannot be stopped now", "nothing was changed");
    assertThat(directory.resolve("hosts.txt")).content().doesNotContain("moved");
    assertThat(running()).containsExactly("lab1", "lab2", "lab3");
  }

  @Test
  void aLostMachineFailsTheTeardownUntilItIsForgotten() throws IOException {
    install();
    Files.delete(directory.resolve("lab3.init"));
    assertThat(deploy("forget", "n3").said()).contains("no other machine than the one in");
    hosts("n1 lab1", "n2 lab2");

    Ended incomplete = deploy("uninstall", "--all", "--purge");

    assertThat(incomplete.exitCode()).isOne();
    assertThat(incomplete.said()).contains("except for n3 at lab3", "forget NAME");
    succeed("forget", "n3");
    succeed("uninstall", "--all", "--purge");
    assertThat(directory.resolve("hosts.txt.state")).doesNotExist();
  }

  @Test
  @Tag("nightly")
  void chaosIsAllowedFromTheOptionUntilItsOpposite() throws IOException {
    Path settings = home.resolve("synod-n1/etc/node.conf");
    hosts("n1 lab1");
    install();
    assertThat(settings).content().doesNotContain("chaos");

    assertThat(succeed("install", "--chaos")).contains("chaos on");
    assertThat(succeed("install")).contains("chaos on");

    succeed("install", "--allow-chaos");
    assertThat(install()).contains("chaos allowed");
    assertThat(settings).content().contains("synod.chaos.http = on");

    succeed("install", "--no-chaos");
    assertThat(settings).content().doesNotContain("chaos");
  }

  @Test
  void theStatusComesFromTheNodeAndNotFromItsLog() throws IOException {
    script("package/scripts/synod", NODE.replace("exit 0", "{ test ! -e ~/no-quorum; exit; }"));
    hosts("n1 lab1");
    install();
    succeed("start");

    Path outage = Files.createFile(home.resolve("no-quorum"));
    assertThat(deploy("status").exitCode()).isOne();

    Files.delete(outage);
    Files.writeString(home.resolve("synod-n1/n1.log"), "");
    succeed("status");
  }

  @Test
  void aStartFailsIfPutsAreRefused() throws IOException {
    script("package/scripts/synod", NODE.replace("exit 0", "{ echo 'the disk is full'; exit 1; }"));
    hosts("n1 lab1");
    install();

    Ended started = deploy("start");

    assertThat(started.exitCode()).isOne();
    assertThat(started.said()).contains("started, serves at ", "the disk is full");
  }

  @ParameterizedTest
  @ValueSource(strings = {"app/main.c", "cache/results", "n1.log"})
  void aDirectoryWithOtherFilesIsNotTakenOver(String file) throws IOException {
    script(home.getFileName() + "/project/" + file, "");
    hosts("n1 lab1 dir=project");

    assertThat(deploy("install").said()).contains("of something else");
    assertThat(deploy("uninstall", "n1", "--purge").said()).contains("not installed");
    assertThat(home.resolve("project/" + file)).exists();
  }

  @Test
  void aSecondClusterCannotReplaceTheSettingsOfTheFirst() throws IOException {
    hosts("n1 lab1 dir=together");
    install();

    hosts("m1 lab2 dir=together");
    assertThat(deploy("install").said()).contains("holds another cluster, with n1");
    assertThat(home.resolve("together/etc/cluster.conf")).content().doesNotContain("m1");

    hosts("n1 lab1 dir=together", "n2 lab2 dir=together");
    install();
  }

  /** The nodes that have data. */
  private List<String> disks() throws IOException {
    return run(List.of("find", home.toString(), "-name", "identity", "-exec", "cat", "{}", "+"))
        .said()
        .lines()
        .sorted()
        .toList();
  }

  /** The machines on which a node runs. */
  private List<String> running() {
    return machines.keySet().stream()
        .filter(
            name ->
                machines
                    .get(name)
                    .descendants()
                    .anyMatch(each -> each.info().commandLine().orElse("").contains("synod node")))
        .toList();
  }

  private void hosts(String... lines) throws IOException {
    Files.write(directory.resolve("hosts.txt"), List.of(lines));
  }

  private void script(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private String install() throws IOException {
    return succeed("install", "--config", "insecure.conf");
  }

  private String succeed(String... arguments) throws IOException {
    Ended ended = deploy(arguments);
    assertThat(ended.exitCode()).as(ended.said()).isZero();
    return ended.said();
  }

  private Ended deploy(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("package/scripts/deploy", "hosts.txt"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  private Ended run(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("HOME", directory.resolve("100% home").toString());
    builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().remove("XDG_CONFIG_HOME");
    Process process = builder.start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.onExit().join().exitValue(), said);
  }
}
