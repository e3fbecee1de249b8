package synod.node.state;

import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * Why a role is down or a node is not ready. The text is only for people, and may differ between
 * releases. Decisions use the other components.
 *
 * @param isOutage whether it only repeats that the node hears no leader with a quorum
 * @param roleNotUp null if the cause is not a role
 */
public record NotReadyReason(String text, boolean isOutage, @Nullable RoleNotUp roleNotUp) {
  public static final NotReadyReason NONE = of("");

  /**
   * A role that is not up. It holds labels, so that a later release can add roles and states.
   *
   * @param role a {@link synod.paxos.Role#label}
   * @param state a {@link RoleState#label}, or {@code blocked} if the role's storage work hangs
   * @param byChaos whether chaos has stopped the role
   */
  public record RoleNotUp(String role, String state, boolean byChaos) {}

  /** Returns a trouble that is caused by neither an outage nor a role. */
  public static NotReadyReason of(String text) {
    return new NotReadyReason(text, false, null);
  }

  public static NotReadyReason outage(String text) {
    return new NotReadyReason(text, true, null);
  }

  public boolean isNone() {
    return equals(NONE);
  }

  ByteWriter write(ByteWriter to) {
    return to.string(text)
        .bool(isOutage)
        .optional(
            roleNotUp, (out, each) -> out.string(each.role).string(each.state).bool(each.byChaos));
  }

  static NotReadyReason read(ByteReader from) {
    return new NotReadyReason(
        from.string(),
        from.bool(),
        from.optional(in -> new RoleNotUp(in.string(), in.string(), in.bool())));
  }
}
