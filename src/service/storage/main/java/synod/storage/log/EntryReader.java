package synod.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;

/**
 * Finds entries in the files of an acceptor's log. Caches the most recently read file and frame,
 * because they often contain the next entry too. Not thread-safe.
 */
final class EntryReader implements Closeable {
  private final List<LogSegment> segments;

  private @Nullable LogSegment segment;
  private @Nullable RandomAccessFile file;
  private int offset;
  private @Nullable List<DurableRecord> frame;

  /**
   * @param segments the log's files, in order
   */
  EntryReader(List<LogSegment> segments) {
    this.segments = segments;
  }

  /**
   * Returns the first slot at or after {@code slot} that has an entry, or {@link Long#MAX_VALUE} if
   * there is none.
   */
  long next(long slot) throws IOException {
    long next = Long.MAX_VALUE;
    for (LogSegment each : segments) {
      next = Math.min(next, each.next(slot));
    }
    return next;
  }

  /** The latest entry of a slot, null if there is none. */
  @Nullable Entry entry(long slot) throws IOException {
    for (int i = segments.size() - 1; i >= 0; i--) {
      int found = segments.get(i).offset(slot);
      if (found >= 0) {
        return latest(read(segments.get(i), found), slot);
      }
    }
    return null;
  }

  /** The value of a slot that the log records as chosen; null if its file has been deleted. */
  byte @Nullable [] chosen(long slot) throws IOException {
    for (LogSegment each : segments) {
      int found = each.offsetOfLearned(slot);
      if (found >= 0) {
        for (DurableRecord record : read(each, found)) {
          if (record instanceof DurableRecord.Learned learned && learned.slot() == slot) {
            return learned.value();
          }
        }
      }
    }
    Entry accepted = entry(slot);
    return accepted == null ? null : accepted.value();
  }

  private List<DurableRecord> read(LogSegment from, int at) throws IOException {
    if (file == null || from != segment) {
      close();
      file = from.open();
      segment = from;
      frame = null;
    }
    if (frame == null || at != offset) {
      frame = from.read(file, at);
      offset = at;
    }
    return frame;
  }

  private static @Nullable Entry latest(List<DurableRecord> frame, long slot) {
    Entry latest = null;
    for (DurableRecord record : frame) {
      if (record instanceof DurableRecord.Accepted accepted && accepted.entry().slot() == slot) {
        latest = accepted.entry();
      }
    }
    return latest;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
