package synod.node.state;

import java.util.Optional;
import synod.model.internal.Command;

/**
 * Keeps room for a change of members in a nearly full log that cannot be trimmed. Deletes free
 * nothing there, and only the return or the replacement of a voter ends the shortage.
 *
 * @param isReached whether only the reserve is left, so that all writes of clients are refused
 * @param reason names the full disks and the remedy
 */
public record LogReserve(boolean isReached, String reason) {
  /**
   * The largest write that is admitted before the reserve is reached. Gateways hear of the free
   * space more than a second late, and larger writes could use up the reserve meanwhile.
   */
  public static final int MAX_WRITE_BYTES = 4 << 10;

  /**
   * Whether a disk's free space has fallen to the reserve, a quarter above the acceptor's limit.
   */
  public static boolean isReachedBy(long freeBytes, long lowBytes) {
    return freeBytes - lowBytes < lowBytes / 4;
  }

  /** Returns why a command is refused; empty if it is admitted. */
  public Optional<String> refusal(Command command) {
    Command bare = command.bare();
    if (bare instanceof Command.Internal
        || (!isReached && bare.payloadBytes() <= MAX_WRITE_BYTES)) {
      return Optional.empty();
    }
    return Optional.of(
        (isReached ? "all writes" : "puts, and other writes of more than 4 KiB,")
            + " are refused, because "
            + reason);
  }
}
