package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.spring.ExampleInstances.Term;
import synod.testsupport.DownstreamBuild;
import synod.testsupport.Repository;

/** Builds applications that know only the starter's coordinates, and runs their fat jars. */
@Timeout(600)
@Tag("projects")
class SpringExampleIT {
  private static final Path EXAMPLE = Repository.path("examples/spring");
  private static final Path BUILDS = Repository.path("src/libraries/spring/target/foreign");
  private static final Path CODE = EXAMPLE.resolve("src/main/java/example/Billing.java");
  private static final Path PROPERTIES =
      EXAMPLE.resolve("src/main/resources/application.properties");

  @Test
  void theGuideShowsTheWholeExample() throws Exception {
    String code = Files.readString(CODE);
    String properties = Files.readString(PROPERTIES);

    assertThat(Repository.path("docs/develop/spring.md")).content().contains(code, properties);
  }

  @Test
  @Tag("alone")
  @Tag("nightly")
  void theJobRunsOnExactlyOneInstanceThroughFaults() throws Exception {
    runThroughFaults(buildExample());
  }

  @Test
  void theExampleIsSmallAndExplainsWhyItCannotStart() throws Exception {
    Path project = buildExample();
    assertSmallAndPortable(project);
    assertThat(
            failedStart(project, "-Dspring.config.name=missing", "-Dsynod.election.name=billing"))
        .contains("No Synod cluster is configured", "synod.replica.members.n1=");
    assertThat(
            failedStart(
                project,
                "-Dspring.config.name=missing",
                "-Dsynod.election.name=billing",
                "-Dspring.application.json={\"synod.client.endpoint\":\"a:1\"}"))
        .contains("Synod has no property synod.client.endpoint ");
    assertThat(
            failedStart(
                project,
                "-Dspring.config.name=missing",
                "-Dsynod.election.name=billing",
                "-Dsynod.development-node=true",
                "-Dos.arch=s390x"))
        .contains("org.rocksdb:rocksdbjni");
  }

  private static void assertSmallAndPortable(Path project) throws Exception {
    try (ZipFile jar = new ZipFile(project.resolve("target/billing-1.jar").toFile())) {
      List<? extends ZipEntry> added =
          jar.stream()
              .filter(entry -> entry.getName().matches(".*/(synod-|rocksdb).*jar"))
              .toList();
      assertThat(added.stream().mapToLong(ZipEntry::getSize).sum()).isLessThan(57_000_000);
      ZipEntry embedded =
          added.stream()
              .filter(entry -> entry.getName().contains("embedded"))
              .findAny()
              .orElseThrow();
      Path copy = project.resolve("embedded.jar");
      Files.copy(jar.getInputStream(embedded), copy);
      try (ZipFile nested = new ZipFile(copy.toFile())) {
        assertThat(
                List.of(
                    "linux64.so",
                    "linux-aarch64.so",
                    "osx-arm64.jnilib",
                    "osx-x86_64.jnilib",
                    "win64.dll"))
            .allMatch(
                name -> nested.getEntry("META-INF/synod/rocksdb/librocksdbjni-" + name) != null);
        assertThat(nested.stream().map(ZipEntry::getName))
            .as("the libraries of Akka Cluster are left out")
            .noneMatch(name -> name.contains("/akka-pki") || name.contains("/asn-one"))
            .noneMatch(
                name -> name.matches(".*/(akka-(cluster|remote|stream|serial)|.*-scala_).*jar"));
      }
    }
  }

