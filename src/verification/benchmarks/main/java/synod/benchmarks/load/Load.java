package synod.benchmarks.load;

import java.util.Locale;

/**
 * The parameters of a workload that is run against a target.
 *
 * @param operation the name of the workload in the results
 * @param outstanding operations in flight: the exact number in a closed loop, the maximum in an
 *     open loop
 * @param rate operations per second in an open loop; 0 for a closed loop
 */
public record Load(String operation, OperationKind kind, int outstanding, int rate) {
  /**
   * Returns a put-only workload.
   *
   * @param rate puts per second, or 0 for a closed loop
   */
  public static Load puts(int outstanding, int rate) {
    return new Load("put", OperationKind.PUT, outstanding, rate);
  }

  public boolean isOpen() {
    return rate > 0;
  }

  /** Returns the workload's name for result tables, such as {@code put 64}. */
  public String label() {
    return operation + (isOpen() ? String.format(Locale.ROOT, " %,d/s", rate) : " " + outstanding);
  }
}
