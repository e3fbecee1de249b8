package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.spring.ExampleInstances.Term;
import synod.testkit.ForeignBuild;

/** Builds applications that know only the starter's coordinates, and runs their fat jars. */
@Timeout(600)
class SpringExampleTest {
  private static final Path EXAMPLE = Path.of("examples/spring");
  private static final Path BUILDS = Path.of("src/spring/target/foreign");
  private static final Path CODE = EXAMPLE.resolve("src/main/java/example/Billing.java");
  private static final Path PROPERTIES =
      EXAMPLE.resolve("src/main/resources/application.properties");
  private static final String BOOT_3 = "3.5.16";
  private static final String BOOT_4 = "4.2.0";

  @Test
  void theGuideShowsTheWholeExampleInUnderThirtyLines() throws Exception {
    String code = Files.readString(CODE);
    String properties = Files.readString(PROPERTIES);

    assertThat((code + properties).lines()).hasSizeLessThan(30);
    assertThat(Path.of("docs/spring.md")).content().contains(code, properties);
  }

  @Test
  @Tag("long")
  void theJobRunsOnExactlyOneInstanceThroughFaults() throws Exception {
    runThroughFaults(buildExample(BOOT_4));
  }

  @Test
  @Tag("nightly")
  void theExampleAlsoWorksOnBoot3() throws Exception {
    runThroughFaults(buildExample(BOOT_3));
  }

  @ParameterizedTest
  @CsvSource({BOOT_3 + ", 6.10.0", BOOT_4 + ", 7.10.1"})
  @Tag("nightly")
  void everyIntegrationWorksInAWebApplication(String boot, String shedLock) throws Exception {
    ForeignBuild build = ForeignBuild.in(BUILDS);
    Path project = copy(build, Path.of("src/spring/test/integrations"), boot);
    if (boot.equals(BOOT_4)) {
      // Spring Integration 7 added a type parameter to the interface.
      replace(
          project.resolve("src/main/java/example/Integrations.java"),
          "LockRegistry locks",
          "LockRegistry<java.util.concurrent.locks.Lock> locks");
    }
    build.maven(project, "-Dshedlock.version=" + shedLock, "package");

    assertThat(ForeignBuild.run(project, ForeignBuild.java(), "-jar", "target/integrations-1.jar"))
        .contains("granted reports", "locked order", "scheduled under a lock", "revoked reports")
        .containsPattern("health .*\"status\":\"UP\"")
        .containsPattern("metric .*\"value\":1.0")
        .doesNotContain("ERROR");
  }

  private static Path buildExample(String boot) throws Exception {
    ForeignBuild build = ForeignBuild.in(BUILDS);
    Path project = copy(build, EXAMPLE, boot);
    build.maven(project, "-Dmaven.test.skip=true", "package");
    return project;
  }

  private static Path copy(ForeignBuild build, Path source, String boot) throws Exception {
    Path project = build.copy(source);
    replace(project.resolve("pom.xml"), BOOT_4, boot);
    return project;
  }

  private static void replace(Path file, String original, String replacement) throws Exception {
    String text = Files.readString(file);
    assertThat(text).contains(original);
    Files.writeString(file, text.replace(original, replacement));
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
    // The scheduler now makes up for the missed runs, which must find that leadership has ended.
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
