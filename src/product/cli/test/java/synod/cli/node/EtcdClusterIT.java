package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.EmptyBackup;
import synod.cli.Main;
import synod.cli.etcd.EtcdFlags;
import synod.cli.io.Streams;
import synod.membership.MemberState;
import synod.node.Synod;
import synod.node.advice.MemberAdvice;
import synod.node.config.Addresses;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.server.ClientEndpoint;
import synod.storage.backup.BackupFile;
import synod.storage.file.Identity;
import synod.store.Renumbering.Revisions;
import synod.testsupport.Background;

/** Tests nodes started with etcd's flags, including a node that joins a running cluster. */
class EtcdClusterIT {
  private static final HttpClient WEB = HttpClient.newHttpClient();

  @TempDir private Path directory;
  private final List<Ports> ports = Ports.free(3);
  private final Ports a = ports.get(0);
  private final Ports b = ports.get(1);

  private EtcdSettings settings(String name, Ports ports, String... more) {
    String clients = "http://127.0.0.1:" + ports.client();
    String peers = "http://127.0.0.1:" + ports.peer();
    List<String> flags =
        List.of(
            "--name=" + name,
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers);
    return new EtcdSettings(
        EtcdFlags.read(Stream.concat(flags.stream(), List.of(more).stream()).toList(), Map.of()));
  }

  static Synod start(EtcdSettings settings) {
    return start(settings, settings.prepareStart());
  }

  private static Synod start(EtcdSettings settings, Config config) {
    Synod started = launch(settings, config);
    assertThat(started.awaitReady()).isTrue();
    return started;
  }

  private static Synod launch(EtcdSettings settings) {
    return launch(settings, settings.prepareStart());
  }

