package synod.repositorytests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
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

  /** A change of the shipped class: texts, each followed by its replacement. */
  private static Arguments variant(String what, String type, String... edits) {
    return Arguments.of(what, type, edits);
  }

  /** Each mistake is listed under the rule that must name it. */
  static Stream<Arguments> mistakes() {
    String isHigher = "vote.ballot().isAbove(known.ballot())";
    return Stream.of(
        variant(
            "a promise is stored",
            "Acceptor",
            "records.add(new DurableRecord.Promised(ballot));",
            ""),
        variant(
            "a higher ballot is promised",
            "Acceptor",
            "ballot.isAbove(promised)",
            "ballot.round() > promised.round()"),
        variant(
            "the report is sent as it is",
            "Acceptor",
            "votes.from(request.from())",
            "request.from(), votes.from(request.from()).entries(), 0, 1"),
        variant(
            "a vote for a no op is stored",
            "Acceptor",
            "!isDuplicate(vote)",
            "vote.value().length > 0 && !isDuplicate(vote)"),
        variant("the highest vote in each slot wins", "Phase1", "isAbove(known", "isBelow(known"),
        variant(
            "one higher vote wins against two lower votes",
            "Phase1",
            "if (known == null || " + isHigher + ")",
            "seen.add(vote); int lead = Collections.frequency(seen, vote) - Collections.frequency(seen, known);"
                + " if (lead > 0 || lead == 0 && "
                + isHigher
                + ")",
            "  private final long from;",
            "private final long from; private final java.util.List<Entry> seen = new java.util.ArrayList<>();"),
        variant(
            "a higher vote for the same value counts",
            "Phase1",
            isHigher,
            isHigher + " && !java.util.Arrays.equals(vote.value(), known.value())"),
        variant(
            "a higher vote for a no op wins",
            "Phase1",
            isHigher,
            isHigher + " && vote.value().length > 0"),
        variant(
            "a quorum has the size that is configured for phase 1",
            "Phase1",
            "quorums.isPhase1(promisedBy)",
            "promisedBy.size() > quorums.acceptors().size() / 2"),
        variant(
            "a quorum has the size that is configured for phase 2",
            "Phase2",
            "isPhase2(",
            "isPhase1("),
        variant(
            "a vote with another ballot does not count",
            "Phase2",
            "vote.ballot().equals(ballot) &&",
            ""),
        variant(
            "a stale vote does not count later either",
            "Phase2",
            "if (vote.ballot().equals(ballot) &&",
            "proposal.acceptedBy.add(acceptor);"
                + " if (!vote.ballot().equals(ballot) || vote.slot() != slot) return false; if ("),
        variant(
            "the announcement begins at the leaders first slot",
            "Phase2",
            "Chosen(ballot, from,",
            "Chosen(ballot, 1,"),
        variant(
            "a vote below the announced ballot is not learned",
            "Learner",
            ".headMap(vote.ballot(), true)",
            ""),
        variant(
            "a no op is returned like any value",
            "Learner",
            "return Optional.of(value.entry());",
            "return value.entry().value().length == 0 ? next() : Optional.of(value.entry());"));
  }

  static Stream<Arguments> oneMistakePerClass() {
    Set<Object> classes = new HashSet<>();
    return mistakes().filter(mistake -> classes.add(mistake.get()[1]));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  @Tag("nightly")
  void everyMistakeIsNamedByItsRule(String rule, String type, String[] edits) throws Exception {
    aMistakeIsNamedByItsRule(rule, type, edits);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("oneMistakePerClass")
  void aMistakeIsNamedByItsRule(String rule, String type, String[] edits) throws Exception {
    edit(type, edits);

    assertThat(check(1, type.toLowerCase(Locale.ROOT)))
        .contains("FAIL  " + rule, "Broken rule: ", "\n-> ")
        .doesNotContain("\tat ");
  }

  /** Mistakes that pass every example, each listed under the rule that random calls must name. */
  static Stream<Arguments> hiddenMistakes() {
    return Stream.of(
        variant(
            "The promise is the highest ballot",
            "Acceptor",
            "ballot.isAbove(promised)",
            "!ballot.toString().equals(promised.toString())"),
        variant(
            "The result has the highest counted vote of each slot",
            "Phase1",
            "vote.ballot().isAbove(known.ballot())",
            "highest.values().stream().noneMatch(v -> v.ballot().isAbove(vote.ballot()))"),
        variant(
            "The announcement begins at from, and ends before",
            "Phase2",
            "while (chosenAfterGap.remove(chosenUpTo + 1))",
            "for (int i = 0; i < 100 && chosenAfterGap.remove(chosenUpTo + 1); i++)"),
        variant(
            "The next slot is returned exactly if",
            "Learner",
            "for (Message.Chosen slots : announcements.headMap(vote.ballot(), true).values())",
            "if (announcements.floorKey(vote.ballot()) == null) return false;"
                + " for (Message.Chosen slots : announcements.values())"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("hiddenMistakes")
  @Tag("nightly")
  void randomCallsShowAMistakeInAFewLines(String rule, String type, String[] edits)
      throws Exception {
    edit(type, edits);

    String output = check(1, type.toLowerCase(Locale.ROOT));

    assertThat(output).contains("FAIL  random calls", "This breaks the rule: " + rule);
    assertThat(output.substring(output.indexOf("These calls")).lines()).hasSizeLessThan(20);
  }

  @Test
  @Tag("nightly")
  void correctCodeOfAnotherShapePasses() throws Exception {
    edit(
        "Acceptor",
        "ballot.isAbove(promised)",
        "!ballot.equals(promised)",
        "return new Response(records, new Message.Promise(ballot, votes.from(request.from())));",
        // The paper's acceptor reports only the votes below the requested ballot.
        "var all = votes.from(request.from());"
            + " var lower = all.entries().stream().filter(v -> v.ballot().isBelow(ballot)).toList();"
            + " return new Response(records,"
            + " new Message.Promise(ballot, all.from(), lower, all.next(), all.trimmedBelow()));",
        "return new Response(records, new Message.Accepted(",
        "return new Response(List.copyOf(records), new Message.Accepted(");
    edit(
        "Phase1",
        "Entry known = highest.get(vote.slot());",
        "highest.merge(vote.slot(), vote, (a, b) -> a.ballot().compareTo(b.ballot()) > 0 ? a : b);",
        "known == null || vote.ballot().isAbove(known.ballot())",
        "false",
        "Collections.unmodifiableNavigableMap(highest)",
        "new TreeMap<>(highest)");
    edit(
        "Phase2",
        "if (vote.ballot().equals(ballot) &&",
        "if (quorums.isPhase2(proposal.acceptedBy)) return true; if (vote.ballot().equals(ballot) &&",
        "isChosen && slot > chosenUpTo",
        "isChosen");
    edit(
        "Learner",
        "vote.ballot().isAbove(known.entry().ballot())",
        "!vote.ballot().isBelow(known.entry().ballot())",
        "announcements.headMap(vote.ballot(), true).values()",
        "announcements.values().stream().filter(a -> !a.ballot().isAbove(vote.ballot())).toList()");

    for (String stage : List.of("acceptor", "phase1", "phase2", "learner", "network", "model")) {
      check(0, stage);
    }
  }

  @Test
  @Tag("nightly")
  void theNetworkNamesTheSlotAndTheBallotsOfADisagreement() throws Exception {
    edit("Phase2", "vote == null ? Entry.NO_OP : vote.value()", "Entry.NO_OP");

    assertThat(check(1, "network"))
        .containsPattern("disagree about slot \\d+:\\R  \\w has applied .* at ballot \\d+\\.\\w")
        .contains("Broken rule: a reported value is proposed again");
  }

  @Test
  void theModelCheckerShowsAVoteBelowThePromise() throws Exception {
    edit("Acceptor", "return reject(ballot);\n    }\n    //", "}\n    //");

    assertThat(check(1, "model"))
        .contains(
            "takes Accept", "=> This breaks the rule: an acceptor never votes below its promise");
  }

  @Test
  void aCompileErrorStopsTheCheckAndTheNodes() throws Exception {
    edit("Learner", "return applied;", "return applied");

    assertThat(check(1, "acceptor")).contains("src/Learner.java:", "does not compile");
    assertThat(run(1, lab, "scripts/demo")).contains("does not compile");
  }

  @Test
  @Tag("nightly")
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
  @Tag("alone")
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

  /** Takes texts that the class contains once, each followed by its replacement. */
  private static void edit(String type, String... edits) throws IOException {
    Path file = lab.resolve("src/" + type + ".java");
    String text = Files.readString(file);
    for (int i = 0; i < edits.length; i += 2) {
      assertThat(text).containsOnlyOnce(edits[i]);
      text = text.replace(edits[i], edits[i + 1]);
    }
    Files.writeString(file, text);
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
