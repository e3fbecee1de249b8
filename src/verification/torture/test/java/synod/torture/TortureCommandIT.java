package synod.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.cli.io.Failures;
import synod.platform.concurrent.Poll;
import synod.testsupport.PackagedNodes;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Lab;
import synod.torture.machine.Shell;

/**
 * Runs a short torture test on real processes, with every kind of fault that this machine supports.
 */
class TortureCommandIT {
  @TempDir Path directory;

  private static CommandLine command(PrintWriter err) {
    return new CommandLine(new TortureCommand())
        .setExecutionExceptionHandler(new Failures())
        .setErr(err);
  }

  @Tag("nightly")
  @Test
  void aShortRunLosesNothingAndItsFaultsHaveAnEffect() throws Exception {
    PackagedNodes.use();
    Path result = directory.resolve("result.json");

    int exitCode =
        command(new PrintWriter(System.err, true))
            .execute(
                "--duration=20s",
                "--tls",
                "--faults=kill,pause,partition,loss,slow-readers,clock,roles",
                "--clients=16",
                "--rate=100",
                "--dir=" + directory.resolve("run"),
                "--json=" + result);

    JsonNode json = new ObjectMapper().readTree(result.toFile());
    assertThat(json.path("problems")).isEmpty();
    assertThat(exitCode).isZero();
    assertThat(json.path("linearizable").asBoolean()).isTrue();
    assertThat(json.path("replicas")).hasSize(5);
    assertThat(json.path("acknowledgedWrites").asInt()).isGreaterThan(300);
    assertThat(json.path("lock").path("acquired").asInt()).isPositive();
    List<String> affected =
        json.path("faults").findValues("fault").stream()
            .map(fault -> fault.asText().split(":")[0])
            .toList();
    assertThat(affected).contains("kill", "pause", "slow-readers");
    assertThat(remains()).isEmpty();
    assumeTrue(json.path("leftOut").isEmpty(), "not possible here: " + json.path("leftOut"));
    assertThat(affected).contains("partition", "loss", "clock");
  }

  @Tag("alone")
  @Test
  @Tag("nightly")
  void clientsOfEtcdSeeACorrectHistoryThroughPowerLossAndHostileRequests() throws Exception {
    PackagedNodes.use();
    Path result = directory.resolve("result.json");
    // With this seed, all nodes lose power after the first malicious request has been sent.
    String options =
        "--interface=etcd --nodes=3 --seed=402 --duration=25s --faults=power-loss,hostile --clients=8 --rate=100";

    int exitCode =
        command(new PrintWriter(System.err, true))
            .execute(
                Stream.concat(
                        Stream.of(options.split(" ")),
                        Stream.of("--dir=" + directory.resolve("run"), "--json=" + result))
                    .toArray(String[]::new));

    JsonNode json = new ObjectMapper().readTree(result.toFile());
    assertThat(json.path("problems")).isEmpty();
    assertThat(exitCode).isZero();
    assertThat(json.path("replicas")).hasSize(3);
    assertThat(json.path("checked").fieldNames())
        .toIterable()
        .contains(
            "revisions",
            "events",
            "progress responses",
            "reads of the past",
            "lists above 1 MiB",
            "compactions",
            "lease ends");
    assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(directory.toString());
  }

  @Tag("nightly")
  @Test
  void aDiskIsKeptFullAlthoughFilesAreReleased() throws Exception {
    PackagedNodes.use();
    Path run = directory.resolve("run");
    Path result = directory.resolve("result.json");
    // With this seed, the only fault makes all three disks nearly full.
    String[] options = {
      "--nodes=3",
      "--seed=3",
      "--duration=1s",
      "--faults=disk-full",
      "--dir=" + run,
      "--json=" + result
    };
    CompletableFuture<Integer> exitCode =
        CompletableFuture.supplyAsync(
            () -> command(new PrintWriter(System.err, true)).execute(options));

    File filler = run.resolve("cluster/data/n1/filler").toFile();
    while (!filler.exists() || filler.getUsableSpace() > Lab.LOW_SPACE_BYTES * 3 / 4) {
      assumeFalse(exitCode.isDone(), "no disk was filled");
      Poll.pause(1);
    }
    // Space comes back before the node has measured it, as it does when a snapshot is replaced.
    try (RandomAccessFile file = new RandomAccessFile(filler, "rw")) {
      file.setLength(file.length() - Lab.LOW_SPACE_BYTES);
    }

    assertThat(exitCode.get()).isZero();
    assertThat(
            new ObjectMapper().readTree(result.toFile()).path("faults").findValuesAsText("fault"))
        .containsExactly("disk-full: three nearly");
    assertThat(Files.readString(run.resolve("cluster/logs/n1.log")))
        .containsSubsequence("puts are refused", "puts are accepted again");
  }

  /**
   * Returns the network namespaces and interfaces that a run in this process has failed to remove.
   */
  private static String remains() {
    String ip = Shell.find("ip").orElse(null);
    return ip == null
        ? ""
        : (Shell.run(List.of(ip, "netns", "list")) + Shell.run(List.of(ip, "-br", "link")))
            .lines()
            .filter(line -> line.matches("synod-?" + ProcessHandle.current().pid() + "\\b.*"))
            .reduce("", String::concat);
  }

  @Test
  void theHelpListsEveryFault() {
    List<String> help = new CommandLine(new TortureCommand()).getUsageMessage().lines().toList();

    for (FaultKind kind : FaultKind.values()) {
      assertThat(help).anyMatch(line -> line.startsWith("  " + kind.label() + " "));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--faults=flood | unknown fault \"flood\"",
        "--faults=kill,,pause | unknown fault \"\"",
        "--duration=soon | soon",
        "--duration=0s | 0s",
        "--rate=0 | --rate",
        "--nodes=4 | --nodes",
        "--interface=zookeeper | --interface",
        "--dir=/ | already exists"
      })
  void anInvalidOptionIsReportedAndNothingStarts(String option, String named) {
    StringWriter err = new StringWriter();
    int exitCode = command(new PrintWriter(err)).execute(option.strip());

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named.strip());
  }
}
