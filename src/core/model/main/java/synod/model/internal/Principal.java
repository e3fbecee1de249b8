package synod.model.internal;

import java.util.Objects;

/**
 * The user on whose behalf a request is made: see {@link AccessControl}.
 *
 * @param user the user's name; empty for {@link #NODE} and {@link #NOBODY}
 * @param credentialRevision the user's {@link AccessControl.User#credentialRevision} at login,
 *     which distinguishes the user from a user created later with the same name
 */
public record Principal(String user, long credentialRevision) {
  /**
   * A node, or a client that presents one of the node's configured tokens. This principal is not
   * subject to role permissions.
   */
  public static final Principal NODE = new Principal("", 0);

  /** A client without credentials. */
  public static final Principal NOBODY = new Principal("", -1);

  public Principal {
    Objects.requireNonNull(user, "user");
  }
}
