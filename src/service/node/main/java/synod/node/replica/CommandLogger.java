package synod.node.replica;

import java.util.Optional;
import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.store.CommandListener;
import synod.store.log.Descriptions;

/** Writes to the verbose log what a node's state machine does with each write of a client. */
record CommandLogger(String node) implements CommandListener {
  private static final Log LOG = Log.of(Log.VERBOSE + ".paxos");

  @Override
  public void skipped(long slot, Command command, Skip reason) {
    if (shouldLog(command)) {
      String why =
          switch (reason) {
            case DUPLICATE -> "it has already applied this request";
            case ACKNOWLEDGED -> "it is a late copy of a finished request";
            case REFUSED -> "its session has ended or does not admit it";
          };
      LOG.debug(StoryEvent.SKIPPED.format(), node, Descriptions.of(command), slot, why);
    }
  }

  @Override
  public void executed(long slot, Command command, Result result) {
    if (!shouldLog(command)) {
      return;
    }
    Optional<String> failure = Descriptions.failure(result);
    if (failure.isPresent()) {
      LOG.debug(
          StoryEvent.WITHOUT_EFFECT.format(), node, Descriptions.of(command), slot, failure.get());
    } else {
      LOG.debug("{} applies {} from slot {}", node, Descriptions.of(command), slot);
    }
  }

  private static boolean shouldLog(Command command) {
    return LOG.isDebugEnabled() && !Descriptions.isInternal(command);
  }
}
