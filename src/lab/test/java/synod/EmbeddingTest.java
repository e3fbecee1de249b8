package synod;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.RangeQuery;
import synod.client.RemoteGateway;
import synod.client.SynodClient;
import synod.http.HttpEndpoint;
import synod.model.KeyValue;
import synod.node.Synod;
import synod.node.config.Ports;

/**
 * Builds the examples with Maven as external projects, which know only Synod's Maven coordinates
 * and use the artifacts that a release would contain.
 */
@Tag("slow")
@Timeout(300)
class EmbeddingTest {
  private static final Pattern GROUP = Pattern.compile("<groupId>(.+?)</groupId>");

  /** The source of a program that prints the configuration of an application's own actor system. */
  private static final String HOST =
      """
      import com.typesafe.config.*;

      public class Host {
        public static void main(String[] arguments) {
          System.out.println(
              ConfigFactory.load()
                  .withoutPath("synod")
                  .withoutPath("java")
                  .withoutPath("sun")
                  .withoutPath("jdk")
                  .root()
                  .render(ConfigRenderOptions.concise().setFormatted(true)));
        }
      }
      """;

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
          <module>embedded</module>
          <module>service</module>
          <module>worker</module>
        </modules>
      </project>
      """;

  /** Disables the optimizing compiler, which does not pay off in short-lived programs. */
  private static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1";

  private static final Path DIRECTORY = Path.of("src/lab/target/embedding").toAbsolutePath();
  private static final String SUREFIRE =
      "org.apache.maven.plugins:maven-surefire-plugin:3.5.4:test";
  private static final long MAX_CLIENT_BYTES = 5_000_000;

  private static Path repository;
  private static Path project;

  @BeforeAll
  static void build() throws Exception {
    repository = DIRECTORY.resolve("repository");
    run(Path.of(""), "rm", "-rf", DIRECTORY.toString());
    Files.createDirectories(DIRECTORY);
    // Symlink the libraries to minimize downloads and leave the real local repository unchanged.
    run(Path.of(""), "cp", "-rs", localRepository() + "/.", repository.toString());
    // Replace any Synod artifacts in the local repository with the artifacts under test.
    Path group = repository.resolve(group());
    run(Path.of(""), "rm", "-rf", group.toString());
    install(group, "synod", Path.of(""));
    for (String module :
        List.of(
            "bom",
            "paxos",
            "model",
            "store",
            "client",
            "node",
            "akka",
            "etcd-messages",
            "server",
            "junit")) {
      install(group, "synod-" + module, Path.of("src", module));
    }
    project = copy("embedded");
    Path config = project.resolve("src/main/resources/application.conf");
    Files.writeString(config, oneNodeAt(Ports.free(1).get(0)));
    for (String example : List.of("client", "service", "worker")) {
      copy(example);
    }
    Files.writeString(DIRECTORY.resolve("pom.xml"), ALL);
    // Maven must run online: an external project needs the POMs of dependency versions that Synod's
    // own build overrides.
    run(
        DIRECTORY,
        System.getProperty("maven.command", "mvn"),
        "-B",
        "-q",
        "test-compile",
        SUREFIRE,
        "-DargLine=" + SHORT_LIVED,
        "-Dmaven.repo.local=" + repository);
  }

  /** Returns the configuration of examples/embedded, changed to use the given ports. */
  private static String oneNodeAt(Ports ports) throws IOException {
    return Files.readString(Path.of("examples/embedded/src/main/resources/application.conf"))
        .replace("25521", Integer.toString(ports.akka()))
        .replace("8081", Integer.toString(ports.http()));
  }

  /** Copies an example without its build output. */
  private static Path copy(String example) throws Exception {
    Path copy = Files.createDirectories(DIRECTORY.resolve(example));
    run(Path.of("examples", example), "cp", "-r", "pom.xml", "src", copy.toString());
    return copy;
  }

  @Test
  void aServiceIsTestedWithALeaderThatDies() {
    assertThat(DIRECTORY.resolve("service/target/surefire-reports/example.GreeterTest.txt"))
        .content()
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  void anAkkaApplicationRunsItsWorkerUnderALease(@TempDir Path data) throws Exception {
    Ports ports = Ports.free(1).get(0);
    Config config =
        ConfigFactory.parseMap(Map.of("synod.data-directory", data.toString()))
            .withFallback(ConfigFactory.parseString(oneNodeAt(ports)));
    try (Synod node = Synod.start("n1", config, new HttpEndpoint());
        SynodClient store = node.client()) {
      assertThat(node.awaitReady()).isTrue();
      int port = Ports.free(1).get(0).akka();
      String instance = "reports@127.0.0.1:" + port;
      Process worker =
          start(
              DIRECTORY.resolve("worker"),
              java(),
              SHORT_LIVED,
              "-Dport=" + port,
              "-Dakka.cluster.seed-nodes.0=akka://" + instance,
              "-Dakka.coordination.lease.synod.nodes.0=127.0.0.1:" + ports.http(),
              "-cp",
              "target/classes:target/lib/*",
              "example.Reports");
      try {
        // Read on another thread, because the timeout can't interrupt a read from a pipe.
        Future<Boolean> reports =
            CompletableFuture.supplyAsync(
                () ->
                    worker
                        .inputReader()
                        .lines()
                        .anyMatch(("report by akka://" + instance)::equals));
        assertThat(reports.get()).as("the worker reports").isTrue();
        assertThat(store.range(RangeQuery.prefix("akka/lease/")).await().entries())
            .extracting(KeyValue::text)
            .containsExactly(instance);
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
  void anApplicationRunsAReplicaBesideItsOwnActorSystem() throws Exception {
    assertThat(run(project, java(), "-cp", "target/classes:target/lib/*", "example.Orders"))
        .contains("order number 1")
        .contains("at the desk: 1");
  }

  @Test
  void anApplicationIsConfiguredAsWithoutSynod() throws Exception {
    Path host = Files.writeString(project.resolve("Host.java"), HOST);
    String with = run(project, java(), "-cp", "target/classes:target/lib/*", host.toString());
    String others = "target/classes:" + othersLibraries();
    String without = run(project, java(), "-cp", others, host.toString());

    assertThat(with).contains("SplitBrainResolverProvider").isEqualTo(without);
  }

  private static String othersLibraries() throws IOException {
    try (Stream<Path> libraries = Files.list(project.resolve("target/lib"))) {
      return libraries
          .filter(library -> !library.getFileName().toString().startsWith("synod-"))
          .map(Path::toString)
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  /**
   * Returns the repository directory for the group id that the parent POM and its modules share.
   */
  private static String group() throws IOException {
    Matcher group = GROUP.matcher(Files.readString(Path.of("pom.xml")));
    assertThat(group.find()).isTrue();
    return group.group(1).replace('.', '/');
  }

  private static void install(Path group, String artifact, Path source) throws Exception {
    Path directory = group.resolve(artifact);
    Path file = directory.resolve("0.1.0").resolve(artifact + "-0.1.0.");
    Files.createDirectories(file.getParent());
    if (artifact.equals("synod-client")) {
      Path shaded = source.resolve("target/synod-client-0.1.0.jar");
      assertThat(shaded).as("the jar with Netty in it, of mvn package -DskipTests").exists();
      Files.copy(shaded, Path.of(file + "jar"));
      Files.copy(source.resolve("dependency-reduced-pom.xml"), Path.of(file + "pom"));
      return;
    }
    Files.copy(source.resolve("pom.xml"), Path.of(file + "pom"));
    Path classes = source.resolve("target/classes");
    if (Files.exists(classes)) {
      ToolProvider.findFirst("jar")
          .orElseThrow()
          .run(
              System.out,
              System.err,
              "--create",
              "--file",
              file + "jar",
              "-C",
              classes.toString(),
              ".");
    }
  }

  private static Path localRepository() {
    String configured = System.getProperty("localRepository");
    return configured == null
        ? Path.of(System.getProperty("user.home"), ".m2/repository")
        : Path.of(configured);
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private static Process start(Path directory, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putIfAbsent("MAVEN_OPTS", SHORT_LIVED);
    return builder.directory(directory.toAbsolutePath().toFile()).redirectErrorStream(true).start();
  }

  private static String run(Path directory, String... command) throws Exception {
    Process process = start(directory, command);
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(printed).isZero();
    return printed;
  }
}
