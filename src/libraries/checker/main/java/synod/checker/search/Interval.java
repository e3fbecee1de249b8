package synod.checker.search;

/**
 * An operation and the interval of the history during which it took effect.
 *
 * @param call the position of the operation's call among the events of the history
 * @param end the position of the operation's return, or {@link #OPEN} if the operation may take
 *     effect at any later time
 * @param source the operation's index in the history, used for reports
 */
public record Interval<O>(O operation, int call, int end, int source) {
  public static final int OPEN = Integer.MAX_VALUE;
}
