package synod.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.PaxosSettings;
import synod.paxos.learner.ChosenRange;

/** Tests the learner's records in real files. The test controls when queued writes are executed. */
class WalAppenderTest {
  private static final Ballot LOW = new Ballot(1, "a", 0);
  private static final Ballot MIDDLE = new Ballot(2, "b", 0);
  private static final Ballot HIGH = new Ballot(3, "c", 0);
  private static final int SEGMENT_BYTES = 4096;
  private static final String LARGE = "x".repeat(3000);

  @TempDir Path directory;
  private final Deque<Write> queue = new ArrayDeque<>();
  private WriteAheadLog wal;
  private WalAppender log;

  private record Write(List<DurableRecord> records, Runnable onDurable) {}

  @BeforeEach
  void open() {
    wal = WriteAheadLog.open(directory, SEGMENT_BYTES);
    log =
        new WalAppender(
            wal.chosen(),
            wal.trimmedBelow(),
            PaxosSettings.FULL_BUFFER_BYTES,
            wal,
            (records, done) -> queue.add(new Write(records, done)));
  }

  @AfterEach
  void close() {
    wal.close();
  }

  @Test
  void acceptedValuesAreMarkedByOneRecordInTheNextWrite() {
    accept(1, LOW, "one");
    accept(2, LOW, "two");
    complete();
    choose(1, LOW, "one");
    choose(2, LOW, "two");
    assertThat(queue).isEmpty();

    accept(3, LOW, "three");

    assertThat(queue).hasSize(1);
    assertThat(queue.peek().records()).hasSize(3).endsWith(new DurableRecord.Chosen(1, 2));
  }

  @Test
  void theAcceptorsTrimReleasesTheValuesOfALearnerThatHasFailed() {
    accept(1, LOW, LARGE);
    choose(1, LOW, LARGE);
    log.abandon();
    for (long slot = 2; slot <= 20; slot++) {
      accept(slot, LOW, LARGE);
      log.write(List.of(new DurableRecord.Trimmed(slot)), () -> {});
      complete();
    }
    crash();

    assertThat(LogSegment.file(directory, 1)).doesNotExist();
    assertThat(LogSegment.file(directory, 15)).doesNotExist();
    assertThat(replay(0)).isEmpty();
    assertThat(wal.entry(20)).contains(entry(20, LOW, LARGE));
  }

  @Test
  void replayEndsBeforeAnEntryThatWasOnlyAccepted() {
    accept(1, LOW, "one");
    choose(1, LOW, "one");
    accept(2, LOW, "deposed");
    complete();
    crash();

    assertThat(replay(0)).containsExactly("one");
  }

  @Test
  void anEntryOfALowerBallotIsNotReferredToBecauseAnotherValueMayReplaceIt() {
    accept(1, LOW, "chosen");
    choose(1, HIGH, "chosen");
    log.flush();
    accept(1, MIDDLE, "other");
    complete();
    crash();

    assertThat(replay(0)).containsExactly("chosen");
    assertThat(wal.entry(1)).contains(entry(1, MIDDLE, "other"));
  }

  @Test
  void aLearnedValueIsNoVoteAndDoesNotReplaceOne() {
    accept(1, LOW, "stale");
    choose(1, Ballot.NONE, "one");
    choose(2, Ballot.NONE, "two");
    log.flush();
    complete();
    crash();

    assertThat(replay(0)).containsExactly("one", "two");
    assertThat(wal.entries(1, 1000)).containsExactly(entry(1, LOW, "stale"));
  }

  @Test
  void valuesCanBeReadBeforeTheSecondTickWritesThem() {
    choose(1, LOW, "one");
    log.tick();
    assertThat(queue).isEmpty();
    assertThat(replay(0)).containsExactly("one");

    log.tick();
    complete();
    choose(2, LOW, "two");

    assertThat(replay(0)).containsExactly("one", "two");
    crash();
    assertThat(replay(0)).containsExactly("one");
  }

  @Test
  void theRangeStartsAnewAfterAGap() {
    choose(1, LOW, "one");
    log.flush();
    choose(7, LOW, "seven");
    log.flush();
    complete();
    crash();

    assertThat(log.range()).isEqualTo(new ChosenRange(7, 7));
    assertThat(replay(0)).isEmpty();
    assertThat(replay(6)).containsExactly("seven");
  }

