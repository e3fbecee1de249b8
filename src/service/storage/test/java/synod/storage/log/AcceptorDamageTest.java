package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord.Accepted;
import synod.paxos.DurableRecord.Promised;
import synod.paxos.DurableRecord.Trimmed;
import synod.paxos.Entry;
import synod.storage.Directories;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;

/**
 * Tests an acceptor's recovery after a crash or disk corruption. An incomplete write is discarded.
 * An acknowledged write is recovered, or else the log refuses to open.
 *
 * <p>Each test works on a copy that was taken while the log was open. The marker of acknowledged
 * writes is tested both up to date, as after a killed process, and outdated, as is possible after a
 * power failure.
 */
@Tag("slow")
class AcceptorDamageTest {
  private static final Ballot BALLOT = new Ballot(1, "n1", 7);
  private static final String LOG = "[0-9]+\\.log";
  private static final int PAGE = 4096;
  private static final int SMALL = 4 * PAGE;

  @TempDir Path temporary;
  private Path original;
  private Path copy;
  private WriteAheadLog wal;

  @BeforeEach
  void open() {
    original = temporary.resolve("original");
    copy = temporary.resolve("copy");
    open(SMALL);
  }

  private void open(int segmentBytes) {
    if (wal != null) {
      wal.close();
      Directories.delete(original);
    }
    wal = WriteAheadLog.open(original, segmentBytes);
    wal.write(List.of(new Promised(BALLOT)));
  }

  @AfterEach
  void close() {
    wal.close();
  }

  @Test
  void aCrashLosesNothingThatWasWritten() {
    accept(1, 30, 100);
    assertHolds(take(), 30);
  }

  @Test
  void anIndexIsNotRebuiltFromAFileThatHasBeenDamagedSince() throws IOException {
    accept(1, 5, 20);
    Path file = Directories.only(original, LOG);
    LogSegment segment = LogSegment.open(file);
    int end = segment.read(records -> {}).end();
    assertThat(segment.read(records -> {}).end()).isEqualTo(end);
    byte[] bytes = Directories.read(file);
    bytes[end - 1] ^= 1;
    Directories.write(file, bytes);

    assertThatThrownBy(() -> segment.read(records -> {}))
        .isInstanceOf(StorageFailure.class)
        .hasMessageContaining("is damaged at byte");
  }

  @Test
  void aWriteThatNeverEndedIsForgottenWhereverItWasCutOff() {
    accept(1, 5, 20);
    byte[] mark = mark();
    int before = written();
    accept(6, 6, 1500);
    int after = written();
    byte[] all = log();
    for (int length = before; length < after; length++) {
      assertHolds(take(Arrays.copyOf(all, length), mark), 5);
      if (length == before || length % Frames.SECTOR == 0) {
        assertHolds(take(zeroed(all, length, all.length), mark), 5);
      }
    }
    assertHolds(take(all, mark), 6);
  }

  @Test
  void aLargeWriteThatNeverEndedIsForgottenWhicheverOfItsPagesWereWritten() {
    open(50 * PAGE);
    accept(1, 5, 5_000);
    byte[] mark = mark();
    int before = written();
    accept(6, 6, 100_000);
    byte[] all = log();
    for (int page = before / PAGE * PAGE; page < written(); page += PAGE) {
      int from = Math.max(before, page);
      assertHolds(take(zeroed(all, from, page + PAGE), mark), 5);
      assertHolds(take(zeroed(all, from, all.length), mark), 5);
    }
  }

