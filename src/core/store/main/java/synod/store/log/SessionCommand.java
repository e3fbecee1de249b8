package synod.store.log;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Command;
import synod.model.internal.SessionId;

/**
 * A command with its session data, as stored in the log.
 *
 * @param tag the gateway's number for this attempt, returned with the result
 * @param session null exactly for {@link Command.OpenSession} and for {@link
 *     Command.ChangeMembers}, whose epoch makes a retry harmless
 * @param sequence the command's number within its session, from 1; a retry uses the same number
 * @param acknowledged all commands up to this number have been answered, so their results may be
 *     discarded; at least {@code sequence - KvLimits.SESSION_WINDOW}
 */
public record SessionCommand(
    long tag, @Nullable SessionId session, long sequence, long acknowledged, Command command) {
  public SessionCommand {
    Objects.requireNonNull(command, "command");
    if (!fit(session, command)) {
      throw new IllegalArgumentException(
          "a command has a session, unless it opens one or changes the members: " + command);
    }
  }

  /** Whether the given command may be sent with the given session, which may be null. */
  static boolean fit(@Nullable SessionId session, Command command) {
    return (session == null)
        == (command.unwrap() instanceof Command.OpenSession
            || command instanceof Command.ChangeMembers);
  }
}
