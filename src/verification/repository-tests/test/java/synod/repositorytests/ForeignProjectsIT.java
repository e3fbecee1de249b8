package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testsupport.DownstreamBuild.SHORT_LIVED;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.node.config.Ports;
import synod.testsupport.DownstreamBuild;
import synod.testsupport.RemoteGateway;
import synod.testsupport.Repository;

/**
 * Builds and runs the projects in src/verification/repository-tests/test/projects, whose libraries
 * conflict with the node's. Their programs run on the JDK of this test and on the JDK 25 in
 * /usr/lib/jvm, if one is installed.
 */
@Tag("nightly")
@Tag("projects")
@Timeout(900)
class ForeignProjectsIT {
  private static final String STORED = "the order is stored";

  private static DownstreamBuild build;

  @TempDir Path data;

  @BeforeAll
  static void prepare() throws Exception {
    build = DownstreamBuild.in(Repository.path("src/verification/repository-tests/target/foreign"));
  }

  /** Its tests run on the newest JDK only, because the other projects' tests cover this one. */
  @Test
  void aReplicaAndATestClusterRunInSpringBoot() throws Exception {
    Path project = copy("boot", "4.2.1");
    List<String> javas = javas();
    maven(project, "package", "-Djvm=" + javas.get(javas.size() - 1));
    assertPassed(project, "shop.FirstTest");
    assertPassed(project, "shop.SecondTest");

    for (String java : javas) {
      Ports ports = Ports.free(1).get(0);
      assertThat(
              run(
                  project,
                  java,
                  "-jar",
                  "target/boot-1.jar",
                  newData(),
                  "" + ports.peer(),
                  "" + ports.client()))
          .contains(STORED, "# TYPE jvm_", "<title>");
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void aReplicaRunsOnTheModulePathAndInAShadedJarWithRocksDbForOnePlatform() throws Exception {
    Path project = copy("plain", "");
    maven(project, "package");
    assertPassed(project, "plain.ModuleTest");
    try (ZipFile shaded = new ZipFile(project.resolve("target/shaded.jar").toFile())) {
      assertThat(shaded.stream().map(ZipEntry::getName).filter(name -> name.startsWith("librocks")))
          .isNotEmpty()
          .allMatch(name -> name.startsWith("librocksdbjni-linux"));
    }

    for (String java : javas()) {
      assertThat(
              run(
                  project,
                  java,
                  "-p",
                  "target/plain-1.jar:target/dependency",
                  "-m",
                  "plain/plain.Main",
                  newData()))
          .contains(STORED + " by module plain");
      assertThat(run(project, java, "-cp", "target/shaded.jar", "plain.Main", newData()))
          .contains(STORED + " by unnamed module");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.6.21", "2.7.0", "2.8.5"})
  void synodAkkaUsesTheApplicationsAkka(String version) throws Exception {
    Path project = copy("akka", version);
    maven(project, "test", "-Dexpected=" + version);
    assertPassed(project, "leases.AkkaTest");
  }

  /** A timeout can cancel the coroutine only if {@code await} suspends instead of blocking. */
  @Test
  void aKotlinCoroutineSuspendsOnAResult() throws Exception {
    Path project = build.copy(Repository.path("examples/kotlin"));
    maven(project, "test-compile");
    try (RemoteGateway store = RemoteGateway.store();
        RemoteGateway silent = RemoteGateway.silent()) {
      assertThat(greeting(project, store, 60_000)).contains("hello");
      assertThat(greeting(project, silent, 100)).contains("cancelled");
    }
  }

  private static String greeting(Path project, RemoteGateway node, int timeoutMillis)
      throws Exception {
    return run(
        project,
        DownstreamBuild.java(),
        "-cp",
        "target/classes:target/lib/*",
        "example.GreetingKt",
        "127.0.0.1:" + node.port(),
        Integer.toString(timeoutMillis));
  }

  private static Path copy(String name, String version) throws Exception {
    Path project =
        build.copy(Repository.path("src/verification/repository-tests/test/projects", name));
    Path pom = project.resolve("pom.xml");
    Files.writeString(pom, Files.readString(pom).replace("@version@", version));
    return project;
  }

  private static void maven(Path project, String... arguments) throws Exception {
    build.maven(
        project,
        Stream.concat(Stream.of(arguments), Stream.of("-DargLine=" + SHORT_LIVED))
            .toArray(String[]::new));
  }

  private static void assertPassed(Path project, String test) {
    assertThat(project.resolve("target/surefire-reports/" + test + ".txt"))
        .content()
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
  }

  private String newData() throws IOException {
    return Files.createTempDirectory(data, "run").toString();
  }

  private static String run(Path project, String java, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(java, SHORT_LIVED));
    command.addAll(List.of(arguments));
    return DownstreamBuild.run(project, command.toArray(String[]::new));
  }

  private static List<String> javas() throws IOException {
    Set<String> javas =
        new LinkedHashSet<>(List.of(Path.of(DownstreamBuild.java()).toRealPath().toString()));
    Path installed = Path.of("/usr/lib/jvm");
    if (Files.isDirectory(installed)) {
      try (Stream<Path> homes = Files.list(installed)) {
        for (Path home : homes.toList()) {
          Path release = home.resolve("release");
          if (Files.exists(release) && Files.readString(release).contains("JAVA_VERSION=\"25")) {
            javas.add(home.resolve("bin/java").toRealPath().toString());
          }
        }
      }
    }
    return List.copyOf(javas);
  }
}
