package synod.storage.log;

import java.io.BufferedInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.paxos.DurableRecord;
import synod.paxos.learner.ChosenRange;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;

/**
 * One file of an acceptor's log: a header, one frame per write, and then either nothing, zeros, or
 * what a previous use of the file has left (see {@link SegmentWriter}).
 *
 * <p>The header consists of {@link #FORMAT}, a random mark, the number of the first frame and a
 * checksum, 8 bytes each. A frame consists of the file's mark (8 bytes), the frame's number (8),
 * the length of its records (4), a checksum (4) and the records, padded with zeros to a multiple of
 * 8 bytes.
 *
 * <p>Frames are numbered consecutively across all files, and each is durable before the next is
 * written. An unreadable frame that is followed by a later frame was therefore acknowledged and is
 * corrupt; otherwise it may be an incomplete write. A client's value cannot be mistaken for a later
 * frame, because the mark is random.
 *
 * <p>Invariant: every use of a file has a new mark, which is durable before the file gets its name.
 * The frames of a previous use are therefore neither frames nor signs of damage.
 *
 * <p>Any thread may read. {@link SegmentWriter} does the writing.
 */
final class LogSegment {
  static final int FILE_HEADER = 4 * Long.BYTES;
  static final int FRAME_HEADER = 3 * Long.BYTES;

  /** The magic number: the ASCII bytes of "SYNODLOG". */
  private static final long FORMAT = 0x53594e4f444c4f47L;

  private final Path file;
  private final long mark;
  private final long firstFrame;

  // The lowest and highest slots that have an entry in this file.
  private volatile long lowestSlot = Long.MAX_VALUE;

  private volatile long highestSlot;

  // The lowest and highest slots that have a learned value in this file.
  private volatile long lowestLearned = Long.MAX_VALUE;

  private volatile long highestLearned;

  /**
   * The offset of the last frame that has been indexed. A rebuilt index must include this frame.
   */
  private volatile int lastPlace;

  /** The slot index. It is rebuilt from the file if the garbage collector has cleared it. */
  private volatile SoftReference<SlotIndex> index = new SoftReference<>(null);

  LogSegment(Path file, long mark, long firstFrame) {
    this.file = file;
    this.mark = mark;
    this.firstFrame = firstFrame;
  }

  static boolean isSegment(Path file) {
    return file.getFileName().toString().matches("[0-9]{16}\\.log");
  }

  static Path file(Path directory, long number) {
    return directory.resolve(String.format(Locale.ROOT, "%016d.log", number));
  }

