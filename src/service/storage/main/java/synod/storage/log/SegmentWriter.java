package synod.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import synod.paxos.DurableRecord;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;
import synod.storage.file.TransientStorageFailure;

/**
 * Writes the last file of a log. Not thread-safe.
 *
 * <p>A sync is faster if the file's blocks are already allocated, so a {@link SpareFiles spare
 * file} is reused if possible. Otherwise a new file is prefilled with zeros, provided that writes
 * are small. Under heavy load the file instead grows as frames are appended, so that each byte is
 * written only once.
 */
final class SegmentWriter implements Closeable {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Maximum average frame size at which the faster syncs justify prefilling a file with zeros. */
  static final int SMALL_FRAME_BYTES = 16 << 10;

  /**
   * Zeros are written one page at a time. Linux caches a larger write in larger units (folios), and
   * a small frame would then dirty a whole unit.
   */
  private static final int PAGE_BYTES = 4 << 10;

  /** A direct buffer, because the channel would make an extra copy of a heap buffer. */
  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(256 << 10));

  private final LogSegment segment;
  private final FileChannel channel;
  private final SlotIndex index;

  /** The offset and number of the next frame. */
  private int end;

  private long nextFrame;

  /** No frame is appended beyond this offset. */
  private final int capacity;

  /** The file's size when it was opened for appends. A write beyond it needs free disk space. */
  private long allocated;

  private SegmentWriter(
      LogSegment segment,
      FileChannel channel,
      SlotIndex index,
      int end,
      long nextFrame,
      int capacity) {
    this.segment = segment;
    this.channel = channel;
    this.index = index;
    this.end = end;
    this.nextFrame = nextFrame;
    this.capacity = capacity;
  }

  /**
   * Creates a new file. If this fails, the log is unchanged and the call may be repeated.
   *
   * @param frames the initial frames, which are durable on return
   * @param bytes the file's capacity, unless the frames need more
   * @param fills whether to allocate all of the capacity now
   */
  static SegmentWriter create(
      Path file,
      SpareFiles spares,
      long firstFrame,
      List<List<DurableRecord>> frames,
      int bytes,
      boolean fills)
      throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    spares.moveTo(temporary);
    FileChannel channel =
        FileChannel.open(temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      LogSegment segment = new LogSegment(file, RANDOM.nextLong(), firstFrame);
      SegmentWriter writer =
          new SegmentWriter(
              segment, channel, segment.beginIndex(), LogSegment.FILE_HEADER, firstFrame, bytes);
      writer.drain(BUFFER.get().clear().put(segment.header()), 0);
      for (List<DurableRecord> frame : frames) {
        int offset = writer.end;
        writer.write(RecordCodec.encode(frame));
        segment.add(writer.index, offset, frame);
      }
      writer.fillAndSync(channel.size(), fills ? bytes : 0);
      DurableFiles.renameDurably(temporary, file);
      return writer;
    } catch (IOException | RuntimeException e) {
      channel.close();
      Files.deleteIfExists(temporary);
      throw e;
    }
  }

  /**
   * Resumes writing after a file's last intact frame, after erasing any torn write, whose stamps
   * would make a later torn write look complete. The existing frames are durable on return.
   */
  static SegmentWriter resume(LogSegment segment, LogSegment.Contents found, int bytes)
      throws IOException {
    FileChannel channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE);
    try {
      SegmentWriter writer =
          new SegmentWriter(segment, channel, found.index(), found.end(), found.nextFrame(), bytes);
      writer.fillAndSync(found.end(), found.tail() == LogSegment.Tail.FREE ? 0 : channel.size());
      return writer;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Writes zeros to a range of the file, which may be empty, and syncs the file. */
  private void fillAndSync(long from, long to) throws IOException {
    ByteBuffer buffer = BUFFER.get().clear();
    byte[] zeros = new byte[PAGE_BYTES];
    for (long at = from; at < to; ) {
      at = drain(buffer.put(zeros, 0, (int) Math.min(PAGE_BYTES - at % PAGE_BYTES, to - at)), at);
    }
    channel.force(true);
    allocated = channel.size();
  }

  /** Whether this file's frames are so small that syncing them costs more than writing them. */
  boolean hasSmallFrames() {
    return end <= (nextFrame - segment.firstFrame()) * SMALL_FRAME_BYTES;
  }

  LogSegment segment() {
    return segment;
  }

  /** The number that the next frame will have. */
  long nextFrame() {
    return nextFrame;
  }

  /**
   * Appends a frame, which is durable and visible to reads on return.
   *
   * @return false if it does not fit, in which case nothing is written
   * @throws TransientStorageFailure if the file cannot grow; the log is unchanged in that case
   */
  boolean append(List<DurableRecord> records) throws IOException {
    List<byte[]> pieces = RecordCodec.encode(records);
    long frameEnd = Frames.end(end, RecordCodec.size(pieces));
    if (frameEnd > capacity) {
      return false;
    }
    int offset = end;
    try {
      write(pieces);
    } catch (IOException e) {
      if (frameEnd <= allocated) {
        throw e;
      }
      // The disk is probably full. Earlier frames are safe, since no sync has failed.
      channel.truncate(offset);
      allocated = offset;
      throw new TransientStorageFailure(
          "cannot extend " + segment.file() + ": " + Causes.message(e), e);
    }
    channel.force(false);
    segment.add(index, offset, records);
    return true;
  }

  private void write(List<byte[]> pieces) throws IOException {
    Output output = new Output();
    segment.frames().write(end, nextFrame, pieces, output);
    end = Math.toIntExact(drain(output.buffer, output.at));
    nextFrame++;
  }

  /**
   * Writes a large frame in several calls. Each call ends at a sector boundary, so that a process
   * that is killed between two calls leaves no sector half written.
   */
  private final class Output implements Frames.Sink {
    private final ByteBuffer buffer = BUFFER.get().clear();
    private long at = end;

    @Override
    public ByteBuffer nextSector() throws IOException {
      if (buffer.remaining() < Frames.SECTOR) {
        at = drain(buffer, at);
      }
      return buffer;
    }
  }

  /**
   * Writes and clears the buffer.
   *
   * @return the file offset after the written bytes
   */
  private long drain(ByteBuffer buffer, long from) throws IOException {
    long at = from;
    buffer.flip();
    while (buffer.hasRemaining()) {
      at += channel.write(buffer, at);
    }
    buffer.clear();
    return at;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
