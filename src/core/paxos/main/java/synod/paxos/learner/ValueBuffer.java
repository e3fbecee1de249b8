package synod.paxos.learner;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.paxos.simple.Learner.Heard;

/**
 * The values that a learner has received but not yet applied, by slot. When their total size
 * exceeds the limit, the highest slots are dropped, and fetched again later.
 */
final class ValueBuffer extends AbstractMap<Long, Heard> {
  /** The approximate heap of a buffered entry with its ballot, but without its value. */
  private static final int ENTRY_BYTES = 192;

  private final TreeMap<Long, Heard> values = new TreeMap<>();
  private final TreeSet<Long> chosen = new TreeSet<>();
  private final long maxBytes;
  private final LongConsumer onDropped;
  private long bytes;

  /**
   * @param onDropped receives the slot of each value that is dropped for lack of room
   */
  ValueBuffer(long maxBytes, LongConsumer onDropped) {
    this.maxBytes = maxBytes;
    this.onDropped = onDropped;
  }

  @Override
  public @Nullable Heard get(Object slot) {
    return values.get(slot);
  }

  @Override
  public @Nullable Heard put(Long slot, Heard value) {
    Heard replaced = values.put(slot, value);
    bytes += bytesOf(value) - bytesOf(replaced);
    if (value.isChosen()) {
      chosen.add(slot);
    }
    while (bytes > maxBytes && values.size() > 1) {
      long highest = values.lastKey();
      remove(highest);
      onDropped.accept(highest);
    }
    return replaced;
  }

  @Override
  public @Nullable Heard remove(Object slot) {
    Heard removed = values.remove(slot);
    bytes -= bytesOf(removed);
    chosen.remove(slot);
    return removed;
  }

  @Override
  public Set<Map.Entry<Long, Heard>> entrySet() {
    return Collections.unmodifiableMap(values).entrySet();
  }

  /** The highest buffered slot whose value is known to be chosen; 0 if there is none. */
  long highestChosen() {
    return chosen.isEmpty() ? 0 : chosen.last();
  }

  private static long bytesOf(@Nullable Heard value) {
    return value == null ? 0 : ENTRY_BYTES + (long) value.entry().value().length;
  }
}
