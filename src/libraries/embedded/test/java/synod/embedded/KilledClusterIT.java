package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.client.Ownership;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.recipe.RecipeKind;
import synod.node.config.FreePorts;
import synod.storage.DataQuarantine;

/**
 * Starts five replicas on the data directories that each release left behind when its nodes were
 * killed under load. {@code scripts/dev/record-killed-cluster} adds those of a new release.
 */
class KilledClusterIT {
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;

  private final List<Integer> peerPorts = FreePorts.find(NODES.size());
  private final List<Integer> clientPorts = FreePorts.find(NODES.size());
  private final List<SynodReplica> replicas = new ArrayList<>();

  static List<Path> recordings() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("test/killed-clusters"))) {
      return files.sorted().toList();
    }
  }

  @AfterEach
  void stop() {
    replicas.forEach(SynodReplica::close);
  }

  @ParameterizedTest
  @MethodSource("recordings")
  void everyAcknowledgedWriteSurvives(Path recording) throws Exception {
    List<String> acknowledged;
    try (FileSystem zip = FileSystems.newFileSystem(recording)) {
      acknowledged = Files.readAllLines(zip.getPath("acknowledged"));
      for (String node : NODES) {
        ReleasedDataIT.copy(zip.getPath(node), directory.resolve(node));
      }
    }
    NODES.forEach(this::start);
    for (SynodReplica replica : replicas) {
      assertThat(replica.awaitReady(TIMEOUT)).as("%s", replica.status()).isTrue();
    }

    for (int port : clientPorts) {
      try (SynodClient app = connectAsApp(port);
          SynodClient anonymous = SynodClient.connect("127.0.0.1:" + port)) {
        assertThat(load(app)).containsAll(acknowledged);
        checkKeys(app);
        assertThat(app.lock("held").tryAcquire()).isEmpty();
        assertRefused(app, "secret", Reason.PERMISSION_DENIED);
        assertRefused(anonymous, "changed", Reason.UNAUTHENTICATED);
      }
    }
    try (SynodClient app = connectAsApp(clientPorts.getFirst())) {
      checkLeases(app);
    }
    for (String node : NODES) {
      assertThat(directory.resolve(node))
          .as("a repair would hide that a directory could not be read")
          .isDirectoryNotContaining("glob:**/" + DataQuarantine.PREFIX + "*");
    }
  }

  private void start(String node) {
    SynodReplica.Builder builder =
        SynodReplica.builder(node)
            .dataDirectory(directory)
            .serveClients(true)
            .setting("synod.timing.drain-time", Duration.ofMillis(1));
    for (int i = 0; i < NODES.size(); i++) {
      builder.member(NODES.get(i), "127.0.0.1", peerPorts.get(i), clientPorts.get(i));
    }
    replicas.add(builder.start());
  }

  private static SynodClient connectAsApp(int port) {
    return SynodClient.connect(
        ClientSettings.builder()
            .address("127.0.0.1:" + port)
            .user("app", "app-password")
            .requestTimeout(TIMEOUT)
            .build());
  }

  /** Returns the keys of the load, in the form of the file {@code acknowledged}. */
  private static List<String> load(SynodClient client) {
    return client.range(RangeQuery.prefix("load/")).block().entries().stream()
        .map(entry -> entry.modRevision() + " " + entry.keyText() + " " + entry.text())
        .toList();
  }

  private static void checkKeys(SynodClient client) {
    KeyValue changed = client.get("changed").block().entry().orElseThrow();
    assertThat(changed.text()).isEqualTo("second");
    ReadOptions past = ReadOptions.LINEARIZABLE.at(changed.createRevision());
    assertThat(client.get("changed", past).block().text()).contains("first");
    assertThat(client.get("deleted").block().entry()).isEmpty();
    assertThat(client.get("large/2").block().text()).contains("0123456789".repeat(100_000));
  }

  /** The recorded leases still own their key and their lock. */
  private static void checkLeases(SynodClient client) throws InterruptedException {
    client
        .keepLease(client.get("leased").block().entry().orElseThrow().lease())
        .block()
        .revoke()
        .block();
    assertThat(client.get("leased").block().entry()).isEmpty();

    RangeQuery queue = RangeQuery.prefix(RecipeKind.LOCK.prefix("held"));
    KeyValue holder =
        client.range(queue.orderBy(RangeQuery.SortBy.CREATE_REVISION)).block().entries().getFirst();
    client.keepLease(holder.lease()).block().revoke().block();
    try (Ownership next = client.lock("held").tryAcquire(TIMEOUT).orElseThrow()) {
      assertThat(next.token()).isGreaterThan(holder.createRevision());
    }
  }

  private static void assertRefused(SynodClient client, String key, Reason reason) {
    assertThatThrownBy(() -> client.get(key).block())
        .isInstanceOfSatisfying(
            RefusedException.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
  }
}
