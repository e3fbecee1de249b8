package synod.bench.load;

import java.util.SplittableRandom;

/** Distribution of operations over keys. Thread-safe. */
public interface Distribution {
  /** Returns the number of a key, from 0. */
  int next(SplittableRandom random);

  /** Every key is equally likely. */
  static Distribution uniform(int keys) {
    return random -> random.nextInt(keys);
  }
}
