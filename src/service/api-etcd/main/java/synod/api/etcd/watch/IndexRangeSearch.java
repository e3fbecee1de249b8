package synod.api.etcd.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import synod.access.read.Slices;
import synod.store.mvcc.Change;
import synod.store.mvcc.ChangeCursor;
import synod.store.mvcc.MvccView;

/**
 * Finds where each group's changes are in a large revision. The revision is read in batches, and
 * the reader thread is free for other reads between two batches. The result is indexed by {@link
 * WatchGroup#number}, so that it retains no group whose watches have been cancelled.
 */
final class IndexRangeSearch implements Slices<Map<Long, ChangeIndexRange>> {
  private final MvccView keys;
  private final long revision;
  private final Supplier<WatchIndex> index;
  private final long firstUnseen;
  private final Map<Long, ChangeIndexRange> spans = new HashMap<>();
  private int position;

  /**
   * @param index supplies the latest index, on any thread
   * @param firstUnseen groups with this number or a higher one are ignored
   */
  IndexRangeSearch(MvccView keys, long revision, Supplier<WatchIndex> index, long firstUnseen) {
    this.keys = keys;
    this.revision = revision;
    this.index = index;
    this.firstUnseen = firstUnseen;
  }

  @Override
  public long plan() {
    SortedChanges batch = new SortedChanges(nextBatch());
    for (WatchGroup group : index.get().candidates(batch)) {
      if (group.number() < firstUnseen && batch.concern(group)) {
        spans.merge(group.number(), batch.span(group), ChangeIndexRange::union);
      }
    }
    position += batch.size();
    return batch.size() == 0 ? 0 : UNPLANNED;
  }

  private List<LoadedChange> nextBatch() {
    List<LoadedChange> batch = new ArrayList<>();
    long bytes = 0;
    try (ChangeCursor cursor = keys.changes(revision, position)) {
      for (Change change = cursor.next();
          change != null && change.version().modRevision() == revision && bytes < TARGET_BYTES;
          change = cursor.next()) {
        LoadedChange unloaded = new LoadedChange(change, LoadedChange.Need.NOTHING);
        batch.add(unloaded);
        bytes += unloaded.bytes();
      }
    }
    return batch;
  }

  @Override
  public boolean isLast() {
    return true;
  }

  @Override
  public Map<Long, ChangeIndexRange> read() {
    return spans;
  }
}
