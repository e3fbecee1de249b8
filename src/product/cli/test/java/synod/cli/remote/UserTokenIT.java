package synod.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.Login;

/** Tests the commands' login with a server that issues numbered tokens and accepts one of them. */
class UserTokenIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final AtomicInteger logins = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile String accepted = "Bearer 2";
  private volatile String refusal = "{\"type\":\"urn:synod:unauthenticated\"}";
  private HttpServer server;
  private HttpNodes nodes;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(Login.PATH, login -> answer(login, 200, "" + logins.incrementAndGet()));
    server.createContext(
        "/",
        request -> {
          requests.incrementAndGet();
          boolean isValid = accepted.equals(request.getRequestHeaders().getFirst("Authorization"));
          answer(request, isValid ? 200 : 401, isValid ? "served" : refusal);
        });
    server.start();
    List<HttpAddress> one =
        List.of(new HttpAddress("n1", "127.0.0.1", server.getAddress().getPort(), false, true));
    HttpNodes anonymous = new HttpNodes(one, Optional.empty(), Optional.empty());
    UserToken token = new UserToken(anonymous, new Login("ann", "secret"));
    nodes = new HttpNodes(one, Optional.of(token), Optional.empty());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void anExpiredTokenIsReplacedAndThenKept() {
    assertThat(nodes.write("PUT", "/", TIMEOUT).text()).isEqualTo("served");
    assertThat(nodes.sendAny("GET", "/", TIMEOUT).text()).isEqualTo("served");
    assertThat(logins).hasValue(2);
  }

  @Test
  void aDownloadReplacesItsTokenToo() throws IOException {
    try (InputStream body = nodes.open(nodes.addresses().getFirst().url() + "/", TIMEOUT)) {
      assertThat(body).hasContent("served");
    }
  }

  @Test
  void aRequestIsRepeatedOnlyOnce() {
    accepted = "none";

    assertThat(nodes.sendAny("GET", "/", TIMEOUT).status()).isEqualTo(401);
    assertThat(requests).hasValue(2);
  }

  @Test
  void aWriteThatAProxyHasRejectedIsNotRepeated() {
    refusal = "a proxy's page";

    assertThatThrownBy(() -> nodes.write("PUT", "/", TIMEOUT))
        .isInstanceOf(UnknownOutcomeException.class);
    assertThat(requests).hasValue(1);
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
