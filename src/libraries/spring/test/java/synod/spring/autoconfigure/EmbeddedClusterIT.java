package synod.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.exception.RefusedException;
import synod.embedded.SynodReplica;
import synod.model.ClusterMember;
import synod.node.config.FreePorts;
import synod.platform.concurrent.Poll;
import synod.spring.SynodLeadership;

/** Runs several instances of an application, each with an embedded replica, in this JVM. */
@Timeout(120)
class EmbeddedClusterIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(2 * NAMES.size());
  private final Map<String, AnnotationConfigApplicationContext> instances = new HashMap<>();

  @AfterEach
  void stop() {
    // An instance leaves its election through the store, so the quorum must outlast that step.
    instances.values().forEach(AnnotationConfigApplicationContext::stop);
    instances.values().forEach(AnnotationConfigApplicationContext::close);
  }

  @Test
  void threeInstancesTolerateTheLossOfAnInstance() {
    List<String> all = List.of("n1", "n2", "n3");
    all.forEach(name -> start(name, all, "synod.election.name=billing"));
    all.forEach(this::awaitUp);

    instances.remove("n1").close();

    await(
        () ->
            instances.keySet().stream()
                .anyMatch(name -> bean(name, SynodLeadership.class).current().isPresent()));
    client("n2").put("a", "b").block();
  }

  @Test
  void anAllowedPatternLetsTheClusterGrowWithoutRestartsAndItShrinksAgain() throws Exception {
    List<String> three = NAMES.subList(0, 3);
    three.forEach(
        name ->
            start(
                name,
                three,
                "synod.replica.allowed=n*@127.0.0.1:*",
                "synod.replica.serve-clients=true"));
    three.forEach(this::awaitUp);

    List<String> added = List.of("n4", "n5");
    added.forEach(name -> start(name, NAMES.subList(0, 5)));
    added.forEach(this::awaitUp);
    assertThat(client("n1").members().block()).hasSize(5).allMatch(ClusterMember::isVoter);

    keepTheFirstThreeMembers();
    added.forEach(name -> instances.remove(name).close());
    instances.remove("n3").close();
    client("n1").put("a", "b").block();
    assertThat(client("n1").members().block()).extracting(ClusterMember::name).isEqualTo(three);
  }

  private void keepTheFirstThreeMembers() throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(1) + "/v1/members"));
    JsonNode read =
        new ObjectMapper()
            .readTree(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    ArrayNode members = (ArrayNode) read.get("members");
    members.remove(4);
    members.remove(3);
    request
        .header("If-Match", "\"" + read.get("epoch") + "\"")
        .header("Content-Type", "application/json")
        .PUT(HttpRequest.BodyPublishers.ofString("{\"members\":" + members + "}"));
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  @Test
  void theClientItsWatchAndTheHealthSurviveARepair() throws Exception {
    List<String> three = NAMES.subList(0, 3);
    three.forEach(name -> start(name, three));
    three.forEach(this::awaitUp);
    Random random = new Random(1);
    for (int i = 0; i < 20; i++) {
      byte[] value = new byte[100_000];
      random.nextBytes(value);
      client("n3").put(new byte[] {'k', (byte) i}, value).block();
    }
    // The stop writes all values to one table. After the restart, they are only on the disk.
    instances.remove("n3").close();
    Path state = directory.resolve("n3/state");
    File flushed = onlyTableOfValues(state);
    start("n3", three);
    awaitUp("n3");
    SynodReplica replica = bean("n3", SynodReplica.class);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Watch watch =
        client("n3")
            .watchEach(
                WatchQuery.prefix("watched/").from(1),
                change -> seen.add(new String(change.key(), StandardCharsets.UTF_8)));
    try (watch) {
      client("n1").put("watched/before", "").block();
      assertThat(seen.take()).isEqualTo("watched/before");

      // RocksDB may rewrite a flushed table after the start, and the copy could miss the damage.
      Poll.until(Duration.ofSeconds(5), () -> !flushed.exists());
      for (File table : tablesOfValues(state)) {
        damage(table);
      }
      assertThatThrownBy(client("n3").range(RangeQuery.prefix("k"))::block)
          .isInstanceOf(RefusedException.class);
      await(() -> !replica.status().isReady());
      client("n1").put("watched/during", "").block();
      await(
          () -> {
            assertThat(replica.status().failure())
                .as("a repair must not break the liveness")
                .isEmpty();
            return isUp("n3");
          });

      client("n3").put("watched/after", "").block();
      assertThat(List.of(seen.take(), seen.take()))
          .containsExactly("watched/during", "watched/after");
    }
    assertThat(client("n3").range(RangeQuery.prefix("k")).block().entries()).hasSize(20);
    assertThat(replica.whenStopped()).isNotDone();
  }

  private static File[] tablesOfValues(Path directory) {
    return directory.toFile().listFiles(file -> file.length() >= 100_000);
  }

  private static File onlyTableOfValues(Path directory) {
    File[] tables = tablesOfValues(directory);
    assertThat(tables).hasSize(1);
    return tables[0];
  }

  private static void damage(File damaged) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(damaged, "rw")) {
      file.seek(file.length() / 2);
      file.writeLong(0);
    }
  }

  private void start(String name, List<String> listed, String... more) {
    List<String> properties = new ArrayList<>(List.of(more));
    properties.add("synod.replica.name=" + name);
    properties.add("synod.replica.data-directory=" + directory);
    properties.add("synod.replica.settings.timing.drain-time=1ms");
    properties.add("synod.replica.settings.limits.low-space-bytes=0");
    for (String member : listed) {
      int at = 2 * NAMES.indexOf(member);
      properties.add(
          "synod.replica.members.%s=127.0.0.1:%d:%d"
              .formatted(member, ports.get(at), ports.get(at + 1)));
    }
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(properties).applyTo(context);
    context.register(SynodAutoConfiguration.class);
    context.refresh();
    instances.put(name, context);
  }

  private <T> T bean(String name, Class<T> type) {
    return instances.get(name).getBean(type);
  }

  private SynodClient client(String name) {
    return bean(name, SynodClient.class);
  }

  private boolean isUp(String name) {
    return bean(name, HealthIndicator.class).health().getStatus().equals(Status.UP);
  }

  private void awaitUp(String name) {
    await(() -> isUp(name));
  }

  private static void await(BooleanSupplier condition) {
    boolean holds = Poll.until(TIMEOUT, Duration.ofMillis(5), condition::getAsBoolean);
    assertThat(holds).as("the condition holds in time").isTrue();
  }
}
