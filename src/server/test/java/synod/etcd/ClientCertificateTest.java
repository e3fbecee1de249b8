package synod.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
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
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.endpoint.ClientEndpoint;
import synod.etcd.messages.RangeRequest;
import synod.node.Synod;
import synod.node.config.ConfigFiles;
import synod.node.config.Ports;
import synod.node.security.Tls;
import synod.testkit.Certificates;
import synod.testkit.GrpcProbe;

/** On a node with TLS, a client certificate can identify a user. */
@Timeout(120)
class ClientCertificateTest {
  @TempDir private static Path directory;

  private final Ports ports = Ports.free(1).get(0);
  private final Certificates lab =
      Certificates.make(directory.resolve("lab"), "n1=127.0.0.1", "--user", "ann");

  private Synod start() {
    String settings =
        """
        synod.data-directory = "%s"
        synod.limits.low-space-bytes = 0
        synod.cluster {
          nodes = [ { name = n1, host = 127.0.0.1, peer-port = %d, client-port = %d, etcd-port = %d,
            roles = [acceptor, proposer, learner, gateway] } ]
          acceptors = [ n1 ]
          seed-nodes = [ n1 ]
        }
        """
            .formatted(directory.resolve("n1"), ports.akka(), ports.http(), ports.etcd());
    return Synod.start(
        "n1",
        ConfigFactory.parseString(settings + lab.settings())
            .withFallback(ConfigFiles.DEFAULT.load()),
        () -> List.of(new ClientEndpoint()));
  }

  private void manage(String call, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + ports.etcd() + "/v3/auth/" + call))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpClient client = HttpClient.newBuilder().sslContext(Tls.trusting(lab.ca())).build();
    HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private Status.Code read(String certificate) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", ports.etcd())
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
    try (Synod node = start()) {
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
