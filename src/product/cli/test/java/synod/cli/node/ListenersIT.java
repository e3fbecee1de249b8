package synod.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.etcd.EtcdFlags;
import synod.etcd.messages.AuthenticateRequest;
import synod.node.Synod;
import synod.node.config.Ports;
import synod.testsupport.GrpcProbe;

/**
 * Checks that each of etcd's listen flags opens a port that serves only the services for that flag.
 */
@Timeout(120)
class ListenersIT {
  private static final List<Ports> PORTS = Ports.free(2);
  private static final int GRPC = PORTS.get(1).peer();
  private static final int HTTP = PORTS.get(0).client();
  private static final int METRICS = PORTS.get(1).client();

  private static Synod node;

  @BeforeAll
  static void startWithUsers(@TempDir Path directory) throws IOException {
    List<String> flags =
        List.of(
            "--data-dir=" + directory,
            "--listen-peer-urls=http://127.0.0.1:" + PORTS.get(0).peer(),
            "--listen-client-urls=http://127.0.0.1:" + GRPC,
            "--listen-client-http-urls=http://127.0.0.1:" + HTTP,
            "--listen-metrics-urls=http://127.0.0.1:" + METRICS);
    node = EtcdClusterIT.start(new EtcdSettings(EtcdFlags.read(flags, Map.of())));
    manage("user/add", "{\"name\":\"root\",\"options\":{\"no_password\":true}}");
    manage("user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    manage("enable", "{}");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void manage(String call, String body) throws IOException {
    assertThat(status(HTTP, "POST /v3/auth/" + call, "", body)).isEqualTo(200);
  }

  /** Uses a socket, because HTTP clients normalize paths and refuse to send some headers. */
  private static int status(int port, String request, String headers, String body)
      throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      String text =
          "%s HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %d\r\n\r\n%s"
              .formatted(request, headers, body.length(), body);
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
      String line =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)).readLine();
      return Integer.parseInt(line.split(" ")[1]);
    }
  }

  private static Status.Code grpc(int port) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    return GrpcProbe.status(channel, "Auth/Authenticate", AuthenticateRequest.getDefaultInstance());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/metrics", "/livez", "/readyz", "/health", "/health/live", "/health/ready"})
  void theMetricsPortServesMonitoringWithoutCredentials(String path) throws IOException {
    assertThat(status(METRICS, "GET " + path, "", "")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST /v3/kv/range",
        "POST /v3/auth/authenticate",
        "POST /v3beta/cluster/member/add",
        "GET /v1/kv/key",
        "GET /v1/snapshot",
        "GET /v1/status",
        "GET /version",
        "GET /",
        "GET /page/main.js",
        "GET /metrics/../v1/status",
        "GET /health/%2e%2e/v1/status",
        "GET /v1/status?/metrics",
        "GET //metrics/v1/status",
        "GET http://localhost/v1/status",
        "PUT /metrics"
      })
  void theMetricsPortServesNothingElse(String request) throws IOException {
    assertThat(status(METRICS, request, "", "")).isEqualTo(404);
  }

  @Test
  void theMetricsPortCannotBeUpgradedToHttp2() throws IOException {
    String upgrade = "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: \r\n";
    assertThat(status(METRICS, "GET /health", upgrade, "")).isEqualTo(200);
    assertThat(grpc(METRICS)).isIn(Status.Code.UNAVAILABLE, Status.Code.INTERNAL);
  }

  @Test
  void separateHttpUrlsLeaveOnlyGrpcAndProbesAtTheClientUrls() throws IOException {
    assertThat(grpc(GRPC)).as("wrong password").isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(grpc(HTTP)).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(status(GRPC, "GET /health", "", "")).isEqualTo(200);
    assertThat(status(HTTP, "GET /health", "", "")).isEqualTo(200);
    for (String request : List.of("GET /version", "GET /health/live", "GET /")) {
      assertThat(status(HTTP, request, "", "")).as(request).isEqualTo(200);
      assertThat(status(GRPC, request, "", "")).as(request).isEqualTo(404);
    }
  }
}
