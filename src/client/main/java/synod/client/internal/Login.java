package synod.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import synod.client.config.ClientSettings.User;

/**
 * The token that a client's user gets for his password, for all of its connections: it is good at
 * every node. It ends some minutes after its last use at a node, so another node may not take it
 * any more. Belongs to the client's thread.
 */
final class Login {
  /** The resource that gives tokens: see docs/http.md. */
  static final String PATH = "/v1/token";

  private final User user;

  /** Null if there is none yet; empty if the nodes have no users, and so need none. */
  private String token;

  Login(User user) {
    this.user = user;
  }

  User user() {
    return user;
  }

  /** Null if the client has to get one first. */
  String token() {
    return token;
  }

  void succeeded(String given) {
    token = given;
  }

  /** A node doesn't take a token: forgets it, unless there is another one already. */
  void refused(String shown) {
    if (shown.equals(token)) {
      token = null;
    }
  }

  /** The user's name and password, as an HTTP header shows them. */
  String credentials() {
    byte[] both = (user.name() + ":" + user.password()).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(both);
  }
}
