package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.storage.Directories;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageRefusedException;
import synod.testsupport.Background;

/**
 * Tests a log that reuses its trimmed files. All frames have the same size, so old and new frames
 * align.
 */
class RecycledFilesTest {
  private static final Ballot BALLOT = new Ballot(1, "n1", 7);
  private static final String LOG = "[0-9]+\\.log";

  @TempDir Path temporary;
  private Path directory;
  private WriteAheadLog log;
  private int fileBytes;
  private int valueBytes;
  private long slot;

  private void open(int files, int values) {
    fileBytes = files;
    valueBytes = values;
    directory = temporary.resolve("log");
    log = WriteAheadLog.open(directory, fileBytes);
    log.write(List.of(new DurableRecord.Promised(BALLOT)));
  }

  @AfterEach
  void close() {
    log.close();
  }

  @Test
  void aTornWriteAtAnySectorOfARecycledFileLosesOnlyThatWrite() {
    Path file = beginRecycledFile();
    while (true) {
      byte[] before = Directories.read(file);
      byte[] mark = Directories.read(directory.resolve(AcknowledgedMark.FILE));
      accept();
      if (!file.equals(lastFile())) {
        break;
      }
      byte[] after = Directories.read(file);
      for (int at = 0; ; at += Frames.SECTOR) {
        byte[] head = spliced(after, at, before);
        byte[] tail = spliced(before, at, after);
        assertHolds(crashed(file, head, mark), Arrays.equals(head, after) ? slot : slot - 1);
        assertHolds(crashed(file, tail, mark), Arrays.equals(tail, after) ? slot : slot - 1);
        if (Arrays.equals(head, after)) {
          break;
        }
      }
    }
  }

  @Test
  void anOldFrameInPlaceOfAnAcknowledgedWriteIsDamage() {
    Path file = beginRecycledFile();
    byte[] mark = Directories.read(directory.resolve(AcknowledgedMark.FILE));
    byte[] before = Directories.read(file);
    accept();
    byte[] lost = Directories.read(file);
    accept();
    byte[] after = Directories.read(file);

    Path copy =
        crashed(file, spliced(before, Arrays.mismatch(lost, after) & -Frames.HEADER, after), mark);

    assertThatThrownBy(() -> WriteAheadLog.open(copy, fileBytes).close())
        .isInstanceOf(StorageRefusedException.class);
  }

  /**
   * After a power failure, part of the new header may be on disk although the renames were lost.
   */
  @Test
  void aHalfOverwrittenFileUnderItsOldNameIsDeleted() {
    beginRecycledFile();
    Path copy = Directories.copy(directory, temporary.resolve("copy"));
    Directories.write(LogSegment.file(copy, 1), new byte[fileBytes]);

    assertHolds(copy, slot);
    assertThat(LogSegment.file(copy, 1)).doesNotExist();
  }

  @Test
  void aReaderNeverSeesAFileThatIsBeingOverwritten() {
    open(1_000, 100);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> reader =
        Background.run(
            () -> {
              while (!isDone.get()) {
                log.entries(1, 10_000).forEach(e -> assertThat(e).isEqualTo(entry(e.slot())));
              }
            });
    for (int i = 0; i < 300; i++) {
      accept();
      trim();
    }
    isDone.set(true);
    reader.join();
  }

  @Test
  void largeWritesReachTheDiskOnceAndFewSpareFilesAreKept() throws IOException {
    open(1 << 20, 4 * SegmentWriter.SMALL_FRAME_BYTES);
    Runnable writes =
        () -> {
          while (slot < 100) {
            accept();
          }
        };
    long written =
        LogEvents.record(temporary, writes).stream()
            .filter(event -> event.hasField("bytesWritten"))
            .mapToLong(event -> event.getLong("bytesWritten"))
            .sum();
    assertThat(written).isBetween(100L * valueBytes, 102L * valueBytes); // 1.6 % are stamps
    trim();
    assertThat(Directories.files(directory, ".*spare")).hasSize(SpareFiles.MAX);
  }

  @Test
  void smallWritesGoToAFileThatHasItsFullSize() throws IOException {
    open(1_000, 100);
    while (Directories.files(directory, LOG).size() < 2) {
      accept();
    }
    assertThat(Files.size(lastFile())).isEqualTo(fileBytes);
  }

  /** Returns the log's last file, which has just been recycled and is still full of old frames. */
  private Path beginRecycledFile() {
    open(8 * Frames.SECTOR, 600);
    while (Directories.files(directory, LOG).size() < 3) {
      accept();
    }
    trim();
    Path full = lastFile();
    while (full.equals(lastFile())) {
      accept();
    }
    byte[] content = Directories.read(lastFile());
    assertThat(Arrays.copyOfRange(content, 2000, 2120)).isNotEqualTo(new byte[120]);
    assertThat(Directories.files(directory, ".*spare")).hasSize(1);
    return lastFile();
  }

  private void accept() {
    log.write(List.of(new DurableRecord.Accepted(entry(++slot))));
  }

  private void trim() {
    log.write(
        List.of(new DurableRecord.Trimmed(slot), new DurableRecord.ChosenTrimmed(slot, false)));
  }

  private Entry entry(long at) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) at);
    return new Entry(at, BALLOT, value);
  }

  private Path lastFile() {
    return Directories.files(directory, LOG).stream().max(Path::compareTo).orElseThrow();
  }

  private static byte[] spliced(byte[] head, int at, byte[] tail) {
    byte[] both = tail.clone();
    System.arraycopy(head, 0, both, 0, at);
    return both;
  }

  private Path crashed(Path file, byte[] content, byte[] mark) {
    Path copy = Directories.copy(directory, temporary.resolve("copy"));
    Directories.write(copy.resolve(file.getFileName()), content);
    Directories.write(copy.resolve(AcknowledgedMark.FILE), mark);
    return copy;
  }

  private void assertHolds(Path copy, long lastSlot) {
    try (WriteAheadLog after = WriteAheadLog.open(copy, fileBytes)) {
      assertThat(after.lastSlot()).isEqualTo(lastSlot);
      assertThat(after.entries(1, 10_000))
          .isEqualTo(log.entries(1, 10_000).stream().filter(e -> e.slot() <= lastSlot).toList());
    }
  }
}