  /**
   * A client may store a copy of a node's log as a value. The writes in that copy may have higher
   * numbers than the writes in the real log.
   */
  @Test
  void aValueThatLooksLikeALogHidesNothingAndProvesNothing() {
    try (WriteAheadLog other = WriteAheadLog.open(temporary.resolve("other"), SMALL)) {
      other.write(List.of(new Promised(BALLOT)));
      for (long slot = 1; slot <= 40; slot++) {
        other.write(List.of(new Accepted(entry(slot, 20))));
      }
    }
    byte[] value = Directories.read(Directories.only(temporary.resolve("other"), LOG));
    open(10 * PAGE);
    accept(1, 5, 20);
    byte[] mark = mark();
    int before = written();
    wal.write(List.of(new Accepted(new Entry(6, BALLOT, value))));
    int after = written();
    byte[] all = log();
    for (int sector = 0; sector < after; sector += Frames.SECTOR) {
      assertHolds(take(zeroed(all, Math.max(before, sector), all.length), mark), 5);
    }
    accept(7, 7, 20);
    byte[] acknowledged = log();
    for (int at = before; at < after; at += 61) {
      assertRefused(take(flip(acknowledged, at), mark));
    }
  }

  @Test
  void whatFollowsATornWriteIsKeptAfterTheNextCrash() {
    accept(1, 5, 20);
    byte[] mark = mark();
    int before = written();
    accept(6, 6, 600);
    take(zeroed(log(), (before / Frames.SECTOR + 1) * Frames.SECTOR, SMALL), mark);
    try (WriteAheadLog after = WriteAheadLog.open(copy, SMALL)) {
      after.write(List.of(new Accepted(entry(6, 10))));
      after.write(List.of(new Accepted(entry(7, 10))));
      Directories.copy(copy, temporary.resolve("second"));
    }
    try (WriteAheadLog second = WriteAheadLog.open(temporary.resolve("second"), SMALL)) {
      assertThat(second.lastSlot()).isEqualTo(7);
      assertThat(second.entry(6)).contains(entry(6, 10));
    }
  }

  @Test
  void anAcknowledgedWriteThatWasCutOffIsMissed() {
    accept(1, 6, 20);
    byte[] all = log();
    for (int length = 0; length < written(); length++) {
      assertRefused(take(Arrays.copyOf(all, length), mark()));
      byte[] zeroed = zeroed(all, length, all.length);
      if (!Arrays.equals(zeroed, all)) {
        assertRefused(take(zeroed, mark()));
      }
    }
  }

  @Test
  void aFlippedByteInAnAcknowledgedWriteIsNoticed() {
    accept(1, 6, 20);
    byte[] all = log();
    for (int at = 0; at < written(); at++) {
      assertRefused(take(flip(all, at), mark()));
    }
    assertHolds(take(flip(all, written()), mark()), 6);
    assertHolds(take(flip(all, all.length - 1), mark()), 6);
  }

  @Test
  void aFlippedByteInAnyWriteIsNoticedEvenWhenTheMarkIsBehind() {
    byte[] mark = mark();
    accept(1, 6, 20);
    byte[] all = log();
    for (int at = 0; at < written(); at++) {
      assertRefused(take(flip(all, at), mark));
    }
  }

  @Test
  void aLostPageBeforeTheLastWriteIsNoticedEvenWhenTheMarkIsBehind() {
    open(100 * PAGE);
    byte[] mark = mark();
    accept(1, 300, 1000);
    byte[] all = log();
    for (int page = 0; page + 2 * PAGE < written(); page += PAGE) {
      assertRefused(take(zeroed(all, page, page + PAGE), mark));
    }
  }

  @Test
  void aFileMayEndAtAnyByteOfAWrite() {
    for (int size = 400; size < 600; size++) {
      open(size);
      accept(1, 12, 20);
      assertThat(Directories.files(original, LOG)).hasSizeGreaterThan(1);
      assertHolds(take(), 12);
    }
  }

  @Test
  void damageInAnEarlierFileIsNoticedEvenWhenTheMarkIsBehind() {
    open(600);
    byte[] mark = mark();
    accept(1, 12, 20);
    List<Path> files = Directories.files(original, LOG);
    assertThat(files).hasSizeGreaterThan(1);
    byte[] first = Directories.read(files.get(0));
    int end = written(first);
    for (int at = 0; at < end; at++) {
      take();
      Directories.write(copy.resolve(AcknowledgedMark.FILE), mark);
      Directories.write(copy.resolve(files.get(0).getFileName()), flip(first, at));
      assertRefused(copy);
      Directories.write(copy.resolve(files.get(0).getFileName()), Arrays.copyOf(first, at));
      assertRefused(copy);
    }
  }

