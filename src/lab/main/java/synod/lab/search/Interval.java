package synod.lab.search;

/**
 * An operation with the interval of the history's real-time order in which it took effect.
 *
 * @param call the position of its call among the events of the history
 * @param end the position of its return; {@link #OPEN} if it may take effect at any later time
 * @param source its index in the history, to describe it
 */
public record Interval<O>(O operation, int call, int end, int source) {
  public static final int OPEN = Integer.MAX_VALUE;
}
