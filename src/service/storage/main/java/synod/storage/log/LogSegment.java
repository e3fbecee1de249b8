package synod.storage.log;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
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
import synod.paxos.DurableRecord;
import synod.paxos.learner.ChosenRange;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;

/**
 * One file of an acceptor's log: a header, one frame per write, and then either nothing, zeros, or
 * what a previous use of the file has left (see {@link SegmentWriter}).
 *
 * <p>The header consists of {@link #FORMAT}, a random mark, the number of the first frame and a
 * checksum, 8 bytes each. {@link Frames} describes the frames.
 *
 * <p>Frames are numbered consecutively across all files, and each is durable before the next is
 * written. A frame that lacks a sector but is followed by a later frame was therefore acknowledged,
 * and is damaged. A client's value cannot be mistaken for a later frame, because the mark is
 * random.
 *
 * <p>Invariant: every use of a file has a new mark, which is durable before the file gets its name.
 * The frames of a previous use are therefore neither frames nor signs of damage.
 *
 * <p>Any thread may read. {@link SegmentWriter} does the writing.
 */
final class LogSegment {
  static final int FILE_HEADER = 4 * Long.BYTES;

  /** The magic number: the ASCII bytes of "SYNODLOG". */
  private static final long FORMAT = 0x53594e4f444c4f47L;

  private final Path file;
  private final Frames frames;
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
  private volatile int lastOffset;

  /** The slot index. It is rebuilt from the file if the garbage collector has cleared it. */
  private volatile SoftReference<SlotIndex> index = new SoftReference<>(null);

  LogSegment(Path file, long mark, long firstFrame) {
    this.file = file;
    this.frames = new Frames(mark);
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
    header.putLong(FORMAT).putLong(frames.mark()).putLong(firstFrame);
    return header.putLong(Frames.checksum(header.array(), header.position())).flip();
  }

  Frames frames() {
    return frames;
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
  void add(SlotIndex to, int offset, List<DurableRecord> records) {
    lastOffset = Math.max(lastOffset, offset);
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        long slot = accepted.entry().slot();
        to.put(slot, offset);
        lowestSlot = Math.min(lowestSlot, slot);
        highestSlot = Math.max(highestSlot, slot);
      } else if (record instanceof DurableRecord.Learned learned) {
        to.learned().put(learned.slot(), offset);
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
  int offset(long slot) throws IOException {
    return slot < lowestSlot || slot > highestSlot ? -1 : index().offset(slot);
  }

  /** The offset of the frame with a slot's learned value in this file; -1 if there is none. */
  int offsetOfLearned(long slot) throws IOException {
    return slot < lowestLearned || slot > highestLearned ? -1 : index().learned().offset(slot);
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
  enum Tail {
    /** Nothing was written after it in this use of the file. */
    FREE,
    /** Parts of a torn write follow, but no later frame does. */
    TORN,
    /** A frame follows that was written completely and can no longer be read. */
    DAMAGED
  }

  /**
   * @param end the offset after the last intact frame
   * @param nextFrame the number of the next frame
   */
  record Contents(SlotIndex index, int end, long nextFrame, Tail tail) {}

  /**
   * Reads all frames up to the first unreadable frame, and builds the index from them.
   *
   * @throws StorageFailure if a previously indexed frame is unreadable. An index without that frame
   *     would hide votes, and present an older entry as a slot's chosen value.
   */
  Contents read(Consumer<List<DurableRecord>> visitor) throws IOException {
    SlotIndex made = new SlotIndex();
    int required = lastOffset;
    long length = Files.size(file);
    int end = FILE_HEADER;
    long next = firstFrame;
    Frames.ReadResult found;
    try (DataInputStream in = stream(end)) {
      for (found = frames.read(in, end, length);
          found instanceof Frames.Intact frame && frame.number() == next;
          found = frames.read(in, end, length)) {
        List<DurableRecord> records = RecordCodec.decode(frame.records());
        visitor.accept(records);
        add(made, end, records);
        end = frame.end();
        next++;
      }
    }
    if (end <= required) {
      throw damagedAt(end);
    }
    index = new SoftReference<>(made);
    // A file gets its name only after its first frame is durable.
    boolean mayBeTorn = found == Frames.Unreadable.UNWRITTEN && next > firstFrame;
    return new Contents(made, end, next, mayBeTorn ? tail(end, next) : Tail.DAMAGED);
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
  List<DurableRecord> read(RandomAccessFile in, int offset) throws IOException {
    in.seek(offset);
    if (frames.read(in, offset, in.length()) instanceof Frames.Intact frame) {
      return RecordCodec.decode(frame.records());
    }
    throw damagedAt(offset);
  }

  private StorageFailure damagedAt(int offset) {
    return StorageFailure.damage("the log " + file + " is damaged at byte " + offset);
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

  /** Classifies the bytes from an unwritten or torn frame to the end of the file. */
  private Tail tail(int end, long next) throws IOException {
    boolean isFree = true;
    ByteBuffer header = ByteBuffer.allocate(Frames.HEADER);
    try (DataInputStream in = stream(end)) {
      while (in.readNBytes(header.array(), 0, Frames.HEADER) == Frames.HEADER) {
        long first = header.getLong(0);
        if (first == frames.mark() && header.getLong(Long.BYTES) > next) {
          return Tail.DAMAGED;
        }
        isFree &= first != frames.mark() && first != frames.stamp();
      }
    }
    return isFree ? Tail.FREE : Tail.TORN;
  }
}
