package synod.server;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import synod.access.memory.MemoryPools;
import synod.admin.etcd.EtcdOptions;
import synod.admin.http.Metrics;
import synod.api.http.io.Json;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.model.internal.AccessControl;
import synod.node.ActorAdmin;
import synod.node.NodeApi;
import synod.node.NodeControls;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.node.TestViews;
import synod.node.admin.ChaosResult;
import synod.node.admin.LeaderTransfer;
import synod.node.admin.ReplicaDigest;
import synod.node.config.ConfigFiles;
import synod.node.config.NodeConfig;
import synod.node.health.Limit;
import synod.node.health.NodeEvents;
import synod.node.health.NodeMonitor;
import synod.node.loop.NodeLoops;
import synod.node.message.ChaosMessage;
import synod.node.message.LeaderTransferMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.RelayMessage;
import synod.paxos.Ballot;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.backend.MemoryStore;

/**
 * An HTTP server on a free port, for a node whose actors are faked by the test. Closing it fails if
 * the server has leaked memory, a buffer, a view or a cursor.
 */
public final class ServerFixture implements AutoCloseable {
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  public final TestFacts facts;
  public final NodeEvents events;
  public final NodeMonitor monitor;
  public final FakeGateway gateway;
  final ActorSystem<Void> system;
  public final NodeApi nodeApi;
  public final int port;

  /** The last request sent to the chaos scheduler, and the reply that the scheduler gives. */
  public volatile ChaosMessage lastChaos;

  public volatile LeaderTransferMessage.Move lastMove;

  public volatile LeaderTransfer.Result moveResult = LeaderTransfer.Result.MOVED;

  public volatile ChaosResult chaosAnswer = new ChaosResult(true, "as you wish");

  public final ClientServer binding;
  private final Leaks leaks = new Leaks();
  private final HttpClient client = HttpClient.newHttpClient();

  public ServerFixture() {
    this(config(0));
  }

