package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.DurableRecord.Accepted;
import synod.paxos.DurableRecord.Promised;
import synod.paxos.DurableRecord.Round;
import synod.paxos.DurableRecord.Trimmed;
import synod.paxos.Entry;
import synod.paxos.InvariantViolation;
import synod.storage.DataDirectory;
import synod.storage.Directories;
import synod.storage.file.StorageFailure;

class WriteAheadLogTest {
  private static final Ballot LOW = new Ballot(1, "n1", 7);
  private static final Ballot HIGH = new Ballot(2, "n2", -9);

  @TempDir Path temporary;
  private DataDirectory directory;
  private WriteAheadLog wal;

  @BeforeEach
  void open() {
    directory = DataDirectory.open(temporary.resolve("n1"), "synod", "n1");
    wal = directory.openAcceptor();
  }

  @AfterEach
  void close() {
    wal.close();
    directory.close();
  }

  @Test
  void anEmptyLogHasPromisedNothing() {
    assertThat(wal.promised()).isEqualTo(Ballot.NONE);
    assertThat(wal.round()).isZero();
    assertThat(wal.lastSlot()).isZero();
    assertThat(wal.entry(1)).isEmpty();
    assertThat(wal.entries(1, 1000)).isEmpty();
  }

  @Test
  void whatWasWrittenIsThereAfterReopening() {
    Entry first = entry(1, LOW, 100);
    Entry third = entry(3, HIGH, 0);
    write(new Promised(LOW), new Accepted(first), new Round(5));
    write(new Promised(HIGH), new Accepted(third));
    for (int i = 0; i < 2; i++) {
      assertThat(wal.promised()).isEqualTo(HIGH);
      assertThat(wal.round()).isEqualTo(5);
      assertThat(wal.lastSlot()).isEqualTo(3);
      assertThat(wal.entry(1)).contains(first);
      assertThat(wal.entry(2)).isEmpty();
      assertThat(wal.entries(1, 1000)).containsExactly(first, third);
      reopen();
    }
  }

  @Test
  void anEntryReplacesTheOneAcceptedBefore() {
    write(new Promised(LOW), new Accepted(entry(1, LOW, 10)));
    Entry later = entry(1, HIGH, 20);
    write(new Promised(HIGH), new Accepted(later));
    assertThat(wal.entries(1, 1000)).containsExactly(later);
  }

  @Test
  void entriesStopBehindTheOneThatFillsTheirBytes() {
    write(new Promised(LOW));
    for (long slot = 1; slot <= 300; slot++) {
      write(new Accepted(entry(slot, LOW, 10)));
    }
    assertThat(slots(wal.entries(1, 30))).containsExactly(1L, 2L, 3L);
    assertThat(slots(wal.entries(1, 31))).containsExactly(1L, 2L, 3L, 4L);
    assertThat(slots(wal.entries(254, 0))).containsExactly(254L);
    assertThat(slots(wal.entries(255, 25))).containsExactly(255L, 256L, 257L);
    assertThat(slots(wal.entries(299, 1000))).containsExactly(299L, 300L);
    assertThat(wal.entries(301, 1000)).isEmpty();
  }

  @Test
  void valuesOfAMebibyteAreKept() {
    write(new Promised(LOW));
    for (long slot = 1; slot <= 40; slot++) {
      write(new Accepted(entry(slot, LOW, 1 << 20)));
    }
    reopen();
    assertThat(wal.lastSlot()).isEqualTo(40);
    for (long slot = 1; slot <= 40; slot++) {
      assertThat(wal.entry(slot)).contains(entry(slot, LOW, 1 << 20));
    }
    assertThat(wal.entries(1, 3 << 20)).hasSize(3);
  }

  @Test
  void noPromiseNoRoundAndNoBallotGoesBack() {
    write(new Promised(HIGH), new Round(5));
    assertRefused(new Promised(LOW));
    assertRefused(new Round(4));
    assertRefused(new Accepted(entry(1, LOW, 1)));
    assertRefused(new Accepted(entry(1, new Ballot(3, "n1", 0), 1)));
    assertRefused(new Promised(new Ballot(4, "n1", 0)), new Accepted(entry(1, HIGH, 1)));
    reopen();
    assertThat(wal.promised()).isEqualTo(HIGH);
    assertThat(wal.round()).isEqualTo(5);
    assertThat(wal.lastSlot()).isZero();
  }

