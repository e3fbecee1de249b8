package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import synod.access.LocalWorker;
import synod.access.serving.SharedResources;
import synod.api.http.io.Json;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.node.NodeApi;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.testsupport.Await;

/** A real single-node cluster with its HTTP API. It is ready when the constructor returns. */
public final class OneNode {
  public static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final TestCluster cluster;
  private final Synod node;
  private final ClientServer binding;

  public OneNode(Path directory) {
    this(directory, "");
  }

  /**
   * @param settings additional settings, in HOCON
   */
  public OneNode(Path directory, String settings) {
    cluster = new TestCluster(directory, 1, "synod.chaos.http = on\n" + settings);
    ClientEndpoint endpoint = new ClientEndpoint();
    node = cluster.startSynod("n1", endpoint);
    binding = endpoint.server();
    assertThat(node.awaitReady()).isTrue();
    Await.until(() -> send("GET", "/health/ready", "").statusCode() == 200);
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

  public ActorSystem<?> system() {
    return TestFacts.actors(node.api()).system();
  }

  public SharedResources resources() {
    return binding.resources();
  }

  public NodeApi api() {
    return node.api();
  }

  /** Returns a new Java client, which the caller must close. */
  public SynodClient connectClient() {
    return SynodClient.connect(ClientSettings.of("127.0.0.1:" + uri("/").getPort()));
  }

  /** Returns a new client that calls the node directly, which the caller must close. */
  public SynodClient localClient() {
    return InternalClient.create(new LocalWorker(node));
  }

  public int port() {
    return binding.port();
  }

  public URI uri(String target) {
    return URI.create("http://127.0.0.1:" + binding.port() + target);
  }

  public void close() {
    try (cluster) {
      if (!node.hasEnded()) {
        ServerFixture.stop(binding);
      }
    }
  }
}
