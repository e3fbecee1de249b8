package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.storage.Directories;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageRefusedException;

/** Tests that a damaged last frame and a torn last frame are never mistaken for each other. */
class LastFrameTest {
  private static final int SECTOR = Frames.SECTOR;
  private static final int FILE = 8 * SECTOR;
  private static final Ballot BALLOT = new Ballot(1, "n1", 7);

  /** What the file held before the write. */
  enum Before {
    ZEROS,
    /** The same records at the same place, from an earlier use of the file. */
    SAME_FRAME,
    OTHER_BYTES
  }

  @TempDir Path temporary;

  @Property(tries = 60)
  void everyFlippedBitOfACompleteFrameIsDamage(
      @ForAll long seed,
      @ForAll @IntRange(max = 16) int position,
      @ForAll @IntRange(min = 1, max = 3 * SECTOR) int size,
      @ForAll Before before)
      throws IOException {
    Write write = new Write(seed, position, size, before);
    Frames.Intact intact = (Frames.Intact) write.read(write.after);
    assertThat(intact.records()).isEqualTo(Arrays.copyOf(write.records, intact.records().length));
    assertThat(intact.end()).isEqualTo(write.end);
    for (int bit = 8 * write.offset; bit < 8 * write.end; bit++) {
      write.after[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(write.read(write.after)).isSameAs(Frames.Unreadable.DAMAGED);
      write.after[bit / 8] ^= (byte) (1 << bit % 8);
    }
  }

  @Property(tries = 300)
  void everySetOfUnwrittenSectorsAndEveryShortFileIsATornWrite(
      @ForAll long seed,
      @ForAll @IntRange(max = 16) int position,
      @ForAll @IntRange(min = 1, max = 5 * SECTOR) int size,
      @ForAll Before before)
      throws IOException {
    Write write = new Write(seed, position, size, before);
    int first = write.offset / SECTOR;
    int sectors = (write.end - 1) / SECTOR - first + 1;
    for (int unwritten = 1; unwritten < 1 << sectors; unwritten++) {
      byte[] torn = torn(write.before, write.after, unwritten << first);
      assertThat(write.read(torn)).isSameAs(Frames.Unreadable.UNWRITTEN);
    }
    for (int length = write.offset; length < write.end; length++) {
      assertThat(write.read(Arrays.copyOf(write.after, length)))
          .isSameAs(Frames.Unreadable.UNWRITTEN);
    }
  }

  @Test
  void aDamagedLastVoteIsRefusedAlthoughTheMarkIsBehind() {
    Path log = withOneVote();
    Path file = LogSegment.file(log, 1);
    byte[] bytes = Directories.read(file);
    bytes[2 * SECTOR + 100] ^= 1;
    Directories.write(file, bytes);

    assertThat(assertThrows(StorageRefusedException.class, () -> open(log)).isDamage()).isTrue();
  }

  /** The sectors of two attempts at the same frame must not add up to a complete, damaged frame. */
  @Test
  void aTornWriteIsErasedSoThatTheNextOneIsTornToo() {
    Path log = withOneVote();
    Path file = LogSegment.file(log, 1);
    Path mark = log.resolve(AcknowledgedMark.FILE);
    byte[] behind = Directories.read(mark);
    byte[] bytes = Directories.read(file);
    Arrays.fill(bytes, endOfFirstFrame(), SECTOR, (byte) 0);
    Directories.write(file, bytes);

    byte[] before;
    try (WriteAheadLog wal = open(log)) {
      assertThat(wal.lastSlot()).isZero();
      before = Directories.read(file);
      wal.write(vote(2));
    }
    Directories.write(file, torn(before, Directories.read(file), 0b1110));
    Directories.write(mark, behind);

    try (WriteAheadLog wal = open(log)) {
      assertThat(wal.lastSlot()).isZero();
    }
  }

  private static int endOfFirstFrame() {
    int size = RecordCodec.size(RecordCodec.encode(WalMetadata.NONE.records()));
    return (int) Frames.end(LogSegment.FILE_HEADER, size);
  }

  /** Returns a log whose mark lacks the last write, as after a power failure. */
  private Path withOneVote() {
    Path log = temporary.resolve("log");
    byte[] mark;
    try (WriteAheadLog wal = open(log)) {
      mark = Directories.read(log.resolve(AcknowledgedMark.FILE));
      wal.write(vote(1));
    }
    Directories.write(log.resolve(AcknowledgedMark.FILE), mark);
    return log;
  }

  private static WriteAheadLog open(Path log) {
    return WriteAheadLog.open(log, FILE);
  }

  private static List<DurableRecord> vote(int content) {
    byte[] value = new byte[3 * SECTOR];
    Arrays.fill(value, (byte) content);
    return List.of(
        new DurableRecord.Promised(BALLOT),
        new DurableRecord.Accepted(new Entry(1, BALLOT, value)));
  }

  /**
   * @param unwritten has one bit for each sector of the file
   */
  private static byte[] torn(byte[] before, byte[] after, int unwritten) {
    byte[] torn = after.clone();
    for (int sector = 0; sector < FILE / SECTOR; sector++) {
      if ((unwritten >> sector & 1) != 0) {
        System.arraycopy(before, sector * SECTOR, torn, sector * SECTOR, SECTOR);
      }
    }
    return torn;
  }

  /** A file before and after one frame was written to it. */
  private static final class Write {
    final Frames frames;
    final int offset;
    final int end;
    final byte[] records;
    final byte[] before = new byte[FILE];
    final byte[] after;

    Write(long seed, int position, int size, Before content) throws IOException {
      Random random = new Random(seed);
      frames = new Frames(random.nextLong());
      offset = position * Frames.HEADER;
      end = (int) Frames.end(offset, size);
      records = new byte[size];
      if (random.nextBoolean()) {
        random.nextBytes(records);
      }
      if (content == Before.SAME_FRAME) {
        write(new Frames(random.nextLong()), before);
      } else if (content == Before.OTHER_BYTES) {
        random.nextBytes(before);
      }
      after = before.clone();
      write(frames, after);
    }

    private void write(Frames layout, byte[] file) throws IOException {
      ByteBuffer buffer = ByteBuffer.wrap(file).position(offset);
      layout.write(offset, 7, List.of(records), () -> buffer);
      assertThat(buffer.position()).isEqualTo(end);
    }

    Frames.ReadResult read(byte[] file) throws IOException {
      return frames.read(
          new DataInputStream(new ByteArrayInputStream(file, offset, FILE)), offset, file.length);
    }
  }
}
