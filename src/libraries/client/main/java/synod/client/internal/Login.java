package synod.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Holds the token obtained with the user's password. All connections share the token, because it is
 * valid on every node. However, each node expires the token after a few minutes without use, so a
 * node may reject the token after a failover. The Java client and the commands then log in again,
 * and repeat the request once. Thread-safe.
 */
public final class Login {
  /** The endpoint that issues tokens; see docs/reference/http.md. */
  public static final String PATH = "/v1/token";

  private static final int OK = 200;
  private static final int NO_USERS = 409;

  private final String user;
  private final String password;

  /** The token. Null before login; empty if the cluster has no users and needs no token. */
  private @Nullable String token;

  public Login(String user, String password) {
    this.user = user;
    this.password = password;
  }

  public String user() {
    return user;
  }

  /** Returns the token, or null if the client must log in first. */
  public synchronized @Nullable String token() {
    return token;
  }

  /**
   * Takes the response to a login. Returns true if it has succeeded or the cluster has no users.
   */
  public synchronized boolean answered(int status, String body) {
    if (status != OK && status != NO_USERS) {
      return false;
    }
    token = status == OK ? body.strip() : "";
    return true;
  }

  /** Discards a token that a node rejected, unless it has already been replaced. */
  public synchronized void refused(String shown) {
    if (shown.equals(token)) {
      token = null;
    }
  }

  /** Returns the value of the Authorization header for HTTP Basic authentication. */
  public String credentials() {
    byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(both);
  }
}
