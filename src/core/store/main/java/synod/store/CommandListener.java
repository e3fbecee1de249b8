package synod.store;

import synod.model.internal.Command;

/**
 * Is notified whether the {@link KvStateMachine} applies or skips each command that was sent in a
 * session. It is called on the applying thread, and must not use the state machine.
 */
public interface CommandListener {
  /** What the state machine does with a chosen command. All but {@link #APPLIED} skip it. */
  enum Handling {
    APPLIED,
    /** An earlier copy of the command has been applied. */
    REPEATED,
    /** The sender has acknowledged the command, so it no longer waits for a result. */
    ACKNOWLEDGED,
    /** The session has ended, or does not admit the sender or the sequence number. */
    REFUSED
  }

  void handled(long slot, Command command, Handling handling);
}
