package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.model.request.ClientCodec;
import synod.node.Synod;
import synod.node.config.FreePorts;
import synod.paxos.Ballot;
import synod.server.ClientEndpoint;
import synod.server.OneNode;
import synod.storage.Directories;
import synod.storage.backup.BackupFile;
import synod.testsupport.Await;

/** Checks what clients and operators see of replicas, restarts, and fenced or diverged members. */
@Timeout(120)
class MemberStatesHttpIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final List<String> NAMES = List.of("n1", "n2", "n3", "r");

  /** Each line is a method, a target and a body. */
  private static final String DATA_REQUESTS =
      """
      GET /v1/kv/k
      GET /v1/kv/k?consistency=stale
      GET /v1/kv?consistency=stale
      PUT /v1/kv/k v
      GET /v1/sessions?consistency=stale
      GET /v1/snapshot
      POST /v3/kv/range {"key":"aw==","serializable":true}
      POST /v3/kv/put {"key":"aw=="}
      POST /v3/kv/txn {"success":[{"requestRange":{"key":"aw==","serializable":true}}]}
      POST /v3/watch {"createRequest":{"key":"aw==","startRevision":1}}
      POST /v3/lease/leases {}
      POST /v3/auth/user/list {}
      POST /v3/maintenance/hashkv {}
      POST /v3/maintenance/snapshot {}
      """;

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(2 * NAMES.size());
  private final Map<String, Synod> running = new HashMap<>();
  private List<String> listed;

  @AfterEach
  void stopAll() {
    running.values().forEach(Synod::stop);
    running.values().forEach(Synod::awaitEnd);
    running.clear();
  }

  @Test
  void aReplicaWithoutAGatewayAnswersProbesButServesNoDataAndIsNotOfferedToClients()
      throws Exception {
    listed = List.of("n1", "n2", "r");
    startAndAwait("data", "n1", "n2", "r");

    // As in etcd, a member without a vote fails the check non_learner.
    for (String probe :
        List.of(
            "/health/ready", "/health/live", "/readyz?exclude=non_learner", "/livez", "/health")) {
      await(() -> send("r", "GET " + probe).statusCode() == 200);
    }
    assertThat(send("r", "GET /metrics").body())
        .contains("synod_ready 1", "etcd_server_has_leader 1");
    assertThat(json("r", "POST /v3/maintenance/status {}").fieldNames())
        .toIterable()
        .contains("leader")
        .doesNotContain("errors");
    assertThat(json("r", "GET /v1/status").at("/config/nodes/2/kind").asText())
        .isEqualTo("replica");
    assertThat(DATA_REQUESTS.lines())
        .allSatisfy(
            line -> assertThat(send("r", line).body()).as(line).contains("runs no gateway"));
    assertThat(send("r", "GET /v1/snapshot?consistency=stale").body()).contains("runs no gateway");
    for (String asked : List.of("n1", "r")) {
      JsonNode members = json(asked, "POST /v3/cluster/member/list {}").get("members");
      assertThat(members.findValuesAsText("name")).isEqualTo(listed);
      assertThat(members.findValues("clientURLs")).hasSize(2);
      assertThat(members.get(2).has("clientURLs")).isFalse();
    }
  }

  @Test
  void aRestartOfAFollowerCausesNeitherAnEpochNorAnElection() throws Exception {
    listed = List.of("n1", "n2", "n3");
    startAndAwait("data", "n1", "n2", "n3");
    assertThat(send("n1", "PUT /v1/kv/before v").statusCode()).isEqualTo(201);
    Ballot leader = running.get("n1").api().monitor().summary().leader();
    String follower = leader.proposer().equals("n3") ? "n2" : "n3";

    running.remove(follower).close();
    startAndAwait("data", follower);

    assertThat(send(follower, "PUT /v1/kv/after v").statusCode()).isEqualTo(201);
    assertThat(running.get(follower).api().monitor().summary().leader()).isEqualTo(leader);
  }

  @Test
  void aFencedNodeServesOnlyAStaleBackup() throws Exception {
    listed = List.of("n1", "n2", "n3");
    startAndAwait("data", "n1", "n2", "n3");
    stopAll();
    // While the others are away, n3 forms a cluster of its own on another disk.
    listed = List.of("n3");
    startAndAwait("foreign", "n3");
    send("n3", "PUT /v1/kv/k foreign");

    listed = List.of("n1", "n2", "n3");
    startAndAwait("data", "n1", "n2");

    await(() -> state("n3").equals("fenced"));
    assertServesOnlyABackup("n3");
    await(
        () -> json("n1", "GET /v1/members").at("/members/2/state/name").asText().equals("fenced"));
    assertThat(json("n1", "GET /v1/members").at("/members/2/state/votes").asBoolean()).isFalse();
    // A Java client that saw the foreign ID would give up its locks.
    assertThat(clusterOfBatch("n1")).isPresent();
    assertThat(clusterOfBatch("n3")).isEmpty();
  }

  private Optional<String> clusterOfBatch(String name) {
    byte[] batch = ClientCodec.encodeRequests(List.of());
    HttpResponse<String> response =
        send(request(name, "POST /v1/batch").POST(BodyPublishers.ofByteArray(batch)));
    assertThat(response.statusCode()).isEqualTo(200);
    return response.headers().firstValue("Synod-Cluster");
  }

  @Test
  void lostWritesAreSavedFromTheDivergedMember() throws Exception {
    listed = List.of("n1", "n2", "n3");
    startAndAwait("data", "n1", "n2", "n3");
    stopAll();
    Directories.disguiseCopies(
        Directories.copy(directory.resolve("data"), directory.resolve("old")));
    startAndAwait("data", "n1", "n2");
    assertThat(send("n1", "PUT /v1/kv/k lost").statusCode()).isEqualTo(201);
    stopAll();
    startAndAwait("old", "n2", "n3");
    assertThat(send("n2", "PUT /v1/kv/other later").statusCode()).isEqualTo(201);

    start("data", "n1");

    await(() -> metric("n2", "synod_members{state=\"diverged\"}").equals("1.0"));
    assertThat(state("n1")).isEqualTo("diverged");
    assertThat(json("n2", "GET /v1/status").at("/health/findings").findValuesAsText("check"))
        .contains("diverged");
    assertServesOnlyABackup("n1");
  }

  private void assertServesOnlyABackup(String name) throws Exception {
    String problem = json(name, "GET /health/live").get("detail").asText();
    assertRefusesData(name, problem.substring(0, 20));
    assertThat(send(name, "POST /v3/cluster/member/list {}").statusCode()).isEqualTo(503);
    assertThat(send(name, "GET /health").body()).contains(problem.substring(0, 20));
    HttpResponse<Path> backup =
        OneNode.CLIENT.send(
            request(name, "GET /v1/snapshot?consistency=stale").build(),
            BodyHandlers.ofFile(directory.resolve("backup")));
    assertThat(backup.statusCode()).isEqualTo(200);
    assertThat(BackupFile.verify(backup.body()).summary().versions()).isEqualTo(1);
  }

  private void assertRefusesData(String name, String reason) {
    assertThat(DATA_REQUESTS.lines())
        .allSatisfy(line -> assertThat(send(name, line).body()).as(line).contains(reason));
  }

  private void startAndAwait(String data, String... names) throws InterruptedException {
    for (String name : names) {
      start(data, name);
    }
    for (String name : names) {
      assertThat(running.get(name).awaitReady(TIMEOUT)).as("%s is ready", name).isTrue();
    }
  }

  private void start(String data, String name) {
    String settings =
        """
        synod.data-directory = "%s"
        synod.limits.low-space-bytes = 0
        synod.timing.drain-time = 1 ms
        synod.cluster { nodes = [%s], seed-nodes = %s }
        """
            .formatted(
                directory.resolve(data),
                listed.stream().map(this::node).collect(Collectors.joining(",")),
                listed.stream().filter(node -> !node.equals("r")).toList());
    running.put(
        name,
        Synod.start(
            name, ConfigFactory.parseString(settings), () -> List.of(new ClientEndpoint())));
  }

  private String node(String name) {
    return "{ name = %s, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }"
        .formatted(
            name,
            ports.get(2 * NAMES.indexOf(name)),
            clientPort(name),
            name.equals("r") ? "learner" : "acceptor, proposer, learner, gateway");
  }

  private int clientPort(String name) {
    return ports.get(2 * NAMES.indexOf(name) + 1);
  }

  private static void await(BooleanSupplier condition) {
    Await.until(TIMEOUT, condition);
  }

  private String state(String name) {
    return running.get(name).api().monitor().summary().membership().kind().label();
  }

  private String metric(String name, String series) {
    return send(name, "GET /metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .map(line -> Double.valueOf(line.substring(series.length())).toString())
        .findFirst()
        .orElseThrow();
  }

  private JsonNode json(String name, String line) {
    return OneNode.json(send(name, line));
  }

  private HttpResponse<String> send(String name, String line) {
    return send(request(name, line));
  }

  private HttpRequest.Builder request(String name, String line) {
    String[] parts = line.split(" ", 3);
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + clientPort(name) + parts[1]))
        .method(parts[0], BodyPublishers.ofString(parts.length > 2 ? parts[2] : ""));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return OneNode.CLIENT.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
