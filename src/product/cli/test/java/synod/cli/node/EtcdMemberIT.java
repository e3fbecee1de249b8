package synod.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.etcd.EtcdFlags;
import synod.etcd.messages.PutRequest;
import synod.node.Synod;
import synod.testsupport.GrpcProbe;

/** Checks CORS, host names and gzip at a running member that was configured with etcd's flags. */
class EtcdMemberIT {
  private static final String ALLOWED = "https://app.example.com";
  private static final String SERVICE = "store.apps.svc.cluster.local";
  private static final String ORIGIN = "Access-Control-Allow-Origin";
  private static final HttpClient WEB =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private static Path directory;
  private static Synod member;
  private static URI url;

  @BeforeAll
  static void start() {
    EtcdSettings settings =
        new EtcdSettings(
            EtcdFlags.read(
                List.of(
                    "--data-dir=" + directory,
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--listen-peer-urls=https://127.0.0.1:0",
                    "--peer-auto-tls",
                    "--cors=http://other.example.com," + ALLOWED),
                Map.of()));
    url = URI.create(settings.options().clientUrls().get(0));
    member = EtcdClusterIT.start(settings);
    assertThat(member.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static HttpResponse<String> ask(String method, String path, String origin)
      throws Exception {
    return WEB.send(
        HttpRequest.newBuilder(url.resolve(path))
            .method(method, HttpRequest.BodyPublishers.ofString("{}"))
            .header("Content-Type", "application/json")
            .header("Origin", origin)
            .header("Access-Control-Request-Method", "POST")
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v3/maintenance/status", "/v1/sessions"})
  void onlyPagesFromTheListedOriginsMayCall(String path) throws Exception {
    for (String method : List.of("OPTIONS", "POST")) {
      HttpResponse<String> allowed = ask(method, path, ALLOWED);
      assertThat(allowed.statusCode()).as(allowed.body()).isBetween(200, 204);
      assertThat(allowed.headers().allValues(ORIGIN)).containsExactly(ALLOWED);
      HttpResponse<String> refused = ask(method, path, "https://evil.example.com");
      assertThat(refused.statusCode()).isBetween(403, 405);
      assertThat(refused.headers().allValues(ORIGIN)).isEmpty();
    }
  }

  @Test
  void theSizeLimitAppliesToDecompressedRequests() throws Exception {
    assertThat(putCompressed(1 << 20)).isEqualTo(Status.Code.OK);
    HttpRequest get = HttpRequest.newBuilder(url.resolve("/v1/kv/zeros")).build();
    assertThat(WEB.send(get, HttpResponse.BodyHandlers.ofByteArray()).body())
        .isEqualTo(new byte[1 << 20]);
    assertThat(putCompressed(8 << 20)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }

  private static Status.Code putCompressed(int bytes) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
            .usePlaintext()
            .intercept(
                new ClientInterceptor() {
                  @Override
                  public <Q, A> ClientCall<Q, A> interceptCall(
                      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                    return next.newCall(method, options.withCompression("gzip"));
                  }
                })
            .build();
    return GrpcProbe.status(
        channel,
        "KV/Put",
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("zeros"))
            .setValue(ByteString.copyFrom(new byte[bytes]))
            .build());
  }

  /** Returns the status code of a request for the name of a Kubernetes Service. */
  private static int askService(String request, String headers) throws IOException {
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      String body = request.startsWith("POST") ? "{}" : "";
      String text =
          "%s HTTP/1.1\r\nHost: %s\r\n%sContent-Length: %d\r\n\r\n%s"
              .formatted(request, SERVICE, headers, body.length(), body);
      socket.getOutputStream().write(text.getBytes(US_ASCII));
      String start = new String(socket.getInputStream().readNBytes(12), US_ASCII);
      return Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /metrics",
        "GET /health",
        "GET /livez",
        "GET /readyz",
        "GET /health/ready",
        "GET /version",
        "POST /v3/maintenance/status"
      })
  void monitoringAndEtcdClientsMayUseAnyHostName(String request) throws IOException {
    assertThat(askService(request, "")).isEqualTo(200);
  }

  @Test
  void aPageThatHasReboundItsNameReachesNoKeys() throws IOException {
    String origin = "Origin: http://" + SERVICE + "\r\n";
    assertThat(askService("POST /v3/kv/range", origin)).isEqualTo(403);
    // Browsers send no origin with a GET to the page's own site.
    assertThat(askService("GET /v3/kv/range", "")).isEqualTo(405);
    assertThat(askService("GET /v1/kv", "")).isEqualTo(403);
  }
}
