package synod.etcd.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.server.read.Slices;
import synod.store.mvcc.Change;
import synod.store.mvcc.ChangeCursor;
import synod.store.mvcc.KeySpace;

/**
 * Finds where each group's changes are in a large revision. The revision is read in batches, and
 * the reader thread is free for other reads between two batches.
 */
final class SpanSearch implements Slices<Map<WatchGroup, Span>> {
  private final KeySpace keys;
  private final long revision;
  private final WatchIndex index;
  private final Map<WatchGroup, Span> spans = new HashMap<>();
  private int position;

  SpanSearch(KeySpace keys, long revision, WatchIndex index) {
    this.keys = keys;
    this.revision = revision;
    this.index = index;
  }

  @Override
  public long plan() {
    SortedChanges batch = new SortedChanges(nextBatch());
    for (WatchGroup group : index.candidates(batch)) {
      if (batch.concern(group)) {
        spans.merge(group, batch.span(group), Span::union);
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
  public Map<WatchGroup, Span> read() {
    return spans;
  }
}
