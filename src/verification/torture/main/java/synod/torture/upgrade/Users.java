package synod.torture.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import synod.cli.http.Http;
import synod.client.config.ClientSettings;
import synod.torture.upgrade.MixedCluster.Node;

/**
 * The users of a cluster. {@link #ROOT} may do everything, and {@link #APP} may use the keys that
 * sort before {@link #FORBIDDEN}. Both log in once for HTTP, so every build must accept the tokens
 * that the first build has issued. Thread-safe.
 */
final class Users {
  static final String ROOT = "root";
  static final String APP = "app";
  static final String FORBIDDEN = "secret";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Map<String, String> tokens = new ConcurrentHashMap<>();
  private final Http asRoot = http(ROOT, TIMEOUT);

  static String password(String user) {
    return user + "-password";
  }

  /** Returns the settings of a Java client that logs in as a user, if users are enabled. */
  static ClientSettings settings(String user, List<Node> nodes, Duration timeout) {
    ClientSettings.Builder settings =
        ClientSettings.builder().user(user, password(user)).requestTimeout(timeout);
    nodes.forEach(node -> settings.address(node.address()));
    return settings.build();
  }

  /** Returns a client that is anonymous until users are enabled. */
  Http http(String user, Duration timeout) {
    return new Http(timeout, Optional.of(() -> tokens.getOrDefault(user, "")), Optional.empty());
  }

  /** Creates both users, and makes the cluster refuse anonymous clients. */
  void enable(Node node) throws IOException {
    post(node, "role/add", Map.of("name", APP));
    Map<String, String> permission =
        Map.of("permType", "READWRITE", "key", base64("\0"), "range_end", base64(FORBIDDEN));
    post(node, "role/grant", Map.of("name", APP, "perm", permission));
    add(node, APP, APP);
    add(node, ROOT, ROOT);
    post(node, "enable", Map.of());
    tokens.putAll(Map.of(APP, logIn(node, APP), ROOT, logIn(node, ROOT)));
  }

  void add(Node node, String user, String role) throws IOException {
    post(node, "user/add", Map.of("name", user, "password", password(user)));
    post(node, "user/grant", Map.of("user", user, "role", role));
  }

  private String logIn(Node node, String user) throws IOException {
    return post(node, "authenticate", Map.of("name", user, "password", password(user)))
        .path("token")
        .asText();
  }

  private JsonNode post(Node node, String method, Map<String, ?> body) throws IOException {
    return asRoot
        .ask(Http.request("POST", node.url() + "/v3/auth/" + method, body))
        .requireOk()
        .json();
  }

  private static String base64(String key) {
    return Base64.getEncoder().encodeToString(key.getBytes(UTF_8));
  }
}
