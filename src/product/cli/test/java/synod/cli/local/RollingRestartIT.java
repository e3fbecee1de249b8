package synod.cli.local;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.io.CancellableWaits;
import synod.node.config.Ports;
import synod.testsupport.PackagedNodes;

/** Checks with real processes that a rolling restart causes no failures for clients. */
@Tag("nightly")
@Timeout(240)
class RollingRestartIT {
  private static final int NODES = 3;
  private static final int CLIENTS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  /** Pause between a client's requests, which leaves CPU time for starting nodes. */
  private static final Duration PACE = Duration.ofMillis(20);

  /**
   * The request timeout is shorter than the election timeout, so requests fail if a leader stops
   * without transferring leadership. Both timeouts are long enough for a busy machine.
   */
  private static final String SETTINGS =
      """
      synod.timing { request-timeout = 10 s, election-timeout-min = 14 s, election-timeout-max = 15 s }
      """;

  @TempDir private Path directory;
  private LocalCluster cluster;

  @BeforeAll
  static void pack() throws Exception {
    PackagedNodes.use();
  }

  @AfterEach
  void end() {
    cluster.nodes().forEach(LocalNode::kill);
  }

  @Test
  void noRequestFailsWhileAllNodesAreRestartedAndLeadershipMovesOnce() throws Exception {
    cluster =
        LocalCluster.create(
            directory.resolve("c"), Ports.free(NODES), SETTINGS, NodeLauncher.BESIDE_OTHERS);
    cluster.start(TIMEOUT, System.out::println);
    LocalNode leader = awaitLeader();
    long elections = elections(leader);
    List<Long> before = pids();
    AtomicBoolean working = new AtomicBoolean(true);
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    List<Client> clients = new ArrayList<>();
    List<Future<?>> ends = new ArrayList<>();
    List<String> killed;
    try {
      for (int i = 1; i <= CLIENTS; i++) {
        Client client = new Client("c" + i, cluster.nodes(), working);
        clients.add(client);
        ends.add(threads.submit(client));
      }
      killed =
          RollingRestart.run(
              cluster,
              node -> {
                awaitAnswers(clients);
                node.start();
              },
              TIMEOUT,
              Duration.ofSeconds(20),
              System.out::println);
    } finally {
      working.set(false);
      threads.shutdown();
    }

    for (Future<?> end : ends) {
      end.get();
    }
    clients.forEach(System.out::println);
    assertThat(clients).allSatisfy(client -> assertThat(client.failures).isEmpty());
    assertThat(killed).isEmpty();
    assertThat(pids()).hasSize(NODES).doesNotContainAnyElementsOf(before);
    assertThat(awaitLeader()).isNotEqualTo(leader);
    assertThat(elections(awaitLeader())).as("elections").isEqualTo(elections + 1);
  }

  /** Waits until every client has completed a write and a read while a node is down. */
  private static void awaitAnswers(List<Client> clients) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (Client client : clients) {
      int enough = client.requests + 3;
      while (client.requests < enough) {
        assertThat(System.nanoTime()).as("%s waits in vain", client).isLessThan(deadline);
        CancellableWaits.pause(PACE);
      }
    }
  }

  private long elections(LocalNode node) {
    return requireNonNull(node.status().orElseThrow().leader()).round();
  }

  private LocalNode awaitLeader() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      Optional<LocalNode> leader = cluster.leader();
      if (leader.isPresent()) {
        return leader.get();
      }
      assertThat(System.nanoTime()).as("nobody leads").isLessThan(deadline);
      CancellableWaits.pause(PACE);
    }
  }

  private List<Long> pids() {
    return cluster.nodes().stream().flatMapToLong(node -> node.pid().stream()).boxed().toList();
  }

  /**
   * A client that repeatedly writes and reads its own key. It fails over to the next node only when
   * a connection is refused or closed.
   */
  private static final class Client implements Callable<Void> {
    private final String name;
    private final List<LocalNode> nodes;
    private final AtomicBoolean working;
    private final HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int turn;

    final List<String> failures = new CopyOnWriteArrayList<>();

    /** Number of answered requests. */
    volatile int requests;

    private int repeats;

    Client(String name, List<LocalNode> nodes, AtomicBoolean working) {
      this.name = name;
      this.nodes = nodes;
      this.working = working;
    }

    @Override
    public Void call() throws InterruptedException {
      while (working.get()) {
        String value = Integer.toString(requests);
        expect("200|201", ".*", request -> request.PUT(BodyPublishers.ofString(value)));
        expect("200", value, HttpRequest.Builder::GET);
        CancellableWaits.pause(PACE);
      }
      return null;
    }

    private void expect(String status, String body, UnaryOperator<HttpRequest.Builder> method)
        throws InterruptedException {
      HttpResponse<String> answer = null;
      for (int attempt = 0; answer == null; attempt++) {
        LocalNode node = nodes.get(turn++ % nodes.size());
        URI uri = URI.create(node.url() + "/v1/kv/" + name);
        try {
          answer =
              http.send(
                  method.apply(HttpRequest.newBuilder(uri)).timeout(TIMEOUT).build(),
                  BodyHandlers.ofString());
        } catch (IOException e) {
          repeats++;
          if (attempt == nodes.size()) {
            failures.add("no node can be reached: " + e);
            return;
          }
        }
      }
      if (!Integer.toString(answer.statusCode()).matches(status) || !answer.body().matches(body)) {
        failures.add(answer + ": " + answer.body());
      }
      requests++;
    }

    @Override
    public String toString() {
      return "%s: %d requests, %d of them repeated elsewhere".formatted(name, requests, repeats);
    }
  }
}
