package synod.http.admin;

/**
 * A command for a node's chaos scheduler.
 *
 * @param schedule set only for {@link Action#CONFIGURE}, otherwise null
 * @param kill set only for {@link Action#KILL}, otherwise null
 */
public record ChaosOrder(Action action, ChaosHandler.Schedule schedule, ChaosHandler.Kill kill) {
  enum Action {
    DESCRIBE,
    CONFIGURE,
    KILL
  }
}