  public ServerFixture(NodeConfig config) {
    facts = new TestFacts(config);
    monitor = facts.monitor;
    events = monitor.events();
    gateway = new FakeGateway(facts, leaks.tracking(new MemoryStore()));
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "http-test",
            ConfigFactory.parseString(
                    "akka.actor.provider = local,"
                        + " akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off")
                .withFallback(ConfigFiles.DEFAULT.load()));
    gateway.start(system);
    ActorRef<ChaosMessage> chaos = system.systemActorOf(chaos(config), "chaos", Props.empty());
    ActorRef<LearnerMessage> learner = system.systemActorOf(learner(), "learner", Props.empty());
    ActorRef<RelayMessage> relay =
        system.systemActorOf(NodeControls.relay(config), "relay", Props.empty());
    ActorRef<LeaderTransferMessage> leadership =
        system.systemActorOf(leadership(), "leadership", Props.empty());
    nodeApi =
        facts.api(
            new ActorAdmin(system, system.deadLetters(), leadership, learner, chaos, relay),
            NodeLoops.of("http-test"));
    NodeControls.membership(facts, MemberState.VOTING, "disk");
    facts.update(view -> TestViews.serving(view, new Ballot(3, "n2", -1)));
    NodeControls.access(facts, AccessControl.NONE);
    Metrics metrics = new Metrics();
    events.listen(metrics::count);
    try {
      binding =
          ClientServer.start(nodeApi, metrics, EtcdOptions.CONFIGURED)
              .toCompletableFuture()
              .get(10, TimeUnit.SECONDS);
    } catch (Exception e) {
      system.terminate();
      throw new IllegalStateException(e);
    }
    port = binding.port();
  }

  /** Starts a node with the given {@code request-timeout-max}. */
  public static ServerFixture withMaxTimeout(Duration max) {
    return new ServerFixture(config(0, config(0).security(), Set.of(Role.values()), max));
  }

  public static NodeConfig config(int clientPort) {
    return config(clientPort, new NodeConfig.Security(Optional.empty(), Optional.empty(), true));
  }

  public static NodeConfig config(int clientPort, NodeConfig.Security security) {
    return config(clientPort, security, Set.of(Role.values()));
  }

  public static NodeConfig config(int clientPort, NodeConfig.Security security, Set<Role> roles) {
    return config(clientPort, security, roles, Duration.ofSeconds(60));
  }

  private static NodeConfig config(
      int clientPort, NodeConfig.Security security, Set<Role> roles, Duration maxTimeout) {
    Member self = new Member("n1", "127.0.0.1", 25521, clientPort, roles);
    Member other = new Member("n2", "127.0.0.1", 25522, 8082, EnumSet.of(Role.LEARNER));
    return new NodeConfig(
        "synod",
        self,
        self,
        List.of(self, other),
        Quorums.majority(List.of("n1")),
        List.of("n1"),
        Path.of("unused"),
        Optional.empty(),
        new NodeConfig.Joining(false, true, List.of(), Optional.empty()),
        false,
        "3.5.30",
        new NodeConfig.Timing(
            Duration.ofMillis(60),
            Duration.ofMillis(300),
            Duration.ofMillis(600),
            Duration.ofMillis(100),
            REQUEST_TIMEOUT,
            maxTimeout,
            Duration.ofMillis(1)),
        new NodeConfig.Limits(512 << 10, 1000, 128 << 10, 0, 300L << 20, 64 << 20, 64 << 20),
        NodeConfig.Admission.DEFAULT,
        new NodeConfig.Chaos(
            EnumSet.of(Role.ACCEPTOR),
            Duration.ofSeconds(10),
            Duration.ofMillis(500),
            Duration.ofSeconds(3),
            1),
        security,
        NodeConfig.Housekeeping.DEFAULT);
  }

  /** Returns a new Java client, which the caller must close. */
  public SynodClient connectClient() {
    return SynodClient.connect(ClientSettings.builder().node("n1", "127.0.0.1", port).build());
  }

  public URI uri(String target) {
    return URI.create("http://127.0.0.1:" + port + target);
  }

  /**
   * @param headers alternating header names and values
   */
  public Answer send(String method, String target, BodyPublisher body, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(target)).method(method, body);
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return new Answer(client.send(request.build(), BodyHandlers.ofByteArray()));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(method + " " + target, e);
    }
  }

  public Answer send(String method, String target, String body, String... headers) {
    return send(method, target, BodyPublishers.ofString(body), headers);
  }

  public Answer get(String target, String... headers) {
    return send("GET", target, BodyPublishers.noBody(), headers);
  }

  public Answer put(String target, String value, String... headers) {
    return send("PUT", target, value, headers);
  }

  public Answer delete(String target, String... headers) {
    return send("DELETE", target, BodyPublishers.noBody(), headers);
  }

  /** Like {@link #send}, with a JSON body. */
  public Answer json(String method, String target, String body) {
    return send(method, target, body, "Content-Type", "application/json");
  }

  public Socket connect() {
    try {
      Socket socket = new Socket("127.0.0.1", port);
      socket.setSoTimeout(20_000);
      return socket;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Sends raw bytes and reads the response until the server closes the connection. */
  public String raw(byte[] bytes) {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  public String raw(String text) {
    return raw(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private Behavior<LearnerMessage> learner() {
    return Behaviors.receiveMessage(
        message -> {
          if (message instanceof LearnerMessage.DigestQuery query) {
            query.replyTo().tell(new ReplicaDigest(10, 9, new byte[] {1, (byte) 0xfe}));
          }
          return Behaviors.same();
        });
  }

  private Behavior<LeaderTransferMessage> leadership() {
    return Behaviors.receiveMessage(
        message -> {
          if (message instanceof LeaderTransferMessage.Move move) {
            lastMove = move;
            move.replyTo().tell(new LeaderTransfer(moveResult, new Ballot(7, "n2", 1)));
          }
          return Behaviors.same();
        });
  }

  private Behavior<ChaosMessage> chaos(NodeConfig config) {
    return Behaviors.receiveMessage(
        message -> {
          lastChaos = message;
          if (message instanceof ChaosMessage.Kill kill) {
            kill.replyTo().tell(chaosAnswer);
          } else if (message instanceof ChaosMessage.Configure configure) {
            configure.replyTo().tell(chaosAnswer);
          } else if (message instanceof ChaosMessage.Describe describe) {
            describe.replyTo().tell(config.chaos());
          }
          return Behaviors.same();
        });
  }

  @Override
  public void close() {
    try {
      stop(binding);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
      nodeApi.threads().loops().stop();
    }
    nodeApi.threads().loops().clients().terminationFuture().syncUninterruptibly();
    facts.views.close();
    leaks.check();
  }

  /** Disconnects all clients, and checks that their memory comes back. */
  static void stop(ClientServer server) {
    server.stop().toCompletableFuture().join();
    MemoryPools pools = server.resources().pools();
    Map.<String, LongSupplier>of(
            "connections",
            pools.open()::used,
            "requests",
            pools.requests()::used,
            "probes",
            pools.probes()::used,
            "strangers",
            pools.unauthenticatedRequests()::used,
            "responses",
            pools.limits().gauges().get(Limit.RESPONSES).used())
        .forEach(
            (name, used) ->
                TestCluster.await(
                    () -> used.getAsLong() == 0, "the pool for " + name + " is empty"));
  }

  /** A response, with accessors for tests. */
  public record Answer(HttpResponse<byte[]> response) {
    public int status() {
      return response.statusCode();
    }

    public String text() {
      return new String(response.body(), StandardCharsets.UTF_8);
    }

    public byte[] bytes() {
      return response.body();
    }

    public JsonNode json() {
      try {
        return Json.mapper().readTree(response.body());
      } catch (IOException e) {
        throw new AssertionError("not JSON: " + text(), e);
      }
    }

    public String header(String name) {
      return response.headers().firstValue(name).orElse(null);
    }

    /**
     * Asserts that the body is a problem details object, and returns its type without the URI
     * scheme.
     */
    public String problem() {
      JsonNode body = json();
      if (!"application/problem+json".equals(header("Content-Type"))
          || body.path("status").asInt() != status()
          || body.path("detail").asText().isEmpty()
          || body.path("title").asText().isEmpty()) {
        throw new AssertionError("no problem document: " + header("Content-Type") + " " + text());
      }
      return body.path("type").asText().replace("urn:synod:", "");
    }

    public String detail() {
      return json().path("detail").asText();
    }
  }
}
