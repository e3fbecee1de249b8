package synod.http;

import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.endpoint.ClientServer;
import synod.etcd.admin.EtcdOptions;
import synod.http.admin.Metrics;
import synod.http.io.Json;
import synod.node.Endpoint;
import synod.node.LocalWorker;
import synod.node.NodeServices;
import synod.node.Synod;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.FreePorts;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.server.SharedResources;

/** A real single-node cluster with its HTTP API. It is ready when the constructor returns. */
public final class OneNode {
  public static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final Synod node;
  private final ClientServer binding;

  public OneNode(Path directory) throws Exception {
    this(directory, "");
  }

  /**
   * @param settings additional settings, in HOCON
   */
  public OneNode(Path directory, String settings) throws Exception {
    this(directory, HeapBudget.heapOfJvm(), settings);
  }

  /**
   * @param heap size of the heap from which the node derives its budgets
   */
  OneNode(Path directory, long heap) throws Exception {
    this(directory, heap, "");
  }

  private OneNode(Path directory, long heap, String settings) throws Exception {
    List<Integer> ports = FreePorts.find(2);
    Config config =
        ConfigFactory.parseString(
                """
                synod.data-directory = "%s"
                synod.limits.low-space-bytes = 0
                synod.limits.heap = %d
                synod.chaos.http = on
                synod.cluster {
                  nodes = [ { name = n1, host = 127.0.0.1, peer-port = %d, client-port = %d,
                    etcd-port = %<d, roles = [acceptor, proposer, learner, gateway] } ]
                  acceptors = [ n1 ]
                  seed-nodes = [ n1 ]
                }
                """
                    .formatted(directory, heap, ports.get(0), ports.get(1)))
            .withFallback(ConfigFactory.parseString(settings))
            .withFallback(ConfigFiles.DEFAULT.load());
    NodeConfig read = ConfigReader.read(config, "n1");
    Metrics metrics = new Metrics();
    Endpoint counting =
        new Endpoint() {
          @Override
          public void on(NodeEvent event) {
            metrics.count(event);
          }

          @Override
          public CompletionStage<?> open(NodeServices services) {
            return CompletableFuture.completedFuture(null);
          }
        };
    node = Synod.start(read, ConfigReader.akkaConfig(config, read), () -> List.of(counting));
    // Wait until the node is ready, so that tests do not race with its startup.
    ServerFixture.await(() -> node.services().status().view().ready());
    binding =
        ClientServer.start(node.services(), metrics, EtcdOptions.CONFIGURED)
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    ServerFixture.await(() -> send("GET", "/health/ready", "").statusCode() == 200);
  }

  /**
   * @param headers alternating header names and values
   */
  public HttpResponse<String> send(String method, String target, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri(target)).method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return CLIENT.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public static JsonNode json(HttpResponse<String> response) {
    try {
      return Json.mapper().readTree(response.body());
    } catch (IOException e) {
      throw new AssertionError(response.body(), e);
    }
  }

  ActorSystem<?> system() {
    return node.services().system();
  }

  public SharedResources resources() {
    return binding.resources();
  }

  public NodeServices services() {
    return node.services();
  }

  /** Returns a new Java client, which the caller must close. */
  public SynodClient connectClient() {
    return SynodClient.connect(ClientSettings.of("127.0.0.1:" + uri("/").getPort()));
  }

  /** Returns a new client that calls the node directly, which the caller must close. */
  public SynodClient localClient() {
    return InternalClient.create(new LocalWorker(node));
  }

  public URI uri(String target) {
    return URI.create("http://127.0.0.1:" + binding.port() + target);
  }

  public void close() throws Exception {
    node.stop();
    node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
