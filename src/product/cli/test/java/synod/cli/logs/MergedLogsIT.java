package synod.cli.logs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import synod.logging.StoryEvent;

class MergedLogsIT {
  @TempDir Path directory;
  private final List<Path> files = new ArrayList<>();
  private final BlockingQueue<String> shown = new LinkedBlockingQueue<>();
  private final List<String> remarks = new ArrayList<>();

  @Test
  void linesAreMergedAcrossTimeZonesAndEachFileKeepsItsOrder() throws IOException {
    log(
        "2027-01-02 10:00:00.000001Z ERROR a",
        "trace",
        "2027-01-02 10:00:00.004Z INFO  c",
        "2027-01-02 09:00:00.000Z INFO  d");
    log("2027-01-02 11:00:00.000002+01:00 INFO  b");

    assertThat(print("--all")).containsExactly("a", "trace", "b", "c", "d");
    assertThat(remarks).singleElement().asString().contains("--verbose");
  }

  @Test
  void theStoryHasRecoveriesAfterRestartsAndOneLineForAWriteWithoutEffect() throws IOException {
    log(
        step("n1 acceptor is up"),
        step("n1 acceptor is restarted by its supervisor"),
        step("n1 acceptor is up again"),
        step("n1 accepts PUT \"n1 steps down\" in slot 2"),
        step("n1 skips PUT k in slot 2, because it is late"),
        step("n2 skips PUT k in slot 2, because it is late"));

    assertThat(print())
        .containsExactly("n1 acceptor is up again", "n1 skips PUT k in slot 2, because it is late");
  }

  @Test
  void theStoryShowsReadsAndEachLossAndReturnOfANodeOnce() throws IOException {
    log(
        step("n3 is starting with the data in a"),
        step("n1 can reach all members except n3"),
        step("n2 can reach all members except n3"),
        step("n1 learns that PUT k is chosen in slot 4 at 1.n1 by n1, n2"),
        step("n1 answers PUT k with ok after 1 ms"),
        step("n2 answers GET k with a refusal (unavailable) after 1 ms"),
        step("n1 answers GET k with 1 B after 1 ms"),
        step("n3 is starting with the data in b"),
        step("n3 learner is up"),
        step("n3 acceptor is up"),
        step("n2 can reach all members"),
        step("n1 can reach all members"));

    assertThat(print())
        .containsExactly(
            "n1 can reach all members except n3",
            "n1 learns that PUT k is chosen in slot 4 at 1.n1 by n1, n2",
            "n1 answers GET k with 1 B after 1 ms",
            "n3 is starting with the data in b",
            "n3 acceptor is up",
            "n2 can reach all members");
    assertThat(remarks).isEmpty();
  }

  @Test
  void theStoryShowsJoinsAndMissedSlotsAndExplainsAGapOnce() throws IOException {
    List<String> story =
        List.of(
            "n2 has joined the Akka cluster through n1",
            "n1 learns that PUT a is chosen in slot 4 at 1.n1 by n1, n2",
            "n1 learns that PUT b is chosen in slot 6 at 1.n1 by n1, n2",
            "n1 learns that PUT c is chosen in slot 9 at 1.n1 by n1, n2",
            "n3 acceptor has missed slots 6 to 9, which a quorum of the other acceptors has chosen");
    log(story.stream().map(line -> step(line)).toArray(String[]::new));

    assertThat(print()).isEqualTo(story);
    assertThat(remarks).singleElement().asString().contains("gaps");
  }

  @ParameterizedTest
  @EnumSource
  void everyEventIsReadBackWithItsArguments(StoryEvent kind) {
    int count = kind.format().split("\\{}", -1).length - 1;
    List<String> arguments = IntStream.range(0, count).mapToObj(i -> "argument" + i).toList();
    String message = kind.message(arguments.toArray());

    assertThat(LoggedEvent.of(message)).hasValue(new LoggedEvent(kind, arguments));
    assertThat(LoggedEvent.of(message + " (logged 2 s late)").map(LoggedEvent::kind))
        .hasValue(kind);
    assertThat(LoggedEvent.of("n1 accepts PUT " + message)).isEmpty();
  }

  @Test
  void aKeyMatchesNeitherLongerKeysNorOtherWords() throws IOException {
    log(step("n1 accepts PUT slot/a in slot 1"), step("n1 accepts TXN [PUT slot] in slot 2"));

    assertThat(print("--key", "slot")).containsExactly("n1 accepts TXN [PUT slot] in slot 2");
  }

  @Test
  void filesThatAreNoTextLogsAreRefused() throws IOException {
    log("{\"level\":\"info\"}");

    assertThatThrownBy(this::print).hasMessageContaining("synod.log.format=console");
    Files.writeString(files.get(0), "no log");
    assertThatThrownBy(this::print).hasMessageContaining("no line with a timestamp");
    assertThatThrownBy(() -> print("absent.log")).hasMessageContaining("absent.log");
  }

  @Test
  void followingWaitsForWholeLinesAndSurvivesATruncation() throws Exception {
    log(step("first"), step("sec"));
    ExecutorService follower = Executors.newSingleThreadExecutor();
    try {
      follower.submit(() -> print("--all", "--follow"));
      assertThat(shown.poll(30, SECONDS)).isEqualTo("first");
      Files.writeString(files.get(0), "ond\n", APPEND);
      assertThat(shown.poll(30, SECONDS)).isEqualTo("second");
      Files.writeString(files.get(0), step("third\n"));
      assertThat(shown.poll(30, SECONDS)).isEqualTo("third");
    } finally {
      follower.shutdownNow();
    }
  }

  private static String step(String message) {
    return "2020-01-02 10:00:00.000000Z DEBUG " + message;
  }

  private void log(String... lines) throws IOException {
    files.add(
        Files.writeString(directory.resolve(files.size() + ".log"), String.join("\n", lines)));
  }

  private List<String> print(String... arguments) {
    CommandLine.populateCommand(new MergedLogs(), arguments)
        .print(
            () -> files,
            line -> shown.add(line.replaceFirst("^\\S+ \\S+ [A-Z]+ +", "")),
            remarks::add);
    return List.copyOf(shown);
  }
}