  private static void awaitState(Synod node, MemberState.Kind kind, String problem) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (true) {
      MemberState state = node.api().monitor().summary().membership();
      if (state.kind() == kind && MemberAdvice.problem(state).orElse("").contains(problem)) {
        return;
      }
      assertThat(System.nanoTime() - deadline).as("%s", state).isNegative();
      LockSupport.parkNanos(10_000_000);
    }
  }

  private static Synod launch(EtcdSettings settings, Config config) {
    NodeConfig node = ConfigReader.read(config, settings.cluster().node());
    settings.data().assignTo(node);
    return Synod.start(
        node,
        ConfigReader.akkaConfig(config, node),
        () -> List.of(new ClientEndpoint(settings.options())));
  }

  private String ask(String call, String body) throws Exception {
    return post("/v3/cluster/member/" + call, body);
  }

  private String post(String path, String body) throws Exception {
    return WEB.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + a.client() + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static void awaitTwoVotes(Synod node) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (node.api().monitor().members().quorums().acceptors().size() < 2) {
      assertThat(System.nanoTime() - deadline).isNegative();
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Test
  void forcingIsValidatedFirstAndTakesEffectOnce() throws Exception {
    String force = "--force-new-cluster";
    // This is not a node's data, so an attempt to convert it fails.
    Path old = directory.resolve("a/a");
    Files.createDirectories(old);
    EtcdSettings invalid = settings("a", a, force, "--heartbeat-interval=60000");
    assertThatThrownBy(invalid::prepareStart).isInstanceOf(ConfigurationException.class);
    Files.delete(old);

    settings("a", a, force).prepareStart();
    Files.createDirectory(old);
    EtcdSettings again = settings("a", a, force);
    assertThat(again.warnings()).singleElement().asString().contains("has taken effect already");
    again.prepareStart();
    assertThat(old).isEmptyDirectory();

    settings("a", a).prepareStart();
    assertThat(settings("a", a, force).warnings()).isEmpty();
  }

  @Test
  void aMemberWithoutDataIsNotForcedOutOfItsCluster() {
    String both =
        "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d"
            .formatted(a.peer(), b.peer());
    assertForcingIsRefused(both);
    assertForcingIsRefused("--initial-cluster-state=existing");
    assertThat(directory).isEmptyDirectory();

    // The marker has survived the node's own directory.
    settings("a", a, "--force-new-cluster").prepareStart();
    assertForcingIsRefused(both);

    // A start that has not reached the other member leaves an identity, but no data.
    launch(settings("a", a, both)).close();
    assertForcingIsRefused(both);
  }

  private void assertForcingIsRefused(String flag) {
    assertThatThrownBy(() -> settings("a", a, "--force-new-cluster", flag).prepareStart())
        .hasMessageContainingAll("needs this member's data", "remove the flag");
  }

  @Test
  void aPortInUseIsNamedWithItsFlag() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    EtcdSettings settings = settings("a", a);
    NodeConfig node = ConfigReader.read(settings.prepareStart(), "a");
    try (ServerSocket stranger = new ServerSocket(a.client(), 1, loopback)) {
      assertThatThrownBy(settings::checkClientPorts)
          .hasMessageContaining(":" + stranger.getLocalPort() + ", from --listen-client-urls");
      // The client URLs may have other hosts than the peer URL, which is all that the node knows.
      Addresses.choose(node, true);
    }
    try (ServerSocket stranger = new ServerSocket(a.peer(), 1, loopback)) {
      assertThatThrownBy(() -> Addresses.choose(node, true))
          .hasMessageContaining(":" + stranger.getLocalPort() + ", from --listen-peer-urls");
    }
  }

  @Test
  void restoredDataNeedsAListOfMembers() throws Exception {
    Files.createDirectories(directory.resolve("a/_restored"));
    String alone = "a=http://127.0.0.1:" + a.peer();
    assertThatThrownBy(settings("a", a)::prepareStart)
        .hasMessageEndingWith("--initial-cluster " + alone);
    settings("a", a, "--initial-cluster=" + alone).prepareStart();
  }

  @Test
  void aForcedMemberContinuesAloneWithItsData() throws Exception {
    String both =
        "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d"
            .formatted(a.peer(), b.peer());
    String key = "{\"key\":\"aw==\"}";
    try (Synod first = start(settings("a", a))) {
      ask("add", "{\"peerURLs\":[\"http://127.0.0.1:%d\"]}".formatted(b.peer()));
      try (Synod second = start(settings("b", b, both, "--initial-cluster-state=existing"))) {
        awaitTwoVotes(first);
        awaitTwoVotes(second);
        assertThat(post("/v3/kv/put", key)).contains("\"revision\":\"2\"");
      }
    }
    Path data = directory.resolve("a/a");
    String original = Identity.read(data).clusterId().orElseThrow();
    for (boolean isForced : List.of(true, false)) {
      try (Synod alone = start(settings("a", a, both, "--force-new-cluster=" + isForced))) {
        assertThat(alone.api().monitor().members().quorums().acceptors()).containsExactly("a");
        assertThat(post("/v3/kv/range", key))
            .contains("\"mod_revision\":\"2\"")
            .doesNotContain("\"revision\":\"2\"");
      }
    }
    String forced = Identity.read(data).clusterId().orElseThrow();
    start(settings("a", a, "--force-new-cluster")).close();
    assertThat(settings("a", a, both, "--force-new-cluster").cluster().members())
        .as("a leftover flag does not hide the members that a repair needs")
        .containsOnlyKeys("a", "b");
    assertThat(Identity.read(data).membership().ignored()).containsExactly(original, forced);
  }

  @Test
  void anAddedMemberFindsItsClusterAndGetsItsVote() throws Exception {
    String[] flags = {
      "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d".formatted(a.peer(), b.peer()),
      "--initial-cluster-state=existing"
    };
    try (Synod first = start(settings("a", a))) {
      try (Synod stranger = launch(settings("b", b, flags))) {
        awaitState(stranger, MemberState.Kind.APPLYING, "etcdctl member add");
      }

      ask("add", "{\"peerURLs\":[\"http://127.0.0.1:%d\"]}".formatted(b.peer()));
      try (Synod second = start(settings("b", b, flags))) {
        awaitTwoVotes(first);
        awaitTwoVotes(second);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!ask("list", "{}").contains("\"name\":\"b\"")) {
          assertThat(System.nanoTime() - deadline).isNegative();
          LockSupport.parkNanos(10_000_000);
        }
      }
      assertThat(ask("list", "{}"))
          .as("the list while b is stopped")
          .contains("\"name\":\"b\"", "\"clientURLs\":[\"http://127.0.0.1:" + b.client());
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Main.commandLine(new Streams(InputStream.nullInputStream(), out, Streams.Format.RAW))
          .execute("health", "--http", "127.0.0.1:" + a.client(), "--can-stop", "b");
      assertThat(out.toString(UTF_8)).contains("b cannot be stopped now");
    }
    // From now on the initial-cluster flags are not needed.
    try (Synod first = launch(settings("a", a, flags));
        Synod second = start(settings("b", b))) {
      assertThat(first.awaitReady()).isTrue();
      assertThat(second.api().monitor().members().quorums().acceptors()).containsExactly("a", "b");
    }
  }

  @Test
  void peerUrlsThatHaveNoEffectAreReported() {
    assertThat(settings("a", a, "--initial-cluster=a=http://a:1,a=http://a:2").warnings())
        .containsExactly("Of --initial-cluster, only the first URL of each member is used.");
    assertThat(settings("a", a, "--initial-advertise-peer-urls=http://a:1,http://a:2").warnings())
        .containsExactly("Of --initial-advertise-peer-urls, only the first URL is used.");
    assertThat(settings("a", a, "--initial-cluster=a=http://a:1,b=https://b:1").warnings())
        .anyMatch(warning -> warning.contains("reaches only members that use https"));
  }

  @Test
  void aMemberOnTheDirectoryOfAnotherClusterIsFenced() throws Exception {
    try (Synod other = start(settings("a", a, "--initial-cluster-token=other"))) {
      assertThat(other.isReady()).isTrue();
      post("/v3/kv/put", "{\"key\":\"aw==\"}");
    }
    Path foreign = Files.move(directory.resolve("a"), directory.resolve("foreign"));
    Ports c = ports.get(2);
    String all =
        "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d,c=http://127.0.0.1:%d"
            .formatted(a.peer(), b.peer(), c.peer());
    List<CompletableFuture<Synod>> members =
        Stream.of(settings("a", a, all), settings("b", b, all), settings("c", c, all))
            .map(each -> Background.supply(() -> start(each)))
            .toList();
    try {
      members.forEach(CompletableFuture::join);
      members.get(0).join().close();

      try (Synod fenced = launch(settings("a", a, all, "--data-dir=" + foreign))) {
        awaitState(fenced, MemberState.Kind.FENCED, "synod unfence");
      }

      assertThat(Main.commandLine().execute("unfence", foreign.toString())).isZero();
      try (Synod unfenced = start(settings("a", a, all, "--data-dir=" + foreign))) {
        assertThat(unfenced.isReady()).isTrue();
        assertThat(post("/v3/kv/range", "{\"key\":\"aw==\"}")).contains("\"mod_revision\":\"2\"");
      }
    } finally {
      members.forEach(member -> member.thenAccept(Synod::close));
    }
  }

  /** Creates the directories that etcd creates when it starts. */
  private void runEtcd() throws IOException {
    Files.createDirectories(directory.resolve("a/member/snap"));
    Files.createDirectories(directory.resolve("a/member/wal"));
  }

  /** Runs the one command in the message with which a start is refused. */
  private void followAdvice(EtcdSettings refused) throws Exception {
    String message = catchThrowable(refused::prepareStart).getMessage();
    List<String> commands = message.lines().filter(line -> line.startsWith("  ")).toList();
    assertThat(commands).as(message).hasSize(1);
    assertThat(new ProcessBuilder("sh", "-c", commands.get(0)).start().waitFor()).isZero();
  }

  @Test
  void etcdCannotRunOnTheDataAndTheAdviceAfterAForcedRunKeepsIt() throws Exception {
    String key = "{\"key\":\"aw==\"}";
    try (Synod first = start(settings("a", a))) {
      assertThat(first.isReady()).isTrue();
      post("/v3/kv/put", key);
    }
    assertThatThrownBy(this::runEtcd).isInstanceOf(IOException.class);

    Files.delete(directory.resolve("a/member"));
    runEtcd();
    followAdvice(settings("a", a));

    try (Synod again = start(settings("a", a))) {
      assertThat(again.isReady()).isTrue();
      assertThat(post("/v3/kv/range", key)).contains("\"mod_revision\":\"2\"");
    }
    assertThat(directory.resolve("a/member.etcd/wal")).exists();
    assertThatThrownBy(this::runEtcd).isInstanceOf(IOException.class);
  }

  @Test
  void restoredDataFormsAClusterEvenWithTheFlagsOfAJoiningMember() throws Exception {
    EtcdSettings settings =
        settings(
            "a",
            a,
            "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d"
                .formatted(a.peer(), b.peer()),
            "--initial-cluster-state=existing");
    Supplier<NodeConfig> node = () -> ConfigReader.read(settings.prepareStart(), "a");
    assertThat(node.get().joining().formsCluster()).as("without data").isFalse();

    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    settings.data().restore(BackupFile.verify(backup), Revisions.KEEP);
    assertThat(node.get().joining().formsCluster()).as("at the first start").isTrue();

    settings.data().assignTo(node.get());
    assertThat(node.get().joining().formsCluster()).as("after an early restart").isTrue();
  }

  @Test
  void restoredDataIsProtectedFromEtcdBeforeTheFirstStart() throws Exception {
    EtcdSettings settings = settings("a", a, "--initial-cluster=a=http://127.0.0.1:" + a.peer());
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    settings.data().restore(BackupFile.verify(backup), Revisions.KEEP);
    assertThatThrownBy(this::runEtcd).isInstanceOf(IOException.class);

    Files.delete(directory.resolve("a/member"));
    Files.createDirectories(directory.resolve("a/member.etcd/member"));
    runEtcd();
    followAdvice(settings);

    settings.prepareStart();
    assertThat(settings.data().isRestoredBySynod()).isTrue();
    assertThat(directory.resolve("a/member.etcd2/wal")).exists();
  }

  @Test
  void theNameOfEtcdsDirectoryIsRefused() {
    assertThatThrownBy(() -> settings("member", a)).hasMessageContaining("is reserved");
  }

  private static Config withVersion(EtcdSettings settings, String version) {
    return settings
        .prepareStart()
        .withValue("synod.etcd-version", ConfigValueFactory.fromAnyRef(version));
  }

  @Test
  void aSettingOverridesTheReportedVersion() throws Exception {
    EtcdSettings settings = settings("a", a);
    assertThatThrownBy(() -> ConfigReader.read(withVersion(settings, "3.6"), "a"))
        .hasMessageContainingAll("synod.etcd-version", "a version such as");
    try (Synod node = start(settings, withVersion(settings, "3.6.12"))) {
      assertThat(node.isReady()).isTrue();
      assertThat(post("/v3/maintenance/status", "{}")).contains("\"version\":\"3.6.12\"");
      assertThat(post("/version", "")).contains("\"3.6.12\"", "\"3.6.0\"");
    }
  }
}
