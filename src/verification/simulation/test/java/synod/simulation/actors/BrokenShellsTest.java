package synod.simulation.actors;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Checks that the simulation of real actors finds bugs. Each bug is deliberately injected into an
 * actor and must be detected within a given number of schedules.
 */
@Tag("slow")
class BrokenShellsTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private static final Level LEVEL = LOG.getLevel();

  @TempDir Path directory;

  @BeforeAll
  static void hush() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void speak() {
    LOG.setLevel(LEVEL);
  }

  static Stream<Arguments> frequentBugs() {
    return bugs().filter(BrokenShellsTest::isFrequent);
  }

  static Stream<Arguments> rareBugs() {
    return bugs().filter(bug -> !isFrequent(bug));
  }

  private static boolean isFrequent(Arguments bug) {
    int budget = (int) bug.get()[2];
    return budget <= 20;
  }

  private static Stream<Arguments> bugs() {
    return Stream.of(
        bug(
            "a reply released before the write completes",
            "messages depend only on durable state",
            20,
            "RolePersister",
            "    writing.add(persist);",
            "    writing.add(persist); completion.run();"),
        bug(
            "completions of an earlier instance taken for this one's",
            // The role also recovers before the write completes, so either rule may be broken
            // first.
            "messages depend only on durable state|the disk never goes back",
            50,
            "RoleInstance",
            "this.generation = restartState.nextGeneration();",
            "this.generation = 1;",
            "if ((role == Role.ACCEPTOR || role == Role.PROPOSER) && failure == null) {",
            "if (false) {"),
        bug(
            "a record that is reported as durable, but never written",
            "each slot has one epoch",
            20,
            "MembershipActor",
            "node.storage().save(stored)",
            "{}"),
        bug(
            "an acceptor that votes whatever its view says",
            // Any rule counts, because the first one to break depends on the disk that votes.
            ".",
            300,
            "AcceptorActor",
            "view.state().mayVote(),",
            "true,",
            "view.state().mayVote())",
            "true)"),
        bug(
            "a slot that is reported as durable, but is only known to be chosen",
            "intact disks keep their IDs",
            200,
            "MembershipActor",
            "LocalState.durableSlotOf(log)",
            "progress.chosen()"),
        bug(
            "a flush that is asked for only once",
            "pending operations complete",
            20,
            "RoleDriver",
            "isFlushScheduled = false;",
            ""),
        bug(
            "a role that stays away after its downtime",
            "pending operations complete",
            50,
            "RoleInstance",
            "over -> recover()",
            "over -> Behaviors.same()"),
        bug(
            "a restarted proposer that has forgotten its round",
            "the disk never goes back",
            200,
            "ProposerActor",
            "env.node().storage().round()",
            "0L"),
        bug(
            "an earlier instance's read taken for this one's",
            // Two instances then work on one state or write to one log, which can also corrupt it.
            "roles do not fail|replicas agree|the disk never goes back",
            200,
            "RoleInstance",
            "restartState\n        .lastBlocking()\n",
            "CompletableFuture.completedStage((Object) null)\n"));
  }

  private static Arguments bug(
      String what, String rule, int budget, String className, String... words) {
    return Arguments.of(what, rule, budget, className, words);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rareBugs")
  @Tag("nightly")
  void aRareBugIsCaughtWithinItsBudget(
      String what, String rule, int budget, String className, String[] words) {
    aBugIsCaughtWithinItsBudget(what, rule, budget, className, words);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("frequentBugs")
  void aBugIsCaughtWithinItsBudget(
      String what, String rule, int budget, String className, String[] words) {
    SabotagedNode node = new SabotagedNode(className, directory, words);
    Optional<String> broken = Optional.empty();
    int seed = 0;
    while (broken.isEmpty() && seed < budget) {
      broken = node.brokenBy(++seed);
    }
    assertThat(broken)
        .as(what)
        .hasValueSatisfying(first -> assertThat(first).containsPattern("^(" + rule + ")"));
  }
}
