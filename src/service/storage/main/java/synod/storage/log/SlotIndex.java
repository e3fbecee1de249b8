package synod.storage.log;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps each slot to the offset of its latest entry in one log file. Thread-safe. Optimized for
 * slots that arrive in order: any other insertion shifts the later slots.
 */
final class SlotIndex {
  private long[] slots = new long[64];
  private int[] offsets = new int[64];
  private int size;
  private @Nullable SlotIndex learned;

  /**
   * Returns the index of the learned values in the same file. Learned values are stored separately
   * from the acceptor's entries.
   */
  synchronized SlotIndex learned() {
    if (learned == null) {
      learned = new SlotIndex();
    }
    return learned;
  }

  /** Sets the offset of the slot's entry, replacing any earlier offset. */
  synchronized void put(long slot, int offset) {
    int at = find(slot);
    if (at == size || slots[at] != slot) {
      if (size == slots.length) {
        slots = Arrays.copyOf(slots, 2 * size);
        offsets = Arrays.copyOf(offsets, 2 * size);
      }
      System.arraycopy(slots, at, slots, at + 1, size - at);
      System.arraycopy(offsets, at, offsets, at + 1, size - at);
      slots[at] = slot;
      size++;
    }
    offsets[at] = offset;
  }

  /** Returns the offset of the slot's entry, or -1 if there is none. */
  synchronized int offset(long slot) {
    int at = find(slot);
    return at < size && slots[at] == slot ? offsets[at] : -1;
  }

  /**
   * Returns the first slot at or after {@code slot} that has an entry, or {@link Long#MAX_VALUE} if
   * there is none.
   */
  synchronized long next(long slot) {
    int at = find(slot);
    return at < size ? slots[at] : Long.MAX_VALUE;
  }

  /** Returns the array index of the given slot or, if it is absent, of the next higher slot. */
  private int find(long slot) {
    if (size == 0 || slot > slots[size - 1]) {
      return size;
    }
    int at = Arrays.binarySearch(slots, 0, size, slot);
    return at >= 0 ? at : -at - 1;
  }
}
