package synod.paxos;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Assertions that stay enabled in production. A violation stops the role before it sends anything
 * based on the invalid state, and then stops its node. Check only what a bug alone can break: the
 * input of a client, or a message that is late or from another cluster, must be refused instead.
 */
public final class Invariant {
  private Invariant() {}

  /**
   * @throws InvariantViolation if the condition doesn't hold
   */
  public static void check(boolean condition, String message, @Nullable Object... arguments) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, message, arguments));
    }
  }
}
