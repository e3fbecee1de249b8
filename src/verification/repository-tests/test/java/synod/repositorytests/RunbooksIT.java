package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;
import synod.torture.machine.Shell;

/**
 * Runs the runbooks as the guides print them, as an ordinary user and on simulated machines with
 * sshd. The scenarios in {@code test/runbooks} choose the order, cause the failures, and check the
 * results. They run in namespaces of their own, whose end stops every process that they started.
 */
@Tag("packaging")
@Tag("nightly")
class RunbooksIT {
  private static final List<String> GUIDES =
      List.of("deployment.md", "operations.md", "recovery.md", "security.md");
  private static final Pattern HEADING_OR_BLOCK =
      Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```$|^#+ ([^\n]*)$");

  @TempDir private Path directory;

  @BeforeEach
  void prepare() throws IOException {
    for (String tool : List.of("sshd", "rsync", "ip", "setpriv", "openssl")) {
      assumeTrue(Shell.find(tool).isPresent(), tool + " is not installed");
    }
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    copyPackage(Files.createDirectories(directory.resolve("operator/synod")));
    // The scenarios hide /home, where the repository may be.
    copy(Repository.module("repository-tests") + "/test/runbooks", directory);
    for (String guide : GUIDES) {
      extractBlocks(Files.readString(Repository.path("docs/operate", guide)));
    }
  }

  /** Leaves out the AOT cache, which takes longer to create than it saves here. */
  private static void copyPackage(Path to) throws IOException {
    for (String part :
        List.of("scripts", "application.conf", "cluster.conf", "target/synod.jar", "target/lib")) {
      copy(part, to);
    }
    Files.delete(to.resolve("scripts/archive"));
  }

  private static void copy(String part, Path to) {
    Shell.run(List.of("cp", "-RL", Repository.path(part).toString(), to.toString()));
  }

  /** Writes the second block under "Add a node" to {@code blocks/add-a-node.2}. */
  private void extractBlocks(String guide) throws IOException {
    Path blocks = Files.createDirectories(directory.resolve("blocks"));
    String heading = "";
    int position = 0;
    for (MatchResult found : HEADING_OR_BLOCK.matcher(guide).results().toList()) {
      if (found.group(1) == null) {
        heading = found.group(2).toLowerCase(Locale.ROOT).replaceAll("\\W+", "-");
        position = 0;
      } else {
        Files.writeString(blocks.resolve(heading + "." + ++position), found.group(1));
      }
    }
  }

  @Test
  void aLocalClusterStartsWithoutABrokenNodeAndReplacesIt() throws Exception {
    run("local.sh");
  }

  @Test
  void aClusterWithFullDisksRecoversWhenItsDirectoriesAreMoved() throws Exception {
    run("full-disks.sh");
  }

  @Test
  void everyRunbookWorksForADeployedCluster() throws Exception {
    run("deploy.sh");
  }

  @Test
  void everyRunbookWorksForALocalCluster() throws Exception {
    run("local.sh all");
  }

  private void run(String scenario) throws Exception {
    Path output = directory.resolve("output");
    String command = "unshare --net --mount --pid --mount-proc --kill-child bash runbooks/%s";
    ProcessBuilder shell =
        new ProcessBuilder(command.formatted(scenario).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    shell.environment().keySet().removeIf(name -> name.matches("(SYNOD|XDG)_.*"));
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = shell.start();
    try {
      boolean ended = process.waitFor(15, TimeUnit.MINUTES);
      System.out.print(Files.readString(output));
      assertThat(ended && process.exitValue() == 0).as(Files.readString(output)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
