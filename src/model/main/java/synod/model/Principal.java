package synod.model;

import java.util.Objects;

/**
 * The user in whose name a request is made: see {@link AccessControl}.
 *
 * @param user empty for {@link #NODE} and {@link #NOBODY}
 * @param since the {@link AccessControl.User#since} of the user that has shown a password. Whoever
 *     has the name later is somebody else
 */
public record Principal(String user, long since) {
  /** A node, or whoever shows one of its own tokens. Users and roles don't restrict it. */
  public static final Principal NODE = new Principal("", 0);

  /** A client that has shown nothing. */
  public static final Principal NOBODY = new Principal("", -1);

  public Principal {
    Objects.requireNonNull(user, "user");
  }
}
