package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;

/**
 * Adds up the keys and the history under a prefix, and finds the largest groups of keys. A group is
 * a folder, which contains the keys that agree up to their next slash, or a key in no folder.
 *
 * <p>The scan visits the keys in order and follows each key's history backwards, so a group is
 * complete when the next one begins. The sums are therefore exact, although only the largest groups
 * are in memory. No values are read. Not thread-safe; may block on disk I/O.
 *
 * <p>Invariant: once the scan has ended, {@link #total} is the sum of {@link #largest} and {@link
 * #others}.
 */
public final class PrefixUsage {
  /** Maximum length of a group's name. Longer names are divided as if they had a slash there. */
  public static final int MAX_NAME_BYTES = 256;

  /** The work of one step. Visiting a key in the index costs one unit. */
  static final int UNITS_PER_STEP = 16_384;

  /** The cost of reading a change from the disk, in addition to one unit per KiB of its key. */
  static final int UNITS_PER_READ = 64;

  private static final Comparator<Group> LARGEST_FIRST =
      Comparator.comparingLong((Group group) -> -group.size().bytes() - group.size().historyBytes())
          .thenComparing(Group::name, Arrays::compareUnsigned);

  /**
   * The size of some keys, without compression or the overhead of storage.
   *
   * @param keys the number of keys that exist
   * @param bytes the length of those keys and of their values
   * @param oldVersions the number of overwritten or deleted versions that are not compacted
   * @param historyBytes the length of the keys and values of those versions. A value that a later
   *     version kept is counted with that version
   */
  public record Amount(long keys, long bytes, long oldVersions, long historyBytes) {
    static final Amount NONE = new Amount(0, 0, 0, 0);

    Amount plus(Amount other) {
      return new Amount(
          keys + other.keys,
          bytes + other.bytes,
          oldVersions + other.oldVersions,
          historyBytes + other.historyBytes);
    }
  }

  /**
   * A folder or a single key.
   *
   * @param name the bytes that follow the scanned prefix. A folder that contains only one folder
   *     has the name of both
   */
  public record Group(byte[] name, boolean isFolder, Amount size) {}

  private final MvccView keys;
  private final int prefixLength;
  private final KeyRange range;
  private final int limit;
  private final PriorityQueue<Group> largest = new PriorityQueue<>(LARGEST_FIRST.reversed());
  private Amount total = Amount.NONE;
  private Amount others = Amount.NONE;
  private long otherGroups;

  /** The group that is being added up; null if there is none. */
  private @Nullable OpenGroup open;

  /** The key at which the scan of the index continues; null once the scan has reached the end. */
  private byte @Nullable [] nextKey;

  /** The version in the open group whose predecessor must be counted next; null if none. */
  private @Nullable KeyVersion replacing;

  private int unitsLeft;

  /**
   * @param limit the number of groups that are reported individually, at least 1
   */
  public PrefixUsage(MvccView keys, byte[] prefix, int limit) {
    this.keys = keys;
    this.limit = limit;
    prefixLength = prefix.length;
    range = KeyRange.withPrefix(prefix);
    nextKey = range.key();
  }

  /** Does a bounded amount of work, and returns true once the results are complete. */
  public boolean step() {
    unitsLeft = UNITS_PER_STEP;
    byte[] from = nextKey;
    if (!countHistory()) {
      return false;
    }
    if (from != null) {
      nextKey = null;
      keys.visitWithTombstones(new KeyRange(from, range.end()), this::count);
    }
    if (nextKey != null || replacing != null) {
      return false;
    }
    closeGroup();
    return true;
  }

  private boolean count(KeyVersion latest) {
    byte[] key = latest.key();
    if (unitsLeft <= 0) {
      nextKey = key;
      return false;
    }
    unitsLeft--;
    if (open == null || !open.contains(key)) {
      closeGroup();
      open = new OpenGroup(key);
    }
    open.last = key;
    if (!latest.isDeleted()) {
      open.add(new Amount(1, (long) key.length + latest.valueBytes(), 0, 0));
    }
    replacing = latest;
    // If the history is incomplete, the step has no units left and ends before the next key.
    countHistory();
    return true;
  }

  /** Counts the earlier versions of the current key. Returns false if the step ended first. */
  private boolean countHistory() {
    while (replacing != null
        && replacing.modRevision() > keys.compactedThrough()
        && !RevisionSkipList.isFirst(replacing)) {
      if (unitsLeft <= 0) {
        return false;
      }
      long keyBytes = replacing.key().length;
      unitsLeft -= UNITS_PER_READ + (int) (keyBytes >> 10);
      Change change = keys.changeThatMade(replacing);
      if (change.previous() != null) {
        KeyVersion freed = change.obsoleteValue();
        long valueBytes = freed == null ? 0 : freed.valueBytes();
        requireNonNull(open).add(new Amount(0, 0, 1, keyBytes + valueBytes));
      }
      replacing = change.replaced();
    }
    replacing = null;
    return true;
  }

  private void closeGroup() {
    if (open != null) {
      total = total.plus(open.size);
      largest.add(open.toGroup());
      open = null;
    }
    if (largest.size() > limit) {
      others = others.plus(largest.remove().size());
      otherGroups++;
    }
  }

  /** The largest groups by the sum of their bytes and their history, in descending order. */
  public List<Group> largest() {
    return largest.stream().sorted(LARGEST_FIRST).toList();
  }

  /** The number of groups that are not among the largest. */
  public long otherGroups() {
    return otherGroups;
  }

  /** The sum of the groups that are not among the largest. */
  public Amount others() {
    return others;
  }

  public Amount total() {
    return total;
  }

  private final class OpenGroup {
    private final byte[] first;

    /** The length of the folder's prefix; 0 if the group is a single key. */
    private final int folderLength;

    private byte[] last;
    private Amount size = Amount.NONE;

    OpenGroup(byte[] key) {
      first = key;
      last = key;
      int end = prefixLength;
      while (end < key.length && !endsFolder(end)) {
        end++;
      }
      folderLength = end < key.length ? end + 1 : 0;
    }

    private boolean endsFolder(int index) {
      return first[index] == '/' || index == prefixLength + MAX_NAME_BYTES - 1;
    }

    boolean contains(byte[] key) {
      return folderLength > 0
          && key.length >= folderLength
          && Arrays.equals(key, prefixLength, folderLength, first, prefixLength, folderLength);
    }

    void add(Amount more) {
      size = size.plus(more);
    }

    Group toGroup() {
      if (folderLength == 0) {
        return new Group(Arrays.copyOfRange(first, prefixLength, first.length), false, size);
      }
      // The keys are sorted, so all of them share what the first and the last key share.
      int end = folderLength;
      int bound = Math.min(prefixLength + MAX_NAME_BYTES, Math.min(first.length, last.length));
      for (int i = folderLength; i < bound && first[i] == last[i]; i++) {
        end = first[i] == '/' ? i + 1 : end;
      }
      return new Group(Arrays.copyOfRange(first, prefixLength, end), true, size);
    }
  }
}
