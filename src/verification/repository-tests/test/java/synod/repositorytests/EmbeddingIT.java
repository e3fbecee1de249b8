package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testsupport.DownstreamBuild.SHORT_LIVED;
import static synod.testsupport.DownstreamBuild.java;
import static synod.testsupport.DownstreamBuild.run;
import static synod.testsupport.DownstreamBuild.start;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.embedded.SynodReplica;
import synod.model.KeyValue;
import synod.node.config.Ports;
import synod.testsupport.Background;
import synod.testsupport.DownstreamBuild;
import synod.testsupport.RemoteGateway;
import synod.testsupport.Repository;

/**
 * Builds the examples with Maven as external projects, which know only Synod's Maven coordinates
 * and use the artifacts that a release would contain.
 */
@Tag("projects")
@Tag("alone") // The examples start cold nodes, and use the default timeouts.
@Timeout(300)
class EmbeddingIT {
  /**
   * An aggregator POM that lets a single Maven run build and test all examples. The examples do not
   * inherit from this POM.
   */
  private static final String ALL =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>example</groupId>
        <artifactId>all</artifactId>
        <version>1</version>
        <packaging>pom</packaging>
        <modules>
          <module>client</module>
          <module>counter</module>
          <module>embedded</module>
          <module>service</module>
          <module>simulation</module>
          <module>worker</module>
        </modules>
      </project>
      """;

  private static final Path DIRECTORY =
      Repository.path("src/verification/repository-tests/target/embedding");
  private static final String SUREFIRE =
      "org.apache.maven.plugins:maven-surefire-plugin:3.5.4:test";
  private static final long MAX_CLIENT_BYTES = 5_000_000;

  @BeforeAll
  static void build() throws Exception {
    DownstreamBuild build = DownstreamBuild.in(DIRECTORY);
    for (String example :
        List.of("client", "counter", "embedded", "service", "simulation", "worker")) {
      build.copy(Repository.path("examples", example));
    }
    Files.writeString(DIRECTORY.resolve("pom.xml"), ALL);
    build.maven(DIRECTORY, "test-compile", SUREFIRE, "-DargLine=" + SHORT_LIVED);
  }

  @Test
  void aServiceIsTestedWithALeaderThatDies() {
    assertThat(DIRECTORY.resolve("service/target/surefire-reports/example.GreeterTest.txt"))
        .content()
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  void paxosIsSimulatedInTheActorTestKit() {
    for (String test : List.of("AcceptorRestartTest", "DuelTest", "NewLeaderTest")) {
      assertThat(DIRECTORY.resolve("simulation/target/surefire-reports/example." + test + ".txt"))
          .content()
          .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }
  }

  @Test
  void replicasAgreeUnderChaosInTheActorTestKit() {
    Path reports = DIRECTORY.resolve("simulation/target/surefire-reports");
    assertThat(reports.resolve("example.ChaosTest.txt"))
        .content()
        .contains("Tests run: 5, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(reports.resolve("example.ChaosReplayTest.txt"))
        .content()
        .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  @Tag("nightly")
  void replicasAgreeWithManySeeds() throws Exception {
    DownstreamBuild many = DownstreamBuild.in(DIRECTORY.resolveSibling("chaos"));
    Path project = many.copy(Repository.path("examples/simulation"));
    many.maven(project, "test", "-Dtest=ChaosTest", "-Dseeds=200");
    assertThat(project.resolve("target/surefire-reports/example.ChaosTest.txt"))
        .content()
        .contains("Tests run: 200, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  void aSimulationPrintsNothingWithItsPomAlone() {
    assertThat(DIRECTORY.resolve("simulation/src/test/resources")).doesNotExist();
    assertThat(DIRECTORY.resolve("simulation/target/surefire-reports/TEST-example.DuelTest.xml"))
        .content()
        .doesNotContain("<system-out>", "<system-err>");
  }

  @Test
  void aCounterOnPaxosAloneSurvivesTheCrashOfItsLeader() throws Exception {
    String classPath = "target/classes:" + DownstreamBuild.jar(Repository.path("src/core/paxos"));

    assertThat(
            DownstreamBuild.run(
                DIRECTORY.resolve("counter"),
                java(),
                "-cp",
                classPath,
                "example.ReplicatedCounter"))
        .matches("the leader . crashes at 1275\\Ra counts 5050\\Rb counts 5050\\Rc counts 5050\\R");
  }

  @Test
  void theSolutionsOfTheCourseBreakPaxos() {
    assertThat(DIRECTORY.resolve("simulation/target/surefire-reports/example.BrokenRulesTest.txt"))
        .content()
        .contains("Tests run: 8, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  void anAkkaApplicationRunsItsWorkerUnderALease(@TempDir Path data) throws Exception {
    Ports ports = Ports.free(1).get(0);
    try (SynodReplica node =
            SynodReplica.builder("n1")
                .dataDirectory(data)
                .member("n1", "127.0.0.1", ports.peer(), ports.client())
                .serveClients(true)
                .start();
        SynodClient store = node.client()) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      int port = Ports.free(1).get(0).peer();
      String instance = "reports@127.0.0.1:" + port;
      Process worker =
          start(
              DIRECTORY.resolve("worker"),
              java(),
              SHORT_LIVED,
              "-Dport=" + port,
              "-Dakka.cluster.seed-nodes.0=akka://" + instance,
              "-Dakka.coordination.lease.synod.nodes.0=127.0.0.1:" + ports.client(),
              "-cp",
              "target/classes:target/lib/*",
              "example.Reports");
      try {
        // Read on another thread, because the timeout cannot interrupt a read from a pipe.
        Future<Boolean> reports =
            Background.supply(
                () ->
                    worker
                        .inputReader()
                        .lines()
                        .anyMatch(("report by akka://" + instance)::equals));
        assertThat(reports.get()).as("the worker reports").isTrue();
        assertThat(store.range(RangeQuery.prefix("akka/lease/")).block().entries())
            .extracting(KeyValue::text)
            .containsExactly(instance);
        assertThat(store.get("reports/" + instance).block().text())
            .contains("report by akka://" + instance);
      } finally {
        worker.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void aClientProgramHasFewDependenciesAndWorks() throws Exception {
    Path client = DIRECTORY.resolve("client");
    long bytes = 0;
    try (Stream<Path> libraries = Files.list(client.resolve("target/lib"))) {
      for (Path library : libraries.toList()) {
        bytes += Files.size(library);
        assertThat(library.getFileName().toString()).matches("(synod|slf4j)-.*");
      }
    }
    assertThat(bytes).isLessThan(MAX_CLIENT_BYTES);
    try (RemoteGateway store = RemoteGateway.store()) {
      String port = Integer.toString(store.port());
      for (int visit = 1; visit <= 2; visit++) {
        assertThat(
                run(
                    client,
                    java(),
                    "-cp",
                    "target/classes:target/lib/*",
                    "example.Visits",
                    "127.0.0.1",
                    port))
            .contains("visit number " + visit);
      }
    }
  }

  @Test
  void anApplicationIsRedeployedAndLeavesNothingBehind(@TempDir Path data) throws Exception {
    Path libraries = Files.createDirectory(data.resolve("lib"));
    Path ofExample = DIRECTORY.resolve("embedded/target/lib");
    try (var jars = Files.newDirectoryStream(ofExample, "{synod,slf4j}-*")) {
      for (Path jar : jars) {
        Files.createSymbolicLink(libraries.resolve(jar.getFileName()), jar);
      }
    }
    String printed =
        run(
            Repository.ROOT,
            java(),
            SHORT_LIVED,
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "src/verification/repository-tests/test/resources/Redeployments.java",
            data.toString(),
            libraries.toString());
    assertThat(printed.lines().filter(line -> !line.startsWith("SLF4J")))
        .containsSubsequence(
            "threads of the application: []", "threads of the application: []", "collected");
  }

  @Test
  void anApplicationRunsAReplicaBesideItsOwnActorSystem() throws Exception {
    Path project = DIRECTORY.resolve("embedded");
    assertThat(
            run(
                project,
                java(),
                SHORT_LIVED,
                "-cp",
                "target/classes:target/lib/*",
                "example.Orders"))
        .contains("order number 1")
        .contains("at the desk: 1");
  }
}
