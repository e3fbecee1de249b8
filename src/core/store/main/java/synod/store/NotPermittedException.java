package synod.store;

import static java.util.Objects.requireNonNull;

import synod.model.internal.AccessControl;

/**
 * Thrown if a client lacks permission for a request; nothing was changed. The exception has no
 * stack trace, because the cause lies in the request or the permissions, not in the code.
 */
public final class NotPermittedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final AccessControl.Verdict verdict;

  public NotPermittedException(AccessControl.Verdict verdict) {
    super(
        switch (verdict) {
          case ALLOWED -> throw new IllegalArgumentException("it is allowed");
          case DENIED -> "the user's roles don't allow this";
          case NO_USER -> "authentication is enabled, and this request has no user";
          case OUTDATED -> "the user or the password has changed: authenticate again";
        },
        null,
        false,
        false);
    this.verdict = verdict;
  }

  public AccessControl.Verdict verdict() {
    return verdict;
  }

  /**
   * @throws NotPermittedException unless the verdict allows the request
   */
  public static void require(AccessControl.Verdict verdict) {
    if (verdict != AccessControl.Verdict.ALLOWED) {
      throw new NotPermittedException(verdict);
    }
  }

  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }
}
