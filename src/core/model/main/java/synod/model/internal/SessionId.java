package synod.model.internal;

/**
 * A session's id. It is the log position of the command that opened the session, so it is unique
 * without coordination.
 *
 * @param slot the slot of the log entry; in a store restored from a backup, an offset is added: see
 *     {@code Renumbering}
 * @param index the command's position in that entry, from 0
 */
public record SessionId(long slot, int index) implements Comparable<SessionId> {
  @Override
  public int compareTo(SessionId other) {
    int bySlot = Long.compare(slot, other.slot);
    return bySlot != 0 ? bySlot : Integer.compare(index, other.index);
  }

  /** The form that clients see: {@code slot-index}. */
  @Override
  public String toString() {
    return slot + "-" + index;
  }

  /**
   * @throws IllegalArgumentException if the text is not of the form {@code slot-index}
   */
  public static SessionId parse(String text) {
    int dash = text.indexOf('-');
    try {
      if (dash > 0) {
        long slot = Long.parseLong(text, 0, dash, 10);
        int index = Integer.parseInt(text, dash + 1, text.length(), 10);
        if (slot > 0 && index >= 0) {
          return new SessionId(slot, index);
        }
      }
    } catch (NumberFormatException e) {
      // Fall through to the exception that is thrown for all malformed input.
    }
    throw new IllegalArgumentException("not a session id (slot-index, as in 17-0): " + text);
  }
}
