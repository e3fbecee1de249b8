package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.node.config.NodeConfig;
import synod.server.ServerFixture;
import synod.testsupport.Repository;

/**
 * Even when no tokens are required, other websites cannot use a node through a browser on the same
 * machine.
 */
class ForeignPagesHttpIT {
  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server =
        new ServerFixture(
            ServerFixture.config(
                0,
                new NodeConfig.Security(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    Set.of("Store.example.com"),
                    Set.of(),
                    NodeConfig.Security.NONE.userTokenTtl(),
                    NodeConfig.Security.NONE.exposure())));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String ask(String line, String... headers) {
    return server.raw(
        line
            + " HTTP/1.1\r\n"
            + String.join("\r\n", headers)
            + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/kv/a",
        "PUT /v1/kv/a",
        "GET /v1/kv",
        "GET /v1/status",
        "GET /v1/events",
        "POST /v1/sessions",
        "POST /v1/leader?node=n1",
        "POST /v1/chaos/kill",
      })
  void foreignNamesAndForeignPagesAreRefused(String line) {
    int before = server.gateway.requests;

    assertThat(ask(line, "Host: evil.example.com:8081"))
        .startsWith("HTTP/1.1 403 ")
        .contains("evil.example.com", "synod.security.host-names");
    assertThat(ask(line, "Host: 127.0.0.1:8081", "Origin: http://evil.example.com"))
        .startsWith("HTTP/1.1 403 ")
        .contains("pages from http://evil.example.com");
    assertThat(ask(line, "Host: 127.0.0.1:8081", "Origin: null")).startsWith("HTTP/1.1 403 ");
    assertThat(server.gateway.requests).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1:8081",
        "localhost:8081",
        "[::1]:8081",
        "n1",
        "10.1.2.3",
        "store.example.com",
        "STORE.example.com:80",
      })
  void aNodeIsKnownByItsAddressesAndItsNames(String host) {
    assertThat(ask("POST /v1/sessions", "Host: " + host)).startsWith("HTTP/1.1 201 ");
    assertThat(ask("POST /v1/sessions", "Host: " + host, "Origin: http://" + host))
        .startsWith("HTTP/1.1 201 ");
  }

  @Test
  void pagesOfTheClustersOtherNodesAndProbesAreServed() {
    assertThat(ask("GET /v1/status", "Host: 127.0.0.1:1", "Origin: http://127.0.0.1:8082"))
        .startsWith("HTTP/1.1 200 ");
    assertThat(ask("GET /health/live", "Host: whatever.example.com")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void metricsAreServedUnderAnyNameButNotToForeignPages() {
    String service = "store.apps.svc.cluster.local";
    assertThat(ask("GET /metrics", "Host: " + service)).startsWith("HTTP/1.1 200 ");
    assertThat(ask("GET /metrics", "Host: " + service, "Origin: http://" + service))
        .startsWith("HTTP/1.1 403 ");
  }

  @Test
  void anAllowedPageMayReadEveryDocumentedHeader() throws IOException {
    String table =
        Files.readString(Repository.path("docs/reference/http.md"))
            .split("\\| Response header ", 2)[1]
            .split("\n\n", 2)[0];
    List<String> documented =
        Pattern.compile("`(.+?)`").matcher(table).results().map(name -> name.group(1)).toList();

    String exposed =
        server
            .get("/v1/kv/a", "Origin", "http://127.0.0.1:8082")
            .header("Access-Control-Expose-Headers");

    assertThat(exposed.split(", ")).containsAll(documented).contains("Location", "Retry-After");
  }

  @Test
  void anAllowedPageMaySendTheHeadersForSessionsAndTimeouts() {
    String answer = ask("OPTIONS /v1/kv/a", "Host: 127.0.0.1", "Origin: http://127.0.0.1:8082");

    assertThat(answer.lines().filter(line -> line.startsWith("Access-Control-Allow-Headers")))
        .singleElement()
        .asString()
        .contains("Synod-Session", "Synod-Sequence", "Synod-Acknowledged", "Synod-Timeout");
  }
}
