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
import synod.paxos.DurableRecord;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;

/**
 * One file of an acceptor's log: a header, then a frame for each write, then zeros. The file has
 * its full size from the beginning, so that a write changes no more than the data that it adds, and
 * is synced faster.
 *
 * <p>The header is {@link #FORMAT}, a random mark, the number of the first frame, and a checksum,
 * of 8 bytes each. A frame is the file's mark (8 bytes), its own number (8), the length of its
 * records (4), a checksum (4), and the records, filled up with zeros to a multiple of 8 bytes.
 *
 * <p>Frames are numbered without a gap through all files of a log, and each is durable before the
 * next one is written. That tells what a frame is that can't be read: if a later one stands behind
 * it, it was acknowledged and is damaged; if none does, it may never have been finished. A value
 * that a client chose can't pass for a later frame, since the mark is random.
 *
 * <p>Any thread may read. {@link SegmentWriter} writes.
 */
final class LogSegment {
  static final int FILE_HEADER = 4 * Long.BYTES;
  static final int FRAME_HEADER = 3 * Long.BYTES;

  /** "SYNODLOG", read as a number. */
  private static final long FORMAT = 0x53594e4f444c4f47L;

  private final Path file;
  private final long mark;
  private final long firstFrame;

  // The lowest and the highest slot that the file has an entry of.
  private volatile long lowestSlot = Long.MAX_VALUE;

  private volatile long highestSlot;

  /** Made anew from the file after memory was short. */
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
      throw new StorageRefusedException("the log " + file + " is damaged at byte 0");
    }
    return segment;
  }

  ByteBuffer header() {
    ByteBuffer header = ByteBuffer.allocate(FILE_HEADER);
    header.putLong(FORMAT).putLong(mark).putLong(firstFrame);
    return header.putLong(checksum(header.array(), header.position())).flip();
  }

  /**
   * A frame's header.
   *
   * @param records the pieces of its records, filled up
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

  /** Its place in the order of the log's files. */
  long number() {
    return Long.parseLong(file.getFileName().toString().substring(0, 16));
  }

  long firstFrame() {
    return firstFrame;
  }

  /** 0 if the file has no entry. */
  long highestSlot() {
    return highestSlot;
  }

  /** The index of a file that has no frame yet. It is kept for as long as the caller holds it. */
  SlotIndex beginIndex() {
    SlotIndex begun = new SlotIndex();
    index = new SoftReference<>(begun);
    return begun;
  }

  /** Lets reads find the entries of a frame, which is durable. */
  void add(SlotIndex to, int place, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        long slot = accepted.entry().slot();
        to.put(slot, place);
        lowestSlot = Math.min(lowestSlot, slot);
        highestSlot = Math.max(highestSlot, slot);
      }
    }
  }

  private SlotIndex index() throws IOException {
    SlotIndex held = index.get();
    return held == null ? read(records -> {}).index() : held;
  }

  /** The place of a slot's latest entry in this file, -1 if there is none. */
  int place(long slot) throws IOException {
    return slot < lowestSlot || slot > highestSlot ? -1 : index().place(slot);
  }

  /** The first slot with an entry here from this one on, {@link Long#MAX_VALUE} if none has. */
  long next(long slot) throws IOException {
    if (slot > highestSlot) {
      return Long.MAX_VALUE;
    }
    return slot <= lowestSlot ? lowestSlot : index().next(slot);
  }

  /** The rest of a file, behind its last intact frame. */
  enum Rest {
    /** Nothing but zeros. */
    FREE,
    /** A torn write: bytes that aren't a frame, and no later frame. */
    UNFINISHED,
    /** A later frame. */
    LATER_FRAME
  }

  /**
   * @param end behind the last intact frame
   * @param nextFrame the number behind the last one's
   */
  record Contents(SlotIndex index, int end, long nextFrame, Rest rest) {}

  /** Reads all frames, up to the first that can't be read, and makes the index from them. */
  Contents read(Consumer<List<DurableRecord>> visitor) throws IOException {
    SlotIndex made = new SlotIndex();
    long length = Files.size(file);
    int end = FILE_HEADER;
    long next = firstFrame;
    try (DataInputStream in = stream(end)) {
      for (Frame frame = frame(in, length - end);
          frame != null && frame.number() == next;
          frame = frame(in, length - end)) {
        List<DurableRecord> records = RecordCodec.decode(frame.records());
        visitor.accept(records);
        add(made, end, records);
        end += FRAME_HEADER + frame.records().length;
        next++;
      }
    }
    index = new SoftReference<>(made);
    return new Contents(made, end, next, rest(end, next));
  }

  RandomAccessFile open() throws IOException {
    requireFile();
    return new RandomAccessFile(file.toFile(), "r");
  }

  /** Else one couldn't tell a missing file from a process that may open no more. */
  private void requireFile() throws NoSuchFileException {
    if (!Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
  }

  /**
   * Reads one frame.
   *
   * @param in this file, opened
   */
  List<DurableRecord> read(RandomAccessFile in, int place) throws IOException {
    in.seek(place);
    Frame frame = frame(in, in.length() - place);
    if (frame == null) {
      throw new StorageFailure("the log " + file + " is damaged at byte " + place, null);
    }
    return RecordCodec.decode(frame.records());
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
   * Null if it can't be read.
   *
   * @param available the number of bytes up to the file's end
   */
  private Frame frame(DataInput in, long available) throws IOException {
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

  /** Every frame begins at a multiple of 8 bytes, so its mark and number do. */
  private Rest rest(int end, long next) throws IOException {
    boolean isFree = true;
    try (DataInputStream in = stream(end)) {
      for (long before = 0; ; ) {
        long number = in.readLong();
        if (before == mark && number > next) {
          return Rest.LATER_FRAME;
        }
        isFree &= number == 0;
        before = number;
      }
    } catch (EOFException e) {
      return isFree ? Rest.FREE : Rest.UNFINISHED;
    }
  }
}