  @Test
  void aLostFileIsNoticedWhicheverItIsAndEveryTime() throws IOException {
    open(PAGE);
    accept(1, 300, 100);
    wal.write(List.of(new Trimmed(100)));
    List<Path> files = Directories.files(original, LOG + "|" + AcknowledgedMark.FILE);
    assertThat(files).hasSizeGreaterThan(5);
    for (Path file : files) {
      Files.delete(take().resolve(file.getFileName()));
      assertRefused(copy);
      assertRefused(copy);
    }
    assertHolds(take(), 300);
  }

  @Test
  void aDamagedMarkIsNoticed() {
    accept(1, 6, 20);
    byte[] mark = mark();
    for (int at = 0; at < mark.length; at++) {
      assertRefused(take(log(), flip(mark, at)));
      assertRefused(take(log(), Arrays.copyOf(mark, at)));
    }
  }

  @Test
  void whatAnInterruptedTrimLeftIsDeleted() {
    open(PAGE);
    accept(1, 200, 100);
    Directories.copy(original, temporary.resolve("before"));
    wal.write(List.of(new Trimmed(150)));
    take();
    for (Path file : Directories.files(temporary.resolve("before"), LOG)) {
      Path kept = copy.resolve(file.getFileName());
      if (!Files.exists(kept)) {
        Directories.write(kept, Directories.read(file));
        Directories.write(copy.resolve(file.getFileName() + ".tmp"), new byte[9]);
      }
    }
    assertHolds(copy, 200);
    assertThat(Directories.files(copy, LOG)).hasSameSizeAs(Directories.files(original, LOG));
  }

  private void accept(long from, long to, int bytes) {
    for (long slot = from; slot <= to; slot++) {
      wal.write(List.of(new Accepted(entry(slot, bytes))));
    }
  }

  private static Entry entry(long slot, int bytes) {
    byte[] value = new byte[bytes];
    Arrays.fill(value, (byte) slot);
    return new Entry(slot, BALLOT, value);
  }

  private byte[] log() {
    return Directories.read(Directories.only(original, LOG));
  }

  /** Returns the offset at which the next write would begin. */
  private int written() {
    return written(log());
  }

  private static int written(byte[] log) {
    int end = log.length;
    while (end > 0 && log[end - 1] == 0) {
      end--;
    }
    return (end + Frames.HEADER - 1) & -Frames.HEADER;
  }

  private byte[] mark() {
    return Directories.read(original.resolve(AcknowledgedMark.FILE));
  }

  private static byte[] flip(byte[] bytes, int at) {
    byte[] flipped = bytes.clone();
    flipped[at] ^= 0x10;
    return flipped;
  }

  private static byte[] zeroed(byte[] bytes, int from, int to) {
    byte[] zeroed = bytes.clone();
    Arrays.fill(zeroed, from, Math.min(to, bytes.length), (byte) 0);
    return zeroed;
  }

  private Path take() {
    return Directories.copy(original, copy);
  }

  private Path take(byte[] log, byte[] mark) {
    take();
    Directories.write(Directories.only(copy, LOG), log);
    Directories.write(copy.resolve(AcknowledgedMark.FILE), mark);
    return copy;
  }

  private void assertHolds(Path log, long lastSlot) {
    try (WriteAheadLog after = WriteAheadLog.open(log, SMALL)) {
      assertThat(after.promised()).isEqualTo(BALLOT);
      assertThat(after.lastSlot()).isEqualTo(lastSlot);
      for (long slot = 1; slot <= lastSlot; slot++) {
        assertThat(after.entry(slot)).isEqualTo(wal.entry(slot));
      }
    }
  }

  private static void assertRefused(Path log) {
    assertThatThrownBy(() -> WriteAheadLog.open(log, SMALL).close())
        .isInstanceOf(StorageRefusedException.class)
        .hasMessageContaining(log.toString());
  }
}
