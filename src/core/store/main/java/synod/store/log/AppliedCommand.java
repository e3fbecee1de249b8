package synod.store.log;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Result;

/**
 * The result of one command in the log, for the gateway that sent it.
 *
 * @param gateway the gateway's node
 * @param incarnation the gateway's incarnation when it sent the command
 * @param tag the gateway's number for this attempt
 * @param slot the slot that contains this attempt
 * @param result null if it was omitted to limit memory use; the session still stores it
 */
public record AppliedCommand(
    String gateway, long incarnation, long tag, long slot, @Nullable Result result) {
  public AppliedCommand {
    Objects.requireNonNull(gateway, "origin");
  }
}
