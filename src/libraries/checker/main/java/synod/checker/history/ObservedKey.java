package synod.checker.history;

import org.jspecify.annotations.Nullable;

/**
 * A key's state as reported to a client.
 *
 * @param value the value, or null if the key was absent
 * @param modRevision the mod revision; 0 if the key was absent, or {@link Response#UNREPORTED} if
 *     the response did not include it
 */
public record ObservedKey(@Nullable Bytes value, long modRevision) {
  /** The key didn't exist. */
  public static final ObservedKey ABSENT = new ObservedKey(null, 0);

  public ObservedKey {
    boolean possible =
        value == null ? modRevision == 0 : modRevision >= 1 || modRevision == Response.UNREPORTED;
    if (!possible) {
      throw new IllegalArgumentException(
          (value == null ? "an absent key" : "a value") + " at revision " + modRevision);
    }
  }

  public boolean absent() {
    return value == null;
  }

  @Override
  public String toString() {
    if (value == null) {
      return "absent";
    }
    return modRevision == Response.UNREPORTED
        ? value.toString()
        : value + " at revision " + modRevision;
  }
}