  /**
   * @throws StorageRefusedException if the file's header is damaged
   */
  static LogSegment open(Path file) throws IOException {
    byte[] header = new byte[FILE_HEADER];
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      in.readNBytes(header, 0, FILE_HEADER);
    }
    ByteBuffer fields = ByteBuffer.wrap(header);
    LogSegment segment = new LogSegment(file, fields.getLong(8), fields.getLong(16));
    if (!fields.equals(segment.header())) {
      throw StorageRefusedException.damage("the log " + file + " is damaged at byte 0");
    }
    return segment;
  }

  ByteBuffer header() {
    ByteBuffer header = ByteBuffer.allocate(FILE_HEADER);
    header.putLong(FORMAT).putLong(mark).putLong(firstFrame);
    return header.putLong(checksum(header.array(), header.position())).flip();
  }

  /**
   * Builds a frame's header.
   *
   * @param records the encoded pieces of the frame's records, including padding
   */
  ByteBuffer frameHeader(long number, List<byte[]> records) {
    ByteBuffer header = ByteBuffer.allocate(FRAME_HEADER);
    header.putLong(mark).putLong(number);
    header.putInt(RecordCodec.size(records));
    return header.putInt(checksum(header.array(), header.position(), records)).flip();
  }

  private static int checksum(byte[] bytes, int length) {
    return checksum(bytes, length, List.of());
  }

  private static int checksum(byte[] header, int length, List<byte[]> records) {
    CRC32C crc = new CRC32C();
    crc.update(header, 0, length);
    records.forEach(crc::update);
    return (int) crc.getValue();
  }

  Path file() {
    return file;
  }

  /** The file's sequence number in the log. */
  long number() {
    return number(file);
  }

  static long number(Path file) {
    return Long.parseLong(file.getFileName().toString().substring(0, 16));
  }

  long firstFrame() {
    return firstFrame;
  }

  /**
   * Whether the acceptor or the learner may still read a value from this file.
   *
   * @param votesFrom the first slot whose entry the acceptor needs
   */
  boolean isNeeded(long votesFrom, ChosenRange chosen) {
    return highestSlot >= votesFrom
        || (!chosen.isEmpty() && Math.max(highestSlot, highestLearned) >= chosen.from());
  }

  /** Creates the index of an empty file. The index stays cached while the caller references it. */
  SlotIndex beginIndex() {
    SlotIndex begun = new SlotIndex();
    index = new SoftReference<>(begun);
    return begun;
  }

  /** Indexes the entries of a durable frame, which makes them visible to reads. */
  void add(SlotIndex to, int place, List<DurableRecord> records) {
    lastPlace = Math.max(lastPlace, place);
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        long slot = accepted.entry().slot();
        to.put(slot, place);
        lowestSlot = Math.min(lowestSlot, slot);
        highestSlot = Math.max(highestSlot, slot);
      } else if (record instanceof DurableRecord.Learned learned) {
        to.learned().put(learned.slot(), place);
        lowestLearned = Math.min(lowestLearned, learned.slot());
        highestLearned = Math.max(highestLearned, learned.slot());
      }
    }
  }

  private SlotIndex index() throws IOException {
    SlotIndex held = index.get();
    return held == null ? read(records -> {}).index() : held;
  }

  /** The offset of the frame with a slot's latest entry in this file; -1 if there is none. */
  int place(long slot) throws IOException {
    return slot < lowestSlot || slot > highestSlot ? -1 : index().place(slot);
  }

  /** The offset of the frame with a slot's learned value in this file; -1 if there is none. */
  int placeOfLearned(long slot) throws IOException {
    return slot < lowestLearned || slot > highestLearned ? -1 : index().learned().place(slot);
  }

  /**
   * Returns the first slot at or after {@code slot} that has an entry in this file, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  long next(long slot) throws IOException {
    if (slot > highestSlot) {
      return Long.MAX_VALUE;
    }
    return slot <= lowestSlot ? lowestSlot : index().next(slot);
  }

  /** What follows the last intact frame in a file. */
  enum Rest {
    /** No frame with this file's random mark follows. */
    FREE,
    /** The beginning of a torn write follows, but no later frame does. */
    UNFINISHED,
    /** A later frame follows, which shows that the unreadable frame is corrupt. */
    LATER_FRAME
  }

  /**
   * @param end the offset after the last intact frame
   * @param nextFrame the number of the next frame
   */
  record Contents(SlotIndex index, int end, long nextFrame, Rest rest) {}

  /**
   * Reads all frames up to the first unreadable frame, and builds the index from them.
   *
   * @throws StorageFailure if a previously indexed frame is unreadable. An index without that frame
   *     would hide votes, and present an older entry as a slot's chosen value.
   */
  Contents read(Consumer<List<DurableRecord>> visitor) throws IOException {
    SlotIndex made = new SlotIndex();
    int required = lastPlace;
    long length = Files.size(file);
    int end = FILE_HEADER;
    long next = firstFrame;
    Frame frame;
    try (DataInputStream in = stream(end)) {
      for (frame = frame(in, length - end);
          frame != null && frame.number() == next;
          frame = frame(in, length - end)) {
        List<DurableRecord> records = RecordCodec.decode(frame.records());
        visitor.accept(records);
        add(made, end, records);
        end += FRAME_HEADER + frame.records().length;
        next++;
      }
    }
    if (end <= required) {
      throw damagedAt(end);
    }
    index = new SoftReference<>(made);
    boolean skips = frame != null && frame.number() > next;
    return new Contents(made, end, next, skips ? Rest.LATER_FRAME : rest(end, next));
  }

  RandomAccessFile open() throws IOException {
    requireFile();
    return new RandomAccessFile(file.toFile(), "r");
  }

  /** Distinguishes a missing file from a process that has run out of file descriptors. */
  private void requireFile() throws NoSuchFileException {
    if (!Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
  }

  /**
   * Reads one frame.
   *
   * @param in an open handle to this file
   */
  List<DurableRecord> read(RandomAccessFile in, int place) throws IOException {
    in.seek(place);
    Frame frame = frame(in, in.length() - place);
    if (frame == null) {
      throw damagedAt(place);
    }
    return RecordCodec.decode(frame.records());
  }

  private StorageFailure damagedAt(int place) {
    return new StorageFailure("the log " + file + " is damaged at byte " + place, null);
  }

  private DataInputStream stream(long from) throws IOException {
    requireFile();
    FileInputStream in = new FileInputStream(file.toFile());
    try {
      in.skipNBytes(from);
      return new DataInputStream(new BufferedInputStream(in, 1 << 16));
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private record Frame(long number, byte[] records) {}

  /**
   * Reads the next frame; returns null if it is unreadable.
   *
   * @param available the number of bytes left in the file
   */
  private @Nullable Frame frame(DataInput in, long available) throws IOException {
    if (available < FRAME_HEADER) {
      return null;
    }
    byte[] header = new byte[FRAME_HEADER];
    in.readFully(header);
    ByteBuffer fields = ByteBuffer.wrap(header);
    int length = fields.getInt(16);
    if (fields.getLong(0) != mark || length < 0 || length > available - FRAME_HEADER) {
      return null;
    }
    byte[] records = new byte[length];
    in.readFully(records);
    boolean isIntact = fields.getInt(20) == checksum(header, 20, List.of(records));
    return isIntact ? new Frame(fields.getLong(8), records) : null;
  }

  /**
   * Classifies the bytes after the last intact frame. Frames, and thus their marks and numbers, are
   * aligned to 8 bytes. The frame number at {@code end} is ignored, because a torn write may leave
   * a new mark in front of arbitrary old bytes.
   */
  private Rest rest(int end, long next) throws IOException {
    boolean isFree = true;
    try (DataInputStream in = stream(end)) {
      isFree = in.readLong() != mark;
      for (long before = 0; ; ) {
        long number = in.readLong();
        if (before == mark && number > next) {
          return Rest.LATER_FRAME;
        }
        isFree &= number != mark;
        before = number;
      }
    } catch (EOFException e) {
      return isFree ? Rest.FREE : Rest.UNFINISHED;
    }
  }
}
