package synod.store.mvcc;

import java.util.Iterator;

/**
 * An iterator that may need several steps of a {@link StepBudget} to find an element. {@link
 * #hasNext} and {@link #next} may be called only after {@link #isReady} has returned true, unless
 * the key space has no {@linkplain MvccView#withBudget budget}.
 */
public interface ResumableIterator<T> extends Iterator<T> {
  /** Searches for the next element or the end. Returns false if the search needs another step. */
  boolean isReady();
}
