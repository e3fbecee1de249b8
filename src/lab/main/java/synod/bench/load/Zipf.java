package synod.bench.load;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A Zipf distribution: the element of rank k (starting at 1) has a probability proportional to 1 /
 * k^s. Keeps a table of eight bytes per element.
 */
public final class Zipf implements Distribution {
  /** The total weight of each element and its predecessors. */
  private final double[] sums;

  /**
   * @param elements the number of elements, at least 1
   * @param exponent the exponent s, greater than 0
   */
  public Zipf(int elements, double exponent) {
    if (elements < 1 || !(exponent > 0)) {
      throw new IllegalArgumentException(elements + " elements, exponent " + exponent);
    }
    sums = new double[elements];
    for (int i = 0; i < elements; i++) {
      sums[i] = (i == 0 ? 0 : sums[i - 1]) + Math.pow(i + 1.0, -exponent);
    }
  }

  @Override
  public int next(SplittableRandom random) {
    int found = Arrays.binarySearch(sums, random.nextDouble(sums[sums.length - 1]));
    return found < 0 ? -found - 1 : found;
  }
}