  @Test
  void writingNothingIsNothing() {
    write();
    assertThat(wal.promised()).isEqualTo(Ballot.NONE);
  }

  @Test
  void aTrimDeletesTheFilesThatHoldNothingElse() {
    write(new Promised(LOW));
    for (long slot = 1; slot <= 40; slot++) {
      write(new Accepted(entry(slot, LOW, 1 << 20)));
    }
    assertThat(files()).isGreaterThan(5);
    write(new Trimmed(40));
    assertThat(files()).isEqualTo(1);
    for (int i = 0; i < 2; i++) {
      assertThat(wal.entry(39)).isEmpty();
      assertThat(slots(wal.entries(1, 1000))).containsExactly(40L);
      assertThat(wal.promised()).isEqualTo(LOW);
      reopen();
    }
  }

  @Test
  void votesThatTheLearnerDiscardsAreReportedApartFromTheTrimPoint() {
    write(new Promised(LOW));
    for (long slot = 1; slot <= 20; slot++) {
      write(new Accepted(entry(slot, LOW, 1 << 20)));
    }
    write(new DurableRecord.ChosenTrimmed(19, false));
    assertThat(wal.discardedBelow()).isEqualTo(1);
    assertThat(wal.entry(1)).isPresent();

    write(new DurableRecord.ChosenTrimmed(20, true));

    assertThat(wal.entry(1)).isEmpty();
    assertThat(wal.discardedBelow()).isEqualTo(20);
    assertThat(wal.trimmedBelow()).isEqualTo(1);
  }

  @Test
  void aTrimmedFileThatCannotBeDeletedDoesNotPreventTheStart() throws IOException {
    write(new Promised(LOW));
    for (long slot = 1; slot <= 40; slot++) {
      write(new Accepted(entry(slot, LOW, 1 << 20)));
    }
    write(new Trimmed(40));
    Path leftover = LogSegment.file(temporary.resolve("n1/acceptor"), 1);
    Path obstacle = Files.createDirectories(leftover.resolve("obstacle"));

    reopen();
    assertThat(slots(wal.entries(1, 1000))).containsExactly(40L);

    Files.delete(obstacle);
    wal.retryTrim();
    assertThat(leftover).doesNotExist();
  }

  private int files() {
    return Directories.files(temporary.resolve("n1/acceptor"), ".*\\.log").size();
  }

  @Test
  void everyWriteIsSyncedOnceAndBeforeItReturns() throws IOException {
    write(new Promised(LOW));
    Runnable writes =
        () -> {
          write(new Accepted(entry(1, LOW, 100)));
          write(new Round(1), new Round(2));
        };
    assertThat(LogEvents.record(temporary, writes))
        .extracting(event -> event.getEventType().getName())
        .containsExactly("jdk.FileWrite", "jdk.FileForce", "jdk.FileWrite", "jdk.FileForce");
  }

  @Test
  void aStartSyncsTheNamesThatAKilledProcessMayHaveLeftUnsynced() throws IOException {
    Path log = temporary.resolve("log");
    WriteAheadLog.open(log).close();

    assertThat(LogEvents.synced(temporary, () -> WriteAheadLog.open(log).close())).contains(log);

    Path data = temporary.resolve("n2");
    Runnable start = () -> DataDirectory.open(data, "synod", "n2").close();
    start.run();
    assertThat(LogEvents.synced(temporary, start)).contains(data);
  }

  @Test
  void onceClosedItFailsWithoutHarm() {
    wal.close();
    assertThatThrownBy(() -> wal.entry(1)).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(() -> wal.entries(1, 1)).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(() -> write(new Round(1))).isInstanceOf(StorageFailure.class);
    wal.close();
  }

  private void assertRefused(DurableRecord... records) {
    assertThatThrownBy(() -> write(records)).isInstanceOf(InvariantViolation.class);
  }

  private void write(DurableRecord... records) {
    wal.write(List.of(records));
  }

  private void reopen() {
    close();
    open();
  }

  private static List<Long> slots(List<Entry> entries) {
    return entries.stream().map(Entry::slot).toList();
  }

  private static Entry entry(long slot, Ballot ballot, int bytes) {
    byte[] value = new byte[bytes];
    new Random(slot).nextBytes(value);
    return new Entry(slot, ballot, Arrays.copyOf(value, bytes));
  }
}
