package synod.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import synod.client.config.ClientSettings.User;

/**
 * Holds the token obtained with the user's password. All connections share the token, because it is
 * valid on every node. However, each node expires the token after a few minutes without use, so a
 * node may reject the token after a failover. Confined to the client's thread.
 */
final class Login {
  /** The endpoint that issues tokens; see docs/reference/http.md. */
  static final String PATH = "/v1/token";

  private final User user;

  /** The token. Null before login; empty if the cluster has no users and needs no token. */
  private @Nullable String token;

  Login(User user) {
    this.user = user;
  }

  User user() {
    return user;
  }

  /** Returns the token, or null if the client must log in first. */
  @Nullable String token() {
    return token;
  }

  void succeeded(String given) {
    token = given;
  }

  /** Discards a token that a node rejected, unless it has already been replaced. */
  void refused(String shown) {
    if (shown.equals(token)) {
      token = null;
    }
  }

  /** Returns the value of the Authorization header for HTTP Basic authentication. */
  String credentials() {
    byte[] both = (user.name() + ":" + user.password()).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(both);
  }
}
