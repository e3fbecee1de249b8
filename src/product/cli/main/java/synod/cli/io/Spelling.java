package synod.cli.io;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import synod.platform.text.EditDistance;

/** Suggests corrections for misspelled words. */
public final class Spelling {
  private Spelling() {}

  /** Returns the known word closest to the typed word, or empty if none is close. */
  public static Optional<String> nearest(String typed, Collection<String> known) {
    int most = Math.max(1, typed.length() / 3);
    return known.stream()
        .filter(word -> EditDistance.withSwaps(typed, word) <= most)
        .min(
            Comparator.<String>comparingInt(word -> EditDistance.withSwaps(typed, word))
                .thenComparing(word -> word));
  }
}
