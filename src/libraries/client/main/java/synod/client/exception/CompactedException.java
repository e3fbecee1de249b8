package synod.client.exception;

import org.jspecify.annotations.Nullable;
import synod.model.Reason;

/**
 * Thrown when a revision has been compacted and can no longer be read or watched. To recover, read
 * the current keys, and then start a new watch at the revision of that read plus one.
 */
public final class CompactedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final long compacted;

  public CompactedException(long revision, long compacted) {
    this(
        "revision "
            + revision
            + " was compacted, like all revisions up to "
            + compacted
            + ": read the current keys, and watch from the revision after that read",
        compacted,
        null);
  }

  public CompactedException(String detail, long compacted, @Nullable Throwable cause) {
    super(Reason.INVALID, detail, cause);
    this.compacted = compacted;
  }

  /** The last compacted revision. */
  public long compacted() {
    return compacted;
  }
}
