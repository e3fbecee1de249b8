package synod.lab.search;

/**
 * An operation and the interval of the history during which it took effect.
 *
 * @param call the position of the operation's call among the events of the history
 * @param end the position of its return, or {@link #OPEN} if it may take effect at any later time
 * @param source its index in the history, used to describe it in reports
 */
public record Interval<O>(O operation, int call, int end, int source) {
  public static final int OPEN = Integer.MAX_VALUE;
}
