package synod.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Query;

/**
 * Passes {@link ReadView}s from the state machine to readers. Thread-safe.
 *
 * <p>The data for a write's response, such as the ranges that a transaction reads, is available in
 * any later view until compacted history is deleted. The state machine therefore publishes a view
 * after each compaction, before the deletion begins. That view is retained as long as an earlier
 * write is waiting for its response.
 *
 * <p>Invariant: an open {@link Reservation} can provide a view for any slot applied after the
 * reservation was made. The view contains everything that was readable at the start of that slot,
 * unless retaining it would have exceeded {@link #MAX_RETAINED_BYTES}.
 *
 * <p>Invariant: {@link #pin} never returns an older view than it has returned before. A state that
 * is reopened after a disk failure lacks its unflushed commits, so there is no view until those
 * slots have been applied again.
 */
public final class ReadViews implements AutoCloseable {
  /**
   * The limit on the heap that only the retained views use. A write can wait for a minute, and each
   * compaction in that time could otherwise retain another copy of the key index.
   */
  private static final long MAX_RETAINED_BYTES = 2 << 20;

  /** The approximate heap of a view, with its own path through the key index. */
  private static final long VIEW_BYTES = 2 << 10;

  private @Nullable ReadView latest;

  /** The highest slot of any view that has been published. */
  private long highestSlot;

  private MemberAttributes attributes = MemberAttributes.NONE;

  /** The number of compactions that have been published. */
  private long compactions;

  /** The views published directly after recent compactions, oldest first. */
  private final Deque<ReadView> retained = new ArrayDeque<>();

  /** The open reservations, oldest first. */
  private final Set<Reservation> reservations = new LinkedHashSet<>();

  /**
   * Takes ownership of the next view.
   *
   * @param hasCompacted whether the view's last entry compacted the history
   */
  synchronized void publish(ReadView view, boolean hasCompacted) {
    if (view.applied() < highestSlot) {
      view.close();
      close();
      return;
    }
    highestSlot = view.applied();
    attributes = view.attributes();
    if (latest != null) {
      latest.close();
    }
    latest = view;
    if (hasCompacted) {
      compactions++;
      retained.add(view.pin());
      releaseUnneeded();
    }
    releaseExcess(view);
  }

  /** Releases the oldest retained views that exceed {@link #MAX_RETAINED_BYTES}. */
  private void releaseExcess(ReadView newest) {
    long bytes = 0;
    ReadView later = newest;
    for (Iterator<ReadView> older = retained.descendingIterator(); older.hasNext(); ) {
      ReadView view = older.next();
      bytes += VIEW_BYTES + view.heapBeyond(later);
      later = view;
      if (bytes > MAX_RETAINED_BYTES) {
        older.remove();
        view.close();
      }
    }
  }

  /** The members' attributes at the highest slot, which remain known while there is no view. */
  public synchronized MemberAttributes attributes() {
    return attributes;
  }

  /** How far the latest view has come. */
  public record Position(long applied, long revision, long compacted, Restores restores) {
    public Query.RevisionsAnswer revisions() {
      return new Query.RevisionsAnswer(compacted, revision);
    }

    /**
     * Whether the given past revision was skipped when this store was restored from a backup. A
     * client can only have obtained such a revision from the original cluster, where it may have
     * seen changes that this store lacks. See {@link Renumbering}.
     */
    public boolean wasSkippedByRestore(long aRevision) {
      return restores.leftOut(aRevision);
    }
  }

  /** Returns the position of the view that {@link #pin} would return now; null if there is none. */
  public synchronized @Nullable Position position() {
    return latest == null ? null : latest.position();
  }

  /** Whether {@link #pin} would return a view now. */
  public synchronized boolean hasView() {
    return latest != null;
  }

  /** Returns the latest view, which the caller must close; null if there is none. */
  public synchronized @Nullable ReadView pin() {
    return latest == null ? null : latest.pin();
  }

  /** Reserves the data for the response to a write. Call this before submitting the write. */
  public synchronized Reservation reserve() {
    Reservation reservation = new Reservation(compactions);
    reservations.add(reservation);
    return reservation;
  }

  /**
   * Passes a new {@linkplain #reserve reservation} to {@code work}, which must arrange to close it.
   * If {@code work} throws, this method closes it.
   */
  public <T> T reserveFor(Function<Reservation, T> work) {
    Reservation reservation = reserve();
    try {
      return work.apply(reservation);
    } catch (RuntimeException | Error e) {
      reservation.close();
      throw e;
    }
  }

  private void releaseUnneeded() {
    long needed =
        reservations.isEmpty() ? 0 : compactions - reservations.iterator().next().compactionsBefore;
    while (retained.size() > needed) {
      retained.remove().close();
    }
  }

  /**
   * Makes all views unavailable until the next view is published. Views that readers have already
   * pinned remain usable.
   */
  @Override
  public synchronized void close() {
    retained.forEach(ReadView::close);
    retained.clear();
    if (latest != null) {
      latest.close();
      latest = null;
    }
  }

  /** Like {@link #close}, but also discards all views that are published later. */
  public synchronized void closePermanently() {
    highestSlot = Long.MAX_VALUE;
    close();
  }

  /** While open, prevents compaction from deleting the data needed for one write's response. */
  public final class Reservation implements AutoCloseable {
    private final long compactionsBefore;

    private Reservation(long compactionsBefore) {
      this.compactionsBefore = compactionsBefore;
    }

    /**
     * Returns a view for the response, which the caller must close; null if none is published. The
     * view may lack the data if the write is a retry of one that was applied earlier, if much has
     * changed since a later compaction, or if this replica skipped the slot by installing a
     * snapshot.
     *
     * @param slot the slot in which the write was applied
     */
    public @Nullable ReadView pin(long slot) {
      synchronized (ReadViews.this) {
        for (ReadView view : retained) {
          if (view.applied() >= slot) {
            return view.pin();
          }
        }
        return ReadViews.this.pin();
      }
    }

    @Override
    public void close() {
      synchronized (ReadViews.this) {
        reservations.remove(this);
        releaseUnneeded();
      }
    }
  }
}
