package synod.bench.load;

import java.util.SplittableRandom;

/** Distribution of operations over keys. Thread-safe. */
public interface Distribution {
  /** Returns a zero-based key index. */
  int next(SplittableRandom random);

  /** Every key is equally likely. */
  static Distribution uniform(int keys) {
    return random -> random.nextInt(keys);
  }
}
