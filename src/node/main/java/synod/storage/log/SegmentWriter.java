package synod.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import synod.paxos.DurableRecord;
import synod.storage.file.DurableFiles;

/** Writes the last file of an acceptor's log. For one thread at a time. */
final class SegmentWriter implements Closeable {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final LogSegment segment;
  private final FileChannel channel;
  private final SlotIndex index;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);

  /** Where the next frame begins, and its number. */
  private int end;

  private long nextFrame;

  /** The file's size. Nothing is written beyond it. */
  private long capacity;

  private SegmentWriter(
      LogSegment segment, FileChannel channel, SlotIndex index, int end, long nextFrame) {
    this.segment = segment;
    this.channel = channel;
    this.index = index;
    this.end = end;
    this.nextFrame = nextFrame;
  }

  /**
   * Creates a new file. If this fails, the log is unchanged and the call may be repeated.
   *
   * @param frames the initial frames, which are durable on return
   * @param bytes the file's size, unless the frames need more
   */
  static SegmentWriter create(
      Path directory, long number, long firstFrame, List<List<DurableRecord>> frames, int bytes)
      throws IOException {
    Path file = LogSegment.file(directory, number);
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    FileChannel channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE);
    try {
      LogSegment segment = new LogSegment(file, RANDOM.nextLong(), firstFrame);
      SegmentWriter writer =
          new SegmentWriter(
              segment, channel, segment.beginIndex(), LogSegment.FILE_HEADER, firstFrame);
      writer.buffer.put(segment.header());
      writer.writeBuffer(0);
      for (List<DurableRecord> frame : frames) {
        int place = writer.end;
        writer.write(RecordCodec.encode(frame));
        segment.add(writer.index, place, frame);
      }
      writer.allocate(bytes);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(directory);
      return writer;
    } catch (IOException | RuntimeException e) {
      channel.close();
      Files.deleteIfExists(temporary);
      throw e;
    }
  }

  /**
   * Resumes writing after a file's last intact frame, overwriting any incomplete write. The
   * existing frames are durable on return.
   */
  static SegmentWriter resume(LogSegment segment, LogSegment.Contents found) throws IOException {
    FileChannel channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE);
    try {
      SegmentWriter writer =
          new SegmentWriter(segment, channel, found.index(), found.end(), found.nextFrame());
      if (found.rest() == LogSegment.Rest.FREE) {
        writer.capacity = channel.size();
        channel.force(true);
      } else {
        writer.allocate(channel.size());
      }
      return writer;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Pads the file with zeros and syncs it. */
  private void allocate(long bytes) throws IOException {
    byte[] zeros = new byte[buffer.capacity()];
    long at = end;
    while (at < bytes) {
      buffer.put(zeros, 0, (int) Math.min(zeros.length, bytes - at));
      at = writeBuffer(at);
    }
    channel.force(true);
    capacity = at;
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
   */
  boolean append(List<DurableRecord> records) throws IOException {
    List<byte[]> pieces = RecordCodec.encode(records);
    if (end + LogSegment.FRAME_HEADER + RecordCodec.size(pieces) > capacity) {
      return false;
    }
    int place = end;
    write(pieces);
    channel.force(false);
    segment.add(index, place, records);
    return true;
  }

  private void write(List<byte[]> pieces) throws IOException {
    buffer.put(segment.frameHeader(nextFrame, pieces));
    long at = end;
    for (byte[] piece : pieces) {
      for (int from = 0; from < piece.length; ) {
        int length = Math.min(buffer.remaining(), piece.length - from);
        buffer.put(piece, from, length);
        from += length;
        if (!buffer.hasRemaining()) {
          at = writeBuffer(at);
        }
      }
    }
    end = Math.toIntExact(writeBuffer(at));
    nextFrame++;
  }

  /**
   * @return the file offset after the written bytes
   */
  private long writeBuffer(long from) throws IOException {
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
