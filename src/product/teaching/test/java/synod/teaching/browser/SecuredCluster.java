package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.IntStream;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.node.security.Tls;
import synod.platform.concurrent.Poll;
import synod.testsupport.Certificates;
import synod.testsupport.PackagedNodes;

/**
 * Real nodes with tokens and users. They store {@code app/greeting}, which the added users may use,
 * and {@code vault/key}, which only root may.
 */
final class SecuredCluster implements AutoCloseable {
  static final String READ = "read-0123456789abcdef";
  static final String WRITE = "write-0123456789abcdef";
  static final String CHAOS = "chaos-0123456789abcdef";
  static final String PASSWORD = "pä:ss";
  private static final String ROOT = "root-0123456789abcdef";

  private final LocalCluster cluster;
  private final HttpClient client;

  /** Configures the nodes, and starts nothing. */
  SecuredCluster(Path directory, int nodes, boolean hasTls, String settings) throws Exception {
    PackagedNodes.use();
    Path tokens = directory.resolve("tokens");
    Files.writeString(
        tokens, "read %s%nwrite %s%nchaos %s%nroot %s%n".formatted(READ, WRITE, CHAOS, ROOT));
    Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
    String all = settings + "\nsynod.security.tokens-file = \"" + tokens + "\"\n";
    HttpClient.Builder builder = HttpClient.newBuilder();
    if (hasTls) {
      Certificates certificates =
          Certificates.make(
              directory.resolve("certs"),
              IntStream.rangeClosed(1, nodes)
                  .mapToObj(node -> "n" + node + "=127.0.0.1")
                  .toArray(String[]::new));
      builder.sslContext(Tls.trusting(certificates.ca(), Optional.empty()));
      all += certificates.settings();
    }
    client = builder.build();
    cluster =
        LocalCluster.create(
            directory.resolve("c"), Ports.free(nodes), all, NodeLauncher.BESIDE_OTHERS);
    assertThat(node("n1").url()).startsWith(hasTls ? "https:" : "http:");
  }

  void start() throws Exception {
    cluster.nodes().forEach(LocalNode::start);
    for (LocalNode node : cluster.nodes()) {
      assertThat(Poll.until(Duration.ofSeconds(100), Poll.INTERVAL, () -> isReady(node)))
          .as("%s is ready", node.name())
          .isTrue();
    }
    addUser("root", "root");
    asRoot("POST", "/v3/auth/enable", "{}");
    asRoot("PUT", "/v1/kv/app/greeting", "hello");
    asRoot("PUT", "/v1/kv/vault/key", "hunter2");
  }

  private boolean isReady(LocalNode node) {
    assertThat(node.isAlive()).as("%s runs", node.name()).isTrue();
    HttpRequest health = HttpRequest.newBuilder(URI.create(node.url() + "/health/ready")).build();
    return client
        .sendAsync(health, BodyHandlers.discarding())
        .handle((response, failure) -> failure == null && response.statusCode() == 200)
        .join();
  }

  LocalNode node(String name) {
    return cluster.node(name);
  }

  /** Adds a user whose role has the same name, and may use the keys below {@code app/}. */
  void addUser(String name) throws Exception {
    addRole(name, "app/");
    addUser(name, name);
  }

  void addUser(String name, String role) throws Exception {
    asRoot("POST", "/v3/auth/user/add", "{'name':'%s','password':'%s'}".formatted(name, PASSWORD));
    grant(name, role);
  }

  void addRole(String name, String folder) throws Exception {
    asRoot("POST", "/v3/auth/role/add", "{'name':'%s'}".formatted(name));
    asRoot(
        "POST",
        "/v3/auth/role/grant",
        "{'name':'%s','perm':{'permType':'READWRITE',%s}}".formatted(name, range(folder)));
  }

  void grant(String user, String role) throws Exception {
    asRoot("POST", "/v3/auth/user/grant", "{'user':'%s','role':'%s'}".formatted(user, role));
  }

  /** Takes the permission for a folder away from a role. */
  void revoke(String role, String folder) throws Exception {
    asRoot("POST", "/v3/auth/role/revoke", "{'role':'%s',%s}".formatted(role, range(folder)));
  }

  private static String range(String folder) {
    return "'key':'%s','range_end':'%s'"
        .formatted(base64(folder), base64(folder.replace('/', '0')));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Sends a request that must succeed to the last node. Its body may quote with apostrophes. */
  String asRoot(String method, String path, String body) throws Exception {
    HttpResponse<String> response = send(method, path, "Bearer " + ROOT, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
    return response.body();
  }

  String logIn(String user) throws Exception {
    return send("POST", "/v1/token", "Basic " + base64(user + ":" + PASSWORD), "").body();
  }

  /** Asks the last node, for which this is a use of the token. */
  boolean accepts(String token) throws Exception {
    return send("GET", "/v1/caller", "Bearer " + token, "").statusCode() == 200;
  }

  private HttpResponse<String> send(String method, String path, String authorization, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(cluster.nodes().getLast().url() + path))
            .header("Authorization", authorization)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return client.send(request, BodyHandlers.ofString());
  }

  @Override
  public void close() {
    cluster.nodes().forEach(LocalNode::kill);
  }
}