  @Test
  void theLearnerKeepsEntriesThatTheAcceptorHasTrimmed() throws IOException {
    acceptAndChoose(5);
    log.flush();
    log.write(List.of(new DurableRecord.Trimmed(6)), () -> {});
    complete();
    crash();
    assertThat(wal.entries(1, 1000)).isEmpty();
    assertThat(replay(0)).hasSize(5);

    log.release(5, false);
    complete();
    crash();

    assertThat(files()).isEqualTo(1);
    assertThat(replay(4)).containsExactly(LARGE);
  }

  @Test
  void theAcceptorKeepsEntriesThatTheLearnerHasReleasedUnlessItHasNoVote() throws IOException {
    acceptAndChoose(5);
    log.release(4, false);
    complete();
    assertThat(wal.entries(1, 1 << 20)).hasSize(5);

    log.release(5, true);
    complete();

    assertThat(files()).isEqualTo(1);
    assertThat(wal.trimmedBelow()).isEqualTo(1);
  }

  @Test
  void aVoterKeepsAppliedValuesUntilItsAcceptorHasTrimmedThem() {
    acceptAndChoose(5);
    log.releaseApplied(4, true);
    assertThat(log.range().from()).isEqualTo(1);
    log.write(List.of(new DurableRecord.Trimmed(3)), () -> {});
    assertThat(log.range().from()).isEqualTo(3);
    log.write(List.of(new DurableRecord.Trimmed(6)), () -> {});
    assertThat(log.range().from()).isEqualTo(4);
  }

  @Test
  void anEntryThatWasTrimmedBeforeItWasLearnedIsWrittenAgain() {
    accept(1, LOW, LARGE);
    accept(2, LOW, LARGE);
    log.write(List.of(new DurableRecord.Trimmed(2)), () -> {});
    choose(1, LOW, LARGE);
    log.flush();
    complete();
    crash();

    assertThat(replay(0)).containsExactly(LARGE);
  }

  @Test
  void aRunOfLargeLearnedValuesIsNotOneWrite() {
    byte[] large = new byte[WalAppender.WRITE_BYTES];

    log.append(List.of(new Entry(1, LOW, large), new Entry(2, LOW, large)));

    assertThat(queue).hasSize(2);
  }

  @Test
  void aStalledDiskMakesTheLearnerWaitAndAFailedOneDoesNot() {
    log.append(List.of(new Entry(1, LOW, new byte[PaxosSettings.FULL_BUFFER_BYTES / 2])));
    assertThat(log.isBacklogged()).isTrue();
    assertThat(queue).hasSize(1);

    log.writesFailed();
    choose(2, LOW, "two");

    assertThat(log.isBacklogged()).isFalse();
    assertThat(log.range().upTo()).isEqualTo(1);
  }

  private void acceptAndChoose(int slots) {
    for (int slot = 1; slot <= slots; slot++) {
      accept(slot, LOW, LARGE);
      choose(slot, LOW, LARGE);
    }
  }

  private void accept(long slot, Ballot ballot, String value) {
    DurableRecord vote = new DurableRecord.Accepted(entry(slot, ballot, value));
    log.write(List.of(new DurableRecord.Promised(ballot), vote), () -> {});
  }

  private void choose(long slot, Ballot ballot, String value) {
    log.append(List.of(entry(slot, ballot, value)));
  }

  private static Entry entry(long slot, Ballot ballot, String value) {
    return new Entry(slot, ballot, value.getBytes(UTF_8));
  }

  private void complete() {
    while (!queue.isEmpty()) {
      Write next = queue.remove();
      wal.write(next.records());
      next.onDurable().run();
    }
  }

  private void crash() {
    queue.clear();
    close();
    open();
  }

  private List<String> replay(long after) {
    List<String> all = new ArrayList<>();
    log.replay(after, (slot, values) -> values.forEach(value -> all.add(new String(value, UTF_8))));
    return all;
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(LogSegment::isSegment).count();
    }
  }
}
