package synod.bench.load;

import java.util.Locale;

/**
 * One load on a target.
 *
 * @param operation the name of the mix
 * @param outstanding operations in flight: the exact number in a closed loop, the maximum in an
 *     open one
 * @param rate operations per second of an open loop; 0 for a closed one
 * @param clients independent clients, among which the operations in flight are divided
 * @param varied the quantity that varies between the run's sizes; null if there is only one size
 */
public record Load(
    String operation, Mix mix, int outstanding, int rate, int clients, Size.Varied varied) {
  /**
   * Returns a load of puts from one client.
   *
   * @param rate 0 for a closed loop
   */
  public static Load puts(int outstanding, int rate) {
    return of("put", Mix.of(OperationKind.PUT), outstanding, rate);
  }

  public static Load of(String operation, Mix mix, int outstanding, int rate) {
    return new Load(operation, mix, outstanding, rate, 1, null);
  }

  /** The same load, divided among this many clients. */
  public Load by(int number) {
    return new Load(operation, mix, outstanding, rate, number, varied);
  }

  /** The same load for one of several cluster or data sizes. */
  public Load at(Size.Varied size) {
    return new Load(operation, mix, outstanding, rate, clients, size);
  }

  public boolean isOpen() {
    return rate > 0;
  }

  /** The load's name in tables, as in {@code put 64, 4 clients, 5 nodes}. */
  public String label() {
    return operation
        + (isOpen() ? String.format(Locale.ROOT, " %,d/s", rate) : " " + outstanding)
        + (clients == 1 ? "" : ", " + clients + " clients")
        + (varied == null
            ? ""
            : String.format(Locale.ROOT, ", %,d %s", varied.value(), varied.name()));
  }
}
