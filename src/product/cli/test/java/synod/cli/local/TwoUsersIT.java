package synod.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.Main;
import synod.cli.io.Streams;
import synod.node.config.Ports;
import synod.testsupport.Certificates.Ended;
import synod.testsupport.PackagedNodes;

/** Two users of one machine have local clusters with the same ports, and only the first runs. */
class TwoUsersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private static Path directory;
  private static LocalCluster first;
  private static LocalCluster second;

  @BeforeAll
  static void startTheFirst() throws Exception {
    PackagedNodes.use();
    List<Ports> ports = Ports.free(1);
    first = LocalCluster.create(directory.resolve("a"), ports, "", NodeLauncher.BESIDE_OTHERS);
    second = LocalCluster.create(directory.resolve("b"), ports, "", NodeLauncher.BESIDE_OTHERS);
    second.start(TIMEOUT, line -> {});
    second.stop(TIMEOUT);
    first.start(TIMEOUT, line -> {});
    assertThat(run("put key first" + in(first)).exitCode()).isZero();
  }

  @AfterAll
  static void end() {
    first.nodes().forEach(LocalNode::kill);
    second.nodes().forEach(LocalNode::kill);
  }

  @Test
  void theSecondClusterDoesNotStartOnTheStrengthOfTheFirst() {
    assertThatThrownBy(() -> second.start(TIMEOUT, line -> {}))
        .hasMessageContaining("n1 cannot listen on 127.0.0.1:");
    assertThat(second.node("n1").whyNotServingItself()).isPresent();
    assertThat(first.node("n1").whyNotServingItself()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"put key second", "delete key", "console", "chaos on", "status", "member list"})
  void noCommandOfTheSecondUserReachesTheFirstCluster(String command) {
    Ended refused = run(command + in(second));

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("something else listens at " + first.node("n1").url());
    assertThat(run("get key" + in(first)).said()).isEqualTo("first");
  }

  @Test
  void aCopyOfARunningClusterNeitherWritesToTheOriginalNorStopsIt() throws IOException {
    Path copy = directory.resolve("copy");
    for (String file :
        List.of(
            "cluster.conf",
            "application.conf",
            "run/n1.pid",
            "run/n1.host",
            "run/n1.origin",
            "data/n1/identity",
            "data/n1/LOCK")) {
      Files.createDirectories(copy.resolve(file).getParent());
      Files.copy(first.directory().resolve(file), copy.resolve(file));
    }

    assertThat(run("put key copy --cluster " + copy.resolve("cluster.conf")).said())
        .contains("something else listens");
    assertThat(run("cluster stop --dir " + copy).said()).contains("no node is running");
    assertThat(run("get key" + in(first)).said()).isEqualTo("first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n7", "{"})
  void aStopThatAnEditedFileHindersSaysHowToStopTheNodes(String newName) throws IOException {
    LocalFiles files = new LocalFiles(first.directory());
    String intact = Files.readString(files.cluster());
    Files.writeString(files.cluster(), intact.replace("n1", newName));
    try {
      Ended failed = run("cluster stop --dir " + first.directory());

      assertThat(failed.exitCode()).isNotZero();
      assertThat(failed.said()).contains("rm ", files.run().toString(), "/*.pid");
    } finally {
      Files.writeString(files.cluster(), intact);
    }
  }

  @Test
  void theCheckOfAStartChangesNoKey() {
    assertThat(first.node("n1").checkPuts()).isEqualTo("the cluster accepts puts");
    assertThat(run("list synod/" + in(first)).said()).doesNotContain("check");
  }

  @Test
  void anExplicitAddressIsNotChecked() {
    assertThat(run("get key --http " + first.node("n1").url() + in(second)).said())
        .isEqualTo("first");
  }

  /** The node would stop if its pid file were moved, so the test uses a second folder. */
  @Test
  void aNodeWithoutAPidFileIsRecognizedByItsData() throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    Files.createDirectory(new LocalFiles(other).run());
    Files.createDirectory(other.resolve("data"));
    for (String file : List.of("cluster.conf", "application.conf")) {
      Files.copy(first.directory().resolve(file), other.resolve(file));
    }
    String get = "get key --cluster " + other.resolve("cluster.conf");
    assertThat(run(get).said()).contains("something else listens");

    Files.createSymbolicLink(other.resolve("data/n1"), first.directory().resolve("data/n1"));
    assertThat(run(get).said()).isEqualTo("first");
  }

  private static String in(LocalCluster cluster) {
    return " --cluster " + new LocalFiles(cluster.directory()).cluster();
  }

  private static Ended run(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayInputStream in = new ByteArrayInputStream("put key second\n".getBytes(UTF_8));
    int exitCode =
        Main.commandLine(new Streams(in, out, Streams.Format.RAW))
            .setErr(new PrintWriter(out, true, UTF_8))
            .execute(line.split(" "));
    return new Ended(exitCode, out.toString(UTF_8));
  }
}
