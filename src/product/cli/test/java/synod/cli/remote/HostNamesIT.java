package synod.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsExchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.http.Http;
import synod.client.exception.RefusedException;
import synod.node.security.Tls;
import synod.testsupport.Certificates;
import synod.testsupport.FakeNameServer;
import synod.testsupport.FakeNameServer.Scenario;

/** Tests the commands with names that have several addresses, and with a silent name server. */
class HostNamesIT {
  private static final String NAME = "store.test";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @ParameterizedTest
  @ValueSource(
      classes = {
        AReadSkipsDeadAndFrozenAddresses.class,
        AWriteReachesTheAddressWhoseCertificateHasTheName.class,
        ASilentNameServerDelaysNoTimeout.class
      })
  void scenarioHolds(Class<? extends Scenario> scenario, @TempDir Path directory) throws Exception {
    FakeNameServer.run(scenario, directory);
  }

  /** Starts a server that answers with its own address and the names that the request has used. */
  private static int serve(HttpServer server) {
    server.createContext(
        "/",
        exchange -> {
          String text =
              server.getAddress().getHostString() + " " + exchange.getRequestHeaders().get("Host");
          if (exchange instanceof HttpsExchange secure) {
            text += " " + ((ExtendedSSLSession) secure.getSSLSession()).getRequestedServerNames();
          }
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(text.getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    return server.getAddress().getPort();
  }

  private static HttpNodes nodes(int port, Optional<SSLContext> trust) {
    HttpAddress address = HttpAddress.parse("--http", NAME + ":" + port, trust.isPresent());
    return new HttpNodes(List.of(address), Optional.empty(), trust);
  }

  static final class AReadSkipsDeadAndFrozenAddresses implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2", "127.0.0.3", "127.0.0.4");
      try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.3"))) {
        int port = frozen.getLocalPort();
        serve(HttpServer.create(new InetSocketAddress("127.0.0.4", port), 0));
        HttpNodes nodes = nodes(port, Optional.empty());

        assertThat(nodes.addresses().get(0).refusesConnections()).isFalse();
        assertThat(nodes.sendAny("GET", "/", TIMEOUT).text())
            .isEqualTo("127.0.0.4 [%s:%d]", NAME, port);
      }
    }
  }

  static final class AWriteReachesTheAddressWhoseCertificateHasTheName implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2", "127.0.0.3", "127.0.0.4");
      Certificates lab =
          Certificates.make(directory.resolve("lab"), "numbered=127.0.0.3", "named=" + NAME);
      int port = serve(lab.server("numbered", new InetSocketAddress("127.0.0.3", 0)));
      serve(lab.server("named", new InetSocketAddress("127.0.0.4", port)));
      HttpNodes nodes = nodes(port, Optional.of(Tls.trusting(lab.ca(), Optional.empty())));

      assertThat(nodes.askAny(true, "/", TIMEOUT, url -> Http.request("PUT", url, "value")).text())
          .isEqualTo("127.0.0.4 [%s:%d] [%s]", NAME, port, new SNIHostName(NAME));
    }
  }

  static final class ASilentNameServerDelaysNoTimeout implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.fallSilent();
      HttpNodes nodes = nodes(1, Optional.empty());

      assertThat(nodes.addresses().get(0).refusesConnections()).isFalse();
      assertThatThrownBy(() -> nodes.write("PUT", "/", Duration.ofSeconds(3)))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("the name server does not answer");
    }
  }
}
