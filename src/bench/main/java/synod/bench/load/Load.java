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
 * @param varied the size that distinguishes it from the run's other loads; null if there is only
 *     one size
 */
public record Load(
    String operation, Mix mix, int outstanding, int rate, int clients, Size.Varied varied) {
  public static Load closed(String operation, Mix mix, int outstanding) {
    return new Load(operation, mix, outstanding, 0, 1, null);
  }

  public static Load open(String operation, Mix mix, int outstandingMax, int rate) {
    return new Load(operation, mix, outstandingMax, rate, 1, null);
  }

  /** The same load, divided among this many clients. */
  public Load by(int number) {
    return new Load(operation, mix, outstanding, rate, number, varied);
  }

  /** The same load on one of several sizes. */
  public Load at(Size.Varied size) {
    return new Load(operation, mix, outstanding, rate, clients, size);
  }

  public boolean isOpen() {
    return rate > 0;
  }

  /** The load's intensity, without the operation. */
  String strength() {
    return isOpen() ? String.format(Locale.ROOT, "%,d/s", rate) : Integer.toString(outstanding);
  }

  public String label() {
    return varied == null
        ? name()
        : String.format(Locale.ROOT, "%s, %,d %s", name(), varied.value(), varied.name());
  }

  /** The load's name, without the size. */
  String name() {
    return operation + " " + strength() + (clients == 1 ? "" : ", " + clients + " clients");
  }
}
