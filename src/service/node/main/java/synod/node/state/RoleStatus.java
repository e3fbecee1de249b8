package synod.node.state;

/**
 * The status of one role, which its lifecycle publishes.
 *
 * @param state the role's state
 * @param downUntilMillis wall-clock time at which a stopped role restarts; 0 if it isn't stopped
 * @param stops how many times chaos stopped the role
 * @param failures how many times it failed unexpectedly
 * @param detail why it failed, is down or has to wait; empty otherwise
 */
public record RoleStatus(
    RoleState state, long downUntilMillis, long stops, long failures, String detail) {
  /** The status of a role that has not run yet. */
  public static final RoleStatus INITIAL = new RoleStatus(RoleState.RECOVERING, 0, 0, 0, "");

  /**
   * Whether the role is down because it keeps failing or its storage cannot open files, which may
   * last indefinitely.
   */
  public boolean waitsAfterFailure() {
    return state == RoleState.DOWN && downUntilMillis > 0 && !detail.isEmpty();
  }

  public RoleStatus in(RoleState now) {
    return new RoleStatus(now, 0, stops, failures, now == RoleState.UP ? "" : detail);
  }

  public RoleStatus with(String reason) {
    return new RoleStatus(state, downUntilMillis, stops, failures, reason);
  }

  public RoleStatus stopped(long backAtMillis) {
    return new RoleStatus(RoleState.DOWN, backAtMillis, stops + 1, failures, "");
  }

  public RoleStatus failed(long backAtMillis, String reason) {
    return new RoleStatus(RoleState.DOWN, backAtMillis, stops, failures + 1, reason);
  }

  public RoleStatus failedPermanently(String reason) {
    return new RoleStatus(RoleState.FAILED, 0, stops, failures + 1, reason);
  }
}
