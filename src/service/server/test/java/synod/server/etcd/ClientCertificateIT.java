package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.etcd.messages.RangeRequest;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.security.Tls;
import synod.server.ClientEndpoint;
import synod.testsupport.Certificates;
import synod.testsupport.GrpcProbe;

/** On a node with TLS, a client certificate can identify a user. */
@Timeout(120)
class ClientCertificateIT {
  @TempDir private static Path directory;

  private final Certificates lab =
      Certificates.make(directory.resolve("lab"), "n1=127.0.0.1", "--user", "ann");

  private final TestCluster cluster = new TestCluster(directory, 1, lab.settings());
  private final int port = cluster.config("n1").self().clientPort();

  private void manage(String call, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v3/auth/" + call))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpClient client = HttpClient.newBuilder().sslContext(Tls.trusting(lab.ca())).build();
    HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private Status.Code read(String certificate) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .sslContext(
                GrpcSslContexts.forClient()
                    .trustManager(lab.ca().toFile())
                    .keyManager(
                        lab.certificate(certificate).toFile(), lab.key(certificate).toFile())
                    .build())
            .build();
    return GrpcProbe.status(
        channel,
        "KV/Range",
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
  }

  @Test
  void theNameInACertificateIdentifiesItsUser() throws Exception {
    try (Synod node = cluster.startSynod("n1", new ClientEndpoint())) {
      assertThat(node.awaitReady()).isTrue();
      manage("user/add", "{\"name\":\"root\",\"options\":{\"no_password\":true}}");
      manage("user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
      manage("user/add", "{\"name\":\"ann\",\"options\":{\"no_password\":true}}");
      manage("role/add", "{\"name\":\"reader\"}");
      manage("role/grant", "{\"name\":\"reader\",\"perm\":{\"key\":\"aw==\"}}");
      manage("user/grant", "{\"user\":\"ann\",\"role\":\"reader\"}");
      assertThat(read("n1")).isEqualTo(Status.Code.OK);

      manage("enable", "{}");
      assertThat(read("ann")).isEqualTo(Status.Code.OK);
      assertThat(read("n1")).as("a node is no user").isEqualTo(Status.Code.INVALID_ARGUMENT);
    }
  }
}
