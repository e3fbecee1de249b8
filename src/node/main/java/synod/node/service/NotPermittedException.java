package synod.node.service;

import synod.model.AccessControl;

/**
 * Users and roles don't allow a client's request; nothing was changed. Has no stack trace, because
 * the cause is the request or the permissions, not the code.
 */
public final class NotPermittedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final AccessControl.Verdict verdict;

  public NotPermittedException(AccessControl.Verdict verdict) {
    super(
        switch (verdict) {
          case ALLOWED -> throw new IllegalArgumentException("it is allowed");
          case DENIED -> "the user's roles don't allow this";
          case NO_USER -> "only users may do this: users and roles are enabled";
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
   * @throws NotPermittedException unless it is allowed
   */
  public static void require(AccessControl.Verdict verdict) {
    if (verdict != AccessControl.Verdict.ALLOWED) {
      throw new NotPermittedException(verdict);
    }
  }
}
