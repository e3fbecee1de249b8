package synod.http.admin;

/**
 * An order for a node's chaos scheduler.
 *
 * @param schedule only with {@link Action#CONFIGURE}, otherwise null
 * @param kill only with {@link Action#KILL}, otherwise null
 */
public record ChaosOrder(Action action, ChaosHandler.Schedule schedule, ChaosHandler.Kill kill) {
  enum Action {
    DESCRIBE,
    CONFIGURE,
    KILL
  }
}
