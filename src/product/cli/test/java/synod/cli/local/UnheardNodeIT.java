package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.Synod;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.platform.concurrent.Poll;
import synod.server.ClientEndpoint;

/**
 * Tests a node that receives messages from the leader but cannot send to it. The node considers
 * itself ready, and only an actual request reveals the problem.
 */
@Timeout(120)
class UnheardNodeIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<Ports> ports = Ports.free(2);
  private final Ports leaders = ports.get(0);
  private final Ports others = ports.get(1);

  @Test
  void isNotReady() throws IOException {
    Synod leader = start("n1");
    Synod other = start("n2");
    assertThat(other.awaitReady()).isTrue();

    other.injectFaults((to, transmission) -> {});
    try {
      await(() -> other.api().monitor().summary().ready());
      await(
          () -> {
            HttpResponse<String> answer = ready(others);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(503);
            return answer.body().contains("a linearizable read was not served within 1000 ms")
                && other.api().monitor().summary().ready();
          });
      await(() -> ready(leaders).statusCode() == 200);

      other.injectFaults((to, transmission) -> transmission.run());
      await(() -> ready(others).statusCode() == 200);
    } finally {
      for (Synod node : List.of(other, leader)) {
        node.stop();
        node.awaitEnd();
      }
    }
  }

  private Synod start(String name) throws IOException {
    Path cluster = directory.resolve(name + ".conf");
    Files.writeString(
        cluster,
        """
        synod.cluster {
          name = synod
          nodes = [
            { name = n1, host = 127.0.0.1, peer-port = %d, client-port = %d }
            { name = n2, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [learner, gateway] }
          ]
          seed-nodes = [n1]
        }
        """
            .formatted(leaders.peer(), leaders.client(), others.peer(), others.client()));
    Config config =
        ConfigFactory.parseString(
                """
                synod.data-directory = "%s"
                synod.limits.low-space-bytes = 0
                """
                    .formatted(directory.resolve("data")))
            .withFallback(new ConfigFiles(null, cluster, Map.of()).load());
    NodeConfig node = ConfigReader.read(config, name);
    return Synod.start(
        node, ConfigReader.akkaConfig(config, node), () -> List.of(new ClientEndpoint()));
  }

  private HttpResponse<String> ready(Ports of) {
    URI uri = URI.create("http://127.0.0.1:" + of.client() + "/health/ready");
    try {
      return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void await(BooleanSupplier condition) {
    boolean holds = Poll.until(TIMEOUT, Duration.ofMillis(20), condition::getAsBoolean);
    assertThat(holds).as("the condition holds in time").isTrue();
  }
}
