package synod.cli.kv;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.cli.io.Streams;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.membership.Member;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.server.ClientEndpoint;

/** Tests commands that send several requests, using a real single-node cluster. */
@Timeout(60)
class OneNodeStoreIT {
  @TempDir private static Path directory;
  private static Member self;
  private static Synod node;

  /** A command's exit code, standard output and error output. */
  private record Ended(int exitCode, String out, String err) {}

  @BeforeAll
  static void start() {
    node = new TestCluster(directory, 1, "").startSynod("n1", new ClientEndpoint());
    self = node.api().config().self();
    assertThat(node.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Ended run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--http", "127.0.0.1:" + self.clientPort()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    Streams streams = new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.LINES);
    int exitCode =
        Main.commandLine(streams).setErr(new PrintWriter(err)).execute(all.toArray(String[]::new));
    return new Ended(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  private static int count(String prefix) {
    return Integer.parseInt(run("list", prefix, "--count").out().strip());
  }

  @Test
  void aPatternThatMatchesNothingGetsAHint() {
    run("put", "glob/a", "1");
    run("put", "star*", "1");

    assertThat(run("list", "glob/*").err()).contains("* is not a wildcard", "\"list glob/\"");
    assertThat(run("list", "*", "--count").err()).contains("\"list ''\" selects all keys");
    assertThat(run("get", "glob/?").err()).contains("? is not a wildcard", "\"list glob/\"");
    assertThat(run("usage", "glob/*").err()).contains("\"usage glob/\"");
    assertThat(run("delete", "glob/*").err()).contains("\"delete --prefix glob/\"");
    assertThat(run("delete", "--prefix", "glob/*").err()).contains("\"delete --prefix glob/\"");
    assertThat(run("watch", "star*", "--from", "1", "--count", "1").err()).contains("watch star");
    assertThat(count("glob/")).isEqualTo(1);
    assertThat(run("list", "star*")).isEqualTo(new Ended(0, "star*\t1\n", ""));
    assertThat(run("list", "star*", "--count").err()).isEmpty();
  }

  // Tests of past revisions and leases

  @Test
  void aValueIsReadAtAPastRevision() throws IOException {
    String revision =
        new ObjectMapper()
            .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .readTree(run("put", "past", "old", "--json").out())
            .path("revision")
            .asText();
    run("put", "past", "new");

    assertThat(run("get", "past", "--revision", revision).out()).isEqualTo("old\n");
    assertThat(run("watch", "past", "--from", revision, "--count", "2").out())
        .containsSubsequence("put\tpast\told", "put\tpast\tnew");
  }

  @Test
  void aKeyThatIsPutWithALeaseEndsWithIt() {
    try (SynodClient client =
        SynodClient.connect(ClientSettings.of("127.0.0.1:" + self.clientPort()))) {
      Lease lease = client.grantLease(Duration.ofMinutes(1)).block();
      assertThat(run("put", "leased", "x", "--lease", lease.name()).exitCode()).isZero();
      assertThat(count("leased")).isEqualTo(1);

      lease.revoke().block();
      assertThat(count("leased")).isZero();
    }
  }

  // Tests of the console

  private static Ended pipe(String lines) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.conf"),
            """
            synod.cluster {
              name = synod
              nodes = [ { name = n1, host = 127.0.0.1, peer-port = %d, client-port = %d } ]
              seed-nodes = [ n1 ]
            }
            """
                .formatted(self.peerPort(), self.clientPort()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    InputStream in = new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8));
    int exitCode =
        Main.commandLine(new Streams(in, out, Streams.Format.RAW))
            .setErr(new PrintWriter(err))
            .execute("console", "--cluster", file.toString());
    return new Ended(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  @Test
  void manyPipedPutsTakeEffectTogetherInTheirOrder() throws IOException {
    String puts =
        IntStream.range(0, 30).mapToObj("put piped/%1$d %1$d\n"::formatted).collect(joining());
    Ended ended = pipe(puts + "put piped/7 again\nget piped/7\n" + puts);
    List<String> printed = ended.out().lines().toList();
    assertThat(ended.exitCode()).as(ended.err()).isZero();
    assertThat(printed).hasSize(62);
    assertThat(printed.subList(0, 30)).containsOnly(printed.get(0));
    assertThat(printed.get(0)).contains(", version 1, slot ");
    assertThat(printed.get(30)).contains(", version 2, slot ").isNotEqualTo(printed.get(0));
    assertThat(printed.get(31)).isEqualTo("again");
    assertThat(printed.get(32 + 7)).contains(", version 3, slot ");
    assertThat(run("get", "piped/7").out()).isEqualTo("7\n");
  }

  @Test
  void aRefusedPipedPutDoesNotAffectOtherPuts() throws IOException {
    String puts =
        IntStream.range(0, 20).mapToObj("put fair/%1$d %1$d\n"::formatted).collect(joining());
    Ended ended = pipe(puts + "put '' nothing\nput fair/last 1\n");
    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err()).containsOnlyOnce("synod: ").contains("the key");
    assertThat(count("fair/")).isEqualTo(21);
  }

  // Tests of membership changes

  @Test
  void membersAreAddedUpdatedAndRemoved() throws Exception {
    assertThat(run("member", "list").out())
        .containsPattern(
            "n1 +127.0.0.1 +%d +%d +voter +yes +ready"
                .formatted(self.peerPort(), self.clientPort()))
        .endsWith(": 1 of 1 acceptors vote, and n1 leads. The next failure can cause an outage.\n");
    assertThat(run("member", "add", "n2").err())
        .contains("n2 is not a member yet: give its address");
    assertThat(run("member", "add", "n2", "--host", "127.0.0.1").err())
        .contains("n1 and n2 both use 127.0.0.1:" + self.peerPort());

    Ended added = run("member", "add", "n2", "--host", "127.0.0.2", "--kind", "replica");
    assertThat(added.exitCode()).isZero();
    NodeConfig n2 =
        ConfigReader.read(
            ConfigFactory.parseString(added.out()).withFallback(ConfigFiles.DEFAULT.load()), "n2");
    assertThat(n2.fingerprint()).isEqualTo(node.api().config().fingerprint());
    assertThat(n2.quorums().acceptors()).containsExactly("n1", "n2");
    // Each new node can start with the other new node's cluster file and become a voter later.
    String forN3 = run("member", "add", "n3", "--host", "127.0.0.4").out();
    assertThat(
            ConfigReader.read(
                    ConfigFactory.parseString(forN3).withFallback(ConfigFiles.DEFAULT.load()), "n2")
                .has(Role.ACCEPTOR))
        .isTrue();
    assertThat(run("member", "list").out()).containsPattern("n3 .* voter +no +unreachable");
    assertThat(run("member", "promote", "n3", "--wait", "1ms").err())
        .contains("n3 gets its vote once it runs and has caught up", "health\" says why");
    assertThat(run("member", "add", "n3", "--kind", "replica").err())
        .contains("n3 is a voter already");
    assertThat(run("member", "add", "n3", "--json").out()).startsWith("{").hasLineCount(1);
    assertThat(run("member add n9 --host 127.0.0.9 --phase1 1 --phase2 1".split(" ")).err())
        .contains("only for a new replica");
    assertThat(run("member", "remove", "n3", "typo").err()).contains("typo is not a member");
    assertThat(run("member", "replace", "typo", "n1").err()).contains("nothing was changed");
    assertThat(run("member", "remove", "n3").exitCode()).isZero();

    Ended tooEarly = run("member", "promote", "n2", "--wait", "1ms");
    assertThat(tooEarly.exitCode()).isEqualTo(1);
    assertThat(tooEarly.err()).contains("n2 doesn't answer: it gets a vote only once it runs");
    assertThat(run("member", "remove", "n1", "--wait", "1ms").err()).contains("no node is a voter");
    assertThat(run("member", "update", "n2", "--host", "127.0.0.3").out())
        .endsWith(": n2 has its new address\n");
    assertThat(run("member", "list").out())
        .containsPattern("n2 +127.0.0.3 .* replica +no +unreachable");

    assertThat(run("member", "remove", "n2").out()).endsWith(": n2 may be switched off\n");
    assertThat(run("member", "remove", "n2").out()).endsWith(": no member is named n2\n");
    assertThat(run("put", "after", "changes").exitCode()).isZero();
    assertOutdatedChangeReturnsTheMembers();
  }

  @Test
  void aNewMemberOnTheSameHostCanStartWithThePrintedFile() {
    Ended added =
        run(
            "member add n4 --host 127.0.0.1 --peer-port 1 --client-port 2 --kind replica"
                .split(" "));
    assertThat(run("member", "remove", "n4").exitCode()).isZero();

    assertThat(added.out()).contains("peer-port = 1, client-port = 2 }");
    NodeConfig n4 =
        ConfigReader.read(
            ConfigFactory.parseString(added.out()).withFallback(ConfigFiles.DEFAULT.load()), "n4");
    assertThat(n4.has(Role.LEARNER)).isTrue();
  }

  private static void assertOutdatedChangeReturnsTheMembers() throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + self.clientPort() + "/v1/members"));
    String members = http.send(request.build(), BodyHandlers.ofString()).body();
    request.headers("If-Match", "\"0\"", "Content-Type", "application/json");

    HttpResponse<String> late =
        http.send(request.PUT(BodyPublishers.ofString(members)).build(), BodyHandlers.ofString());

    assertThat(late.statusCode()).isEqualTo(412);
    assertThat(late.body()).contains("\"members\":[{\"name\":\"n1\"");
  }
}
