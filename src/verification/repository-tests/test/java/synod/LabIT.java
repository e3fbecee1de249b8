package synod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.testsupport.Repository;

/** Uses {@code scripts/lab} as a student does. Each test begins with the shipped solution. */
class LabIT {
  private static final Path SHIPPED =
      Repository.path("src/core/paxos/main/java/synod/paxos/simple");
  private static final List<String> RULE_STAGES =
      List.of("acceptor", "phase1", "phase2", "learner");

  /** Other tests in this JVM may replace {@code java.class.path}. */
  private static final String LIBRARIES =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  @TempDir private static Path directory;
  private static Path lab;

  @BeforeAll
  static void makeWorkingCopy() throws Exception {
    lab = directory.resolve("my lab");
    run(0, Repository.ROOT, "scripts/lab", "new", lab.toString());
    copyClasses(lab.resolve("src"), directory);
  }

  @BeforeEach
  void solve() throws IOException {
    copyClasses(SHIPPED, lab.resolve("src"));
  }

  @Test
  void theSkeletonCompilesAndFailsUntilAClassIsWritten() throws Exception {
    copyClasses(directory, lab.resolve("src"));
    for (String stage : RULE_STAGES) {
      assertThat(check(1, stage)).contains("todo", "is not written yet").doesNotContain("FAIL");
    }

    Files.copy(
        SHIPPED.resolve("Acceptor.java"), lab.resolve("src/Acceptor.java"), REPLACE_EXISTING);
    assertThat(run(1, lab, "scripts/lab", "check")).endsWith("The stage phase1 failed.\n");
  }

  @Test
  void theShippedCodeKeepsTheRulesInAnyWording() throws Exception {
    edit("Phase1", "no quorum has promised", "too early for");
    for (String stage : RULE_STAGES) {
      assertThat(check(0, stage)).contains("  ok  ");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Acceptor, records.add(new DurableRecord.Promised(ballot));, '', a promise is stored",
    "Phase1, isAbove(known, isBelow(known, the highest vote in each slot wins",
    "Phase2, vote.ballot().equals(ballot) &&, '', a vote with another ballot does not count",
    "Learner, '.headMap(vote.ballot(), true)', '', a vote below the announced ballot is not learned"
  })
  void aMistakeIsNamedByItsRule(String type, String right, String wrong, String rule)
      throws Exception {
    edit(type, right, wrong);

    assertThat(run(1, lab, "scripts/lab", "check"))
        .contains("Broken rule: " + rule, "\n-> ", "Expecting")
        .doesNotContain("\tat ");
  }

  @Test
  void theModelCheckerShowsAVoteBelowThePromise() throws Exception {
    edit("Acceptor", "return reject(ballot);\n    }\n    //", "}\n    //");

    assertThat(check(1, "model"))
        .contains("takes Accept", "=> an acceptor never votes below its promise");
  }

  @Test
  void aCompileErrorStopsTheCheckAndTheNodes() throws Exception {
    edit("Learner", "return applied;", "return applied");

    assertThat(check(1, "acceptor")).contains("src/Learner.java:", "does not compile");
    assertThat(run(1, lab, "scripts/demo")).contains("does not compile");
  }

  @Test
  void anEndlessLoopIsLocated() throws Exception {
    edit("Phase1", "return quorums.isPhase1(promisedBy);", "while (true) {}");

    assertThat(check(1, "phase1")).contains("endless loop", "in hasQuorum, src/Phase1.java:");
  }

  @Test
  void neitherEarlierWorkNorTheCheckoutIsOverwritten() throws Exception {
    assertThat(run(1, Repository.ROOT, "scripts/lab", "new", lab.toString()))
        .contains("not an empty directory");
    assertThat(run(1, Repository.ROOT, "scripts/lab", "new", "target/my/lab"))
        .contains("inside the checkout");
  }

  @Test
  @Tag("nightly")
  void allStagesPassAndFiveNodesRunTheStudentsCode() throws Exception {
    Path processes = Files.createDirectory(directory.resolve("processes"));
    edit(
        "Acceptor",
        "this.votes = votes;",
        "this.votes = votes; new java.io.File(\"%s/\" + ProcessHandle.current().pid()).mkdir();"
            .formatted(processes));

    assertThat(run(0, lab, "scripts/lab", "check")).contains("All stages pass");
    assertThat(processes.toFile().list()).as("the check and five nodes").hasSize(6);
  }

  private static void copyClasses(Path from, Path to) throws IOException {
    for (String file : List.of("Acceptor.java", "Phase1.java", "Phase2.java", "Learner.java")) {
      Files.copy(from.resolve(file), to.resolve(file), REPLACE_EXISTING);
    }
  }

  private static void edit(String type, String before, String after) throws IOException {
    Path file = lab.resolve("src/" + type + ".java");
    String text = Files.readString(file);
    assertThat(text).containsOnlyOnce(before);
    Files.writeString(file, text.replace(before, after));
  }

  private static String check(int exitCode, String stage) throws Exception {
    return run(exitCode, lab, "scripts/lab", "check", stage);
  }

  private static String run(int exitCode, Path root, String... command) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("SYNOD_BUILD", "never");
    builder.environment().put("SYNOD_TEST_LIBRARIES", LIBRARIES);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
