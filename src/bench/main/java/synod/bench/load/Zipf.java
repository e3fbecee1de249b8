package synod.bench.load;

import java.util.SplittableRandom;

/**
 * A Zipf distribution: the element of rank k (starting at 1) has a probability proportional to 1 /
 * k^s. Uses rejection-inversion (Hörmann and Derflinger, "Rejection-inversion to generate variates
 * from monotone discrete distributions", 1996). The method is exact, needs no table, and takes
 * constant time for any number of elements.
 */
public final class Zipf implements Distribution {
  private final int elements;
  private final double exponent;
  private final double integralAtFirst;
  private final double integralAtLast;
  private final double sureDistance;

  /**
   * @param elements the number of elements, at least 1
   * @param exponent the exponent s, greater than 0
   */
  public Zipf(int elements, double exponent) {
    if (elements < 1 || !(exponent > 0)) {
      throw new IllegalArgumentException(elements + " elements, exponent " + exponent);
    }
    this.elements = elements;
    this.exponent = exponent;
    this.integralAtFirst = integral(1.5) - 1;
    this.integralAtLast = integral(elements + 0.5);
    this.sureDistance = 2 - inverse(integral(2.5) - weight(2));
  }

  @Override
  public int next(SplittableRandom random) {
    while (true) {
      double point = integralAtLast + random.nextDouble() * (integralAtFirst - integralAtLast);
      double place = inverse(point);
      int rank = (int) Math.max(1, Math.min(elements, Math.round(place)));
      if (rank - place <= sureDistance || point >= integral(rank + 0.5) - weight(rank)) {
        return rank - 1;
      }
    }
  }

  private double weight(double x) {
    return Math.exp(-exponent * Math.log(x));
  }

  /**
   * The integral of the weight function from 1 to x: (x^(1-s) - 1) / (1 - s), or log x if s is 1.
   */
  private double integral(double x) {
    double log = Math.log(x);
    return expm1Ratio((1 - exponent) * log) * log;
  }

  private double inverse(double y) {
    double t = Math.max(-1, y * (1 - exponent));
    return Math.exp(log1pRatio(t) * y);
  }

  /** (e^x - 1) / x, accurate near 0. */
  private static double expm1Ratio(double x) {
    return Math.abs(x) > 1e-8 ? Math.expm1(x) / x : 1 + x / 2;
  }

  /** log(1 + x) / x, accurate near 0. */
  private static double log1pRatio(double x) {
    return Math.abs(x) > 1e-8 ? Math.log1p(x) / x : 1 - x / 2;
  }
}
