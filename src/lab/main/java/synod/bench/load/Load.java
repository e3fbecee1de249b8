package synod.bench.load;

import java.util.Locale;

/**
 * The parameters of a workload that is run against a target.
 *
 * @param operation the name of the operation mix
 * @param outstanding operations in flight: the exact number in a closed loop, the maximum in an
 *     open loop
 * @param rate operations per second in an open loop; 0 for a closed loop
 * @param clients the number of independent clients, among which the in-flight operations are
 *     divided
 * @param varied the size parameter that the run varies; null if the run measures only one size
 */
public record Load(
    String operation, Mix mix, int outstanding, int rate, int clients, Size.Varied varied) {
  /**
   * Returns a put-only workload with one client.
   *
   * @param rate puts per second, or 0 for a closed loop
   */
  public static Load puts(int outstanding, int rate) {
    return of("put", Mix.of(OperationKind.PUT), outstanding, rate);
  }

  public static Load of(String operation, Mix mix, int outstanding, int rate) {
    return new Load(operation, mix, outstanding, rate, 1, null);
  }

  /** Returns a copy of this workload that is divided among the given number of clients. */
  public Load by(int number) {
    return new Load(operation, mix, outstanding, rate, number, varied);
  }

  /** Returns a copy of this workload for the given cluster size or data size. */
  public Load at(Size.Varied size) {
    return new Load(operation, mix, outstanding, rate, clients, size);
  }

  public boolean isOpen() {
    return rate > 0;
  }

  /** Returns the workload's name for result tables, such as {@code put 64, 4 clients, 5 nodes}. */
  public String label() {
    return operation
        + (isOpen() ? String.format(Locale.ROOT, " %,d/s", rate) : " " + outstanding)
        + (clients == 1 ? "" : ", " + clients + " clients")
        + (varied == null
            ? ""
            : String.format(Locale.ROOT, ", %,d %s", varied.value(), varied.name()));
  }
}
