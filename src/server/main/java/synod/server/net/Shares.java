package synod.server.net;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tracks each holder's share of a limited resource, so that no holder can monopolize the resource.
 * Not thread-safe.
 */
final class Shares<K> {
  private final Map<K, Integer> held = new LinkedHashMap<>();
  private int total;

  /** Adds to a holder's share. A negative amount reduces the share. */
  void add(K holder, int amount) {
    total += amount;
    held.merge(holder, amount, (before, more) -> before + more == 0 ? null : before + more);
  }

  int total() {
    return total;
  }

  /**
   * Returns the holder with the largest share, if that share exceeds the given holder's share by at
   * least two.
   */
  Optional<K> giverTo(K holder) {
    int least = held.getOrDefault(holder, 0) + 2;
    if (total - held.size() + 1 < least) {
      return Optional.empty(); // Every other holder has at least one unit, so no search is needed.
    }
    return largest(any -> true).filter(most -> held.getOrDefault(most, 0) >= least);
  }

  /** The candidate with the largest share. The earliest candidate wins a tie. */
  Optional<K> largest(Predicate<K> isCandidate) {
    return held.entrySet().stream()
        .filter(share -> isCandidate.test(share.getKey()))
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }
}
