package synod.client.exception;

import org.jspecify.annotations.Nullable;
import synod.model.Reason;

/**
 * Thrown when another cluster, such as a restored or a new one, answers at the client's addresses.
 * Earlier revisions mean nothing there. To recover, read the current keys, and then start a new
 * watch at the revision of that read plus one.
 */
public final class StoreReplacedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public StoreReplacedException() {
    this(
        "a restored or new cluster has replaced the store: read the current keys, and watch from the revision after that read",
        null);
  }

  public StoreReplacedException(String detail, @Nullable Throwable cause) {
    super(Reason.INVALID, detail, cause);
  }
}
