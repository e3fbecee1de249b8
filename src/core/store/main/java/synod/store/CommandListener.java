package synod.store;

import synod.model.internal.Command;
import synod.model.internal.Result;

/**
 * Is notified whether the {@link KvStateMachine} applies or skips each command that was sent in a
 * session. It is called on the applying thread, and must not use the state machine.
 */
public interface CommandListener {
  CommandListener NONE =
      new CommandListener() {
        @Override
        public void skipped(long slot, Command command, Skip reason) {}

        @Override
        public void executed(long slot, Command command, Result result) {}
      };

  /** Why the state machine skips a chosen command. */
  enum Skip {
    /** An earlier copy of the command has been applied. */
    DUPLICATE,
    /** The sender has acknowledged the command, so it no longer waits for a result. */
    ACKNOWLEDGED,
    /** The session has ended, or does not admit the sender or the sequence number. */
    REFUSED
  }

  void skipped(long slot, Command command, Skip reason);

  void executed(long slot, Command command, Result result);
}