  /** Returns the output of a start that must fail with an analysis instead of a stack trace. */
  private static String failedStart(Path project, String... options) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(DownstreamBuild.java(), DownstreamBuild.SHORT_LIVED));
    command.addAll(List.of(options));
    command.addAll(
        List.of("-jar", "target/billing-1.jar", "--spring.main.web-application-type=none"));
    Path log = project.resolve("failed.log");
    Process process =
        new ProcessBuilder(command)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(2));
      assertThat(log).content().contains("APPLICATION FAILED TO START").doesNotContain("\tat ");
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void theStatefulSetLetsThePodsFindEachOtherBeforeTheyAreReady() throws Exception {
    JsonNode service = ExamplePods.manifest("Service");
    JsonNode set = ExamplePods.manifest("StatefulSet").get("spec");

    assertThat(set.get("serviceName")).isEqualTo(service.at("/metadata/name"));
    assertThat(set.at("/template/metadata/labels")).isEqualTo(service.at("/spec/selector"));
    assertThat(set.get("podManagementPolicy").asText()).isEqualTo("Parallel");
    assertThat(service.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
    assertThat(set.at("/template/spec/containers/0/args"))
        .filteredOn(argument -> argument.asText().contains("replica.members"))
        .hasSize(set.get("replicas").asInt());
  }

  @Test
  @Tag("nightly")
  @Timeout(1200)
  void podsWithoutDisksSurviveRollingUpdatesAndGrowWhileALockIsHeld() throws Exception {
    try (ExamplePods pods = new ExamplePods(buildExample());
        SynodClient client = SynodClient.connect(pods.clientSettings())) {
      for (int pod = 0; pod < 3; pod++) {
        pods.start(pod, 3);
      }
      pods.awaitReady(0, 1, 2);
      try (Ownership lock = client.lock("migration").acquire()) {
        pods.roll(3, 3);
        pods.start(3, 5);
        pods.start(4, 5);
        pods.awaitReady(3, 4);
        pods.roll(3, 5);
        // The remaining pods are a quorum only if both new members vote.
        pods.stop(0);
        pods.stop(1);

        assertThat(lock.isHeld()).as("the lock is still held").isTrue();
        assertThat(client.lock("migration").tryLock()).isFalse();
        assertThat(client.get(lock.key()).block().entry().orElseThrow().createRevision())
            .isEqualTo(lock.token());
        assertThat(ExampleInstances.runs(pods.log())).isNotEmpty().isSorted();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"6.10.0", "7.12.0"})
  @Tag("nightly")
  void everyIntegrationWorksInAWebApplication(String shedLock) throws Exception {
    DownstreamBuild build = DownstreamBuild.in(BUILDS);
    Path project = build.copy(Repository.path("src/libraries/spring/test/integrations"));
    build.maven(project, "-Dshedlock.version=" + shedLock, "package");

    assertThat(
            DownstreamBuild.run(
                project, DownstreamBuild.java(), "-jar", "target/integrations-1.jar"))
        .contains("granted reports", "locked order", "scheduled under a lock", "revoked reports")
        .containsPattern("health .*\"status\":\"UP\"")
        .containsPattern("metric .*\"value\":1.0")
        .doesNotContain("ERROR");
  }

  @Test
  @Tag("nightly")
  void aKotlinApplicationWithCoroutinesRunsAfterAnAheadOfTimeBuild() throws Exception {
    DownstreamBuild build = DownstreamBuild.in(BUILDS);
    Path project = build.copy(Repository.path("src/libraries/spring/test/kotlin"));
    build.maven(project, "-Dmaven.test.skip=true", "package");

    assertThat(
            DownstreamBuild.run(
                project,
                DownstreamBuild.java(),
                DownstreamBuild.SHORT_LIVED,
                "-Dspring.aot.enabled=true",
                "-jar",
                "target/coroutines-1.jar"))
        .contains(
            "Starting AOT-processed",
            "the job ran with token",
            "the impatient waiter got null",
            "the next holder has a higher token: true")
        .doesNotContain("ERROR");
  }

  private static Path buildExample() throws Exception {
    DownstreamBuild build = DownstreamBuild.in(BUILDS);
    Path project = build.copy(EXAMPLE);
    build.maven(project, "-Dmaven.test.skip=true", "package");
    return project;
  }

  private static void runThroughFaults(Path project) throws Exception {
    try (ExampleInstances instances = new ExampleInstances(project)) {
      for (String name : ExampleInstances.NAMES) {
        instances.start(name);
      }
      for (String name : ExampleInstances.NAMES) {
        instances.awaitJoined(name);
      }
      killTheLeader(instances);
      int resumedAt = pauseTheLeader(instances);
      restartOneByOne(instances);
      assertOneLeaderAtATime(instances.text(), resumedAt);
    }
  }

  private static void killTheLeader(ExampleInstances instances) throws Exception {
    Term killed = instances.awaitRunAfter(0);
    instances.process(killed.leader()).destroyForcibly().waitFor();
    instances.start(killed.leader());
    instances.awaitRunAfter(killed.token());
    instances.awaitJoined(killed.leader());
  }

  /** Returns the number of runs before the leader was resumed. */
  private static int pauseTheLeader(ExampleInstances instances) throws Exception {
    Term paused = instances.awaitRunAfter(0);
    instances.signal(paused.leader(), "STOP");
    instances.awaitRunAfter(paused.token());
    int runs = ExampleInstances.runs(instances.text()).size();
    instances.signal(paused.leader(), "CONT");
    // The job is now overdue on the resumed instance, which must find that leadership has ended.
    instances.awaitRuns(4);
    return runs;
  }

  private static void restartOneByOne(ExampleInstances instances) throws Exception {
    List<String> remaining = new ArrayList<>(ExampleInstances.NAMES);
    while (!remaining.isEmpty()) {
      Term before = instances.awaitRunAfter(0);
      String name = remaining.contains(before.leader()) ? before.leader() : remaining.get(0);
      remaining.remove(name);
      Instant signalled = Instant.now();
      instances.process(name).destroy();
      if (name.equals(before.leader())) {
        Term after = instances.awaitRunAfter(before.token());
        Duration handover = Duration.between(signalled, after.start());
        System.out.println(
            "Handover from %s to %s: %d ms after SIGTERM (the goal is under 500 ms)"
                .formatted(name, after.leader(), handover.toMillis()));
        assertThat(handover)
            .as("a handover is faster than the expiry of a lease")
            .isLessThan(ExampleInstances.TTL.multipliedBy(2).dividedBy(3));
      }
      instances.process(name).waitFor();
      instances.start(name);
      instances.awaitJoined(name);
    }
    instances.awaitRuns(1);
  }

  /** Tokens never decrease, except in one run that the pause interrupted after its check. */
  private static void assertOneLeaderAtATime(String log, int resumedAt) {
    List<Long> runs = new ArrayList<>(ExampleInstances.runs(log));
    long successor = runs.get(resumedAt - 1);
    runs.subList(resumedAt, runs.size()).stream()
        .filter(token -> token < successor)
        .findFirst()
        .ifPresent(stale -> runs.remove(runs.lastIndexOf(stale)));

    assertThat(runs).as(log).isSorted();
    assertThat(ExampleInstances.terms(log).stream().map(Term::token))
        .as(log)
        .doesNotHaveDuplicates()
        .containsAll(runs);
  }
}
