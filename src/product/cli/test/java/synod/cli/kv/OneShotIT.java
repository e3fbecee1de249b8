package synod.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static synod.cli.io.Text.utf8;
import static synod.cli.kv.FakeNode.answered;
import static synod.cli.kv.FakeNode.written;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.http.LocalChaos;
import synod.admin.http.MembersHandler.MemberJson;
import synod.admin.http.MembersHandler.MembersJson;
import synod.admin.status.StatusJson;
import synod.api.http.kv.UsageHandler.UsageJson;
import synod.cli.Main;
import synod.cli.http.Samples;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.cli.io.Table;
import synod.cli.kv.FakeNode.Received;
import synod.cli.kv.FakeNode.Reply;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Selection.Content;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.AkkaStatus;

/** Tests the requests, output and exit codes of the non-interactive commands, using fake nodes. */
class OneShotIT {
  private static final Reply APPLIED = Reply.json(200, "{\"revision\":7,\"deleted\":1}");
  private static final Outcome STORED = written(new Result.Applied(7, 2, null));

  private final List<FakeNode> nodes = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();
  private byte[] in = {};
  private Streams.Format format = Streams.Format.RAW;

  @TempDir private Path directory;

  @AfterEach
  void close() {
    nodes.forEach(FakeNode::close);
  }

  private FakeNode node(Function<Received, Reply> answer) {
    FakeNode node = new FakeNode(answer);
    nodes.add(node);
    return node;
  }

  private FakeNode gateway(Outcome outcome) {
    FakeNode node = FakeNode.gateway(operation -> outcome);
    nodes.add(node);
    return node;
  }

  private FakeNode gatewayWith(byte[] value) {
    return gateway(answered(new Query.KeyAnswer(new KeyValue(utf8("k"), value, 1, 3, 2, 0), 9)));
  }

  private FakeNode node(Reply reply) {
    return node(request -> reply);
  }

  /** Runs a command against the test's nodes. */
  private int run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    int options = all.indexOf("--");
    all.addAll(
        options < 0 ? all.size() : options,
        List.of("--http", String.join(",", nodes.stream().map(FakeNode::address).toList())));
    return runAsIs(all.toArray(String[]::new));
  }

  private int runAsIs(String... arguments) {
    return Main.commandLineFor(new Streams(new ByteArrayInputStream(in), out, format), arguments)
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  private String printed() {
    return out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  /** Returns each error on one line, together with its advice. */
  private String complaint() {
    return err.toString().replace(System.lineSeparator(), "\n").replace("\n  ", " ");
  }

  private static String closedAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  @Test
  void usageShowsTheLargestGroupsTheRestAndTheTotal() {
    FakeNode node =
        node(
            Reply.of(
                UsageJson.class,
                """
                {"revision":9,"total":{"keys":30,"bytes":3146228,"oldVersions":4,"historyBytes":2048},
                 "groups":[{"name64":"cG9kcy8=","size":{"keys":28,"bytes":3145728,"oldVersions":4,"historyBytes":2048}}],
                 "otherGroups":2,"others":{"keys":2,"bytes":500,"oldVersions":0,"historyBytes":0}}"""));

    assertThat(run("usage", "/r/", "--limit", "1")).as(complaint()).isZero();

    assertThat(printed())
        .isEqualTo(
            """
            PREFIX OR KEY          KEYS     SIZE  OLD VERSIONS  HISTORY
            /r/pods/                 28  3.0 MiB             4  2.0 KiB
            (2 more)                  2    500 B             0      0 B
            (total at revision 9)    30  3.0 MiB             4  2.0 KiB
            """);
    assertThat(node.received.get(0).target()).isEqualTo("/v1/usage?limit=1&prefix=%2Fr%2F");
    assertThat(run("usage", "--limit", "0")).isEqualTo(2);
  }

  // Tests of writes

  @Test
  void putSendsTheValueAndPrintsItsRevision() {
    FakeNode node = gateway(STORED);
    assertThat(run("put", "a/b ü", "v")).isZero();
    assertThat(printed()).isEqualTo("OK, revision 7, version 2, slot 17\n");
    Command.Put put = (Command.Put) node.commands().get(0);
    assertThat(put.key()).isEqualTo(utf8("a/b ü"));
    assertThat(put.value()).isEqualTo(utf8("v"));
    assertThat(put.condition()).isEqualTo(Condition.NONE);
    assertThat(put.wantPrevious()).isFalse();
  }

  @Test
  void aValueMayBeginWithADash() {
    FakeNode node = gateway(STORED);
    assertThat(run("put", "k", "--", "-1")).isZero();
    assertThat(node.values()).containsExactly("-1");
  }

  @Test
  void conditionsAreSentWithTheWrite() {
    FakeNode node = gateway(STORED);
    run("put", "k", "v", "--if-revision", "5");
    run("put", "k", "v", "--if-absent");
    run("cas", "k", "5", "v");
    run("cas", "k", "0", "v");
    run("delete", "k", "--if-revision", "5");
    Condition five = new Condition.ModRevision(5);
    assertThat(node.commands())
        .extracting("condition")
        .containsExactly(five, Condition.ABSENT, five, Condition.ABSENT, five);
    assertThat(node.commands().get(4)).isInstanceOf(Command.Delete.class);
  }

  @Test
  void thePreviousValueIsShownOnRequest() {
    FakeNode node =
        gateway(
            written(new Result.Applied(7, 2, new KeyValue(utf8("k"), utf8("a\nb"), 1, 5, 1, 0))));
    assertThat(run("put", "k", "v", "--prev")).isZero();
    assertThat(printed()).endsWith("previous: a\\nb (revision 5)\n");
    assertThat(((Command.Put) node.commands().get(0)).wantPrevious()).isTrue();
  }

  @Test
  void jsonIsOneObject() {
    gateway(STORED);
    assertThat(run("put", "k", "v", "--prev", "--json")).isZero();
    assertThat(printed())
        .isEqualTo("{\"revision\":7,\"version\":2,\"slot\":17,\"previous\":null}\n");
  }

  @Test
  void valuesComeFromFilesAndTheStandardInput() throws IOException {
    FakeNode node = gateway(STORED);
    byte[] value = {0, -1, 10};
    Path file = Files.write(directory.resolve("value"), value);
    assertThat(run("put", "k", "--file", file.toString())).isZero();
    in = value;
    assertThat(run("put", "k", "--file", "-")).isZero();
    assertThat(node.values()).containsExactly("\0ÿ\n", "\0ÿ\n");
  }

  @Test
  void aPipedValueIsTakenButNotAnEmptyInput() {
    FakeNode node = gateway(STORED);
    in = new byte[] {'v', '\n'};
    assertThat(run("put", "k")).isZero();
    assertThat(node.values()).containsExactly("v\n");
    in = new byte[0];
    assertThat(run("put", "k")).isEqualTo(2);
    assertThat(complaint()).contains("no value").hasLineCount(1);
    assertThat(node.commands()).hasSize(1);
  }

  @Test
  void deletingByPrefixPrintsTheNumberOfKeys() {
    FakeNode node = node(Reply.json(200, "{\"revision\":7,\"deleted\":2}"));
    assertThat(run("delete", "a b/", "--prefix")).isZero();
    assertThat(printed()).isEqualTo("OK, deleted 2 keys, revision 7\n");

    assertThat(run("delete", "k", "--prefix", "--prev")).isEqualTo(2);
    assertThat(node.received)
        .extracting(Received::target)
        .satisfiesExactly(
            delete -> assertThat(delete).startsWith("/v1/kv?prefix=a%20b%2F&timeout="));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "put k v --lease xyz          | xyz is not a lease id",
        "list a --from b             | give a PREFIX, or --from and --to",
        "put k two words             | unexpected argument words. Quote an argument that contains",
        "pst k v                     | there is no command pst. Did you mean put?",
        "set k v                     | there is no command set. Did you mean put?",
        "put k v --timeuot 3s        | unknown option --timeuot. Did you mean --timeout?",
        "member promte n2            | there is no command promte. Did you mean promote?",
        "frobnicate                  | there is no command frobnicate See \"synod --help",
      })
  void aMistakeGetsOneErrorThatSaysWhatWasMeant(String line, String complaint) {
    assertThat(runAsIs(line.split(" "))).isEqualTo(2);
    assertThat(complaint()).contains(complaint).hasLineCount(1);
    assertThat(printed()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "507, quota-exceeded,    1",
    "504, outcome-unknown,   5",
    "500, internal,          5",
    "400, invalid-request,   1",
    "413, too-large,         1"
  })
  void eachFailureHasAnExitCodeAndOneErrorLine(int status, String type, int exitCode) {
    FakeNode node = node(Reply.problem(status, type, ""));
    assertThat(run("delete", "--prefix", "k")).isEqualTo(exitCode);
    assertThat(printed()).isEmpty();
    assertThat(complaint()).startsWith("synod: ").hasLineCount(1);
    assertThat(node.received).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"408", "502", "503", "507"})
  void aProxysErrorLeavesAWriteUnknownAndUnrepeated(int status) {
    Reply members =
        Reply.of(
            MembersJson.class,
            "{\"members\":[{\"name\":\"a\",\"kind\":\"voter\"},{\"name\":\"b\",\"kind\":\"voter\"}]}");
    Reply error = Reply.json(status, "{\"detail\":\"no upstream\"}");
    FakeNode proxy = node(request -> request.method().equals("GET") ? members : error);

    assertThat(run("delete", "--prefix", "k")).isEqualTo(5);
    assertThat(run("member", "add", "c", "--host", "c")).isEqualTo(5);

    assertThat(proxy.received).extracting(Received::method).containsOnlyOnce("DELETE", "PUT");
  }

  @Test
  void aFailedConditionNamesTheRevision() {
    gateway(written(new Result.ConditionFailed(9)));

    assertThat(run("cas", "k", "5", "v")).isEqualTo(4);

    assertThat(complaint()).isEqualTo("synod: nothing changed: the key is at revision 9\n");
  }

  @Test
  void deletingAMissingKeyHasItsOwnExitCode() {
    gateway(written(new Result.NotFound()));

    assertThat(run("delete", "k")).isEqualTo(3);
  }

  @Test
  void aPutWithALostAnswerIsRetriedInItsSession() {
    AtomicInteger attempts = new AtomicInteger();
    FakeNode node =
        FakeNode.gateway(
            put -> attempts.getAndIncrement() == 0 ? new Outcome.Unknown("lost") : STORED);
    nodes.add(node);

    assertThat(run("put", "k", "v")).isZero();

    assertThat(node.values()).containsExactly("v", "v");
  }

  @Test
  void aPutThatIsNeverAnsweredHasAnUnknownOutcome() {
    gateway(new Outcome.Unknown("lost"));

    assertThat(run("put", "k", "v", "--timeout", "1s")).isEqualTo(5);

    assertThat(complaint()).contains("outcome unknown", "may or may not").hasLineCount(1);
  }

  @Test
  void aBrokenConnectionSuggestsTls() {
    node(Reply.broken());

    assertThat(run("get", "k", "--timeout", "1s")).isEqualTo(1);

    assertThat(complaint()).contains("a node with TLS needs --ca");
  }

  @Test
  void aPutOverTheQuotaIsRefusedAndNotRetried() {
    FakeNode node = gateway(new Outcome.Refused(Reason.QUOTA_EXCEEDED, "because of the test"));
    assertThat(run("put", "k", "v")).isEqualTo(1);
    assertThat(complaint()).contains("because of the test");
    assertThat(node.commands()).hasSize(1);
  }

  // Tests of node selection

  @Test
  void aWriteThatANodeRefusesGoesToTheNext() {
    FakeNode refusing = node(Reply.problem(503, "unavailable", ""));
    FakeNode serving = node(APPLIED);
    for (int i = 0; i < 20 && refusing.received.isEmpty(); i++) {
      assertThat(run("delete", "--prefix", "k")).isZero();
    }
    assertThat(refusing.received).isNotEmpty();
    assertThat(serving.received).isNotEmpty();
  }

  @Test
  void aWriteThatANodeMayHaveReceivedIsNotRetried() {
    FakeNode first = node(Reply.broken());
    FakeNode second = node(Reply.broken());
    assertThat(run("delete", "--prefix", "k")).isEqualTo(5);
    assertThat(first.received.size() + second.received.size()).isEqualTo(1);
    assertThat(complaint()).contains("unknown", "may or may not");
  }

  @Test
  void aReadIsRepeatedElsewhere() {
    FakeNode broken = node(Reply.broken());
    FakeNode serving = gatewayWith(utf8("v"));
    for (int i = 0; i < 20 && broken.received.isEmpty(); i++) {
      assertThat(run("get", "k")).isZero();
    }
    assertThat(broken.received).isNotEmpty();
    assertThat(serving.received).isNotEmpty();
  }

  @Test
  void unreachableNodesAreSkippedAndListedIfAllFail() throws IOException {
    FakeNode serving = gateway(STORED);
    String away = closedAddress();
    for (int i = 0; i < 5; i++) {
      assertThat(runAsIs("put", "k", "v", "--http", away + "," + serving.address())).isZero();
    }
    assertThat(runAsIs("put", "k", "v", "--http", away)).isEqualTo(1);
    assertThat(complaint()).contains("no node can be reached", away, "with --http HOST:PORT");
  }

  /** The node may just be slow, as on a busy machine, so the command retries until its timeout. */
  @Test
  void aConnectTimeoutIsRetried() throws Exception {
    List<Socket> others = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      while (connects(full, others)) {
        assertThat(others).as("connections that nobody takes").hasSizeLessThan(100);
      }
      String busy = "127.0.0.1:" + full.getLocalPort();

      assertThat(runAsIs("delete", "--prefix", "k", "--http", busy, "--timeout", "1200ms"))
          .isEqualTo(1);
      assertThat(complaint())
          .contains("not served within 1.2 s", "accepts no connection at http://" + busy);

      // A machine that is off looks the same, and the cluster is not to blame for it.
      assertThat(runAsIs("get", "k", "--http", busy, "--node", busy, "--timeout", "1m")).isOne();
      assertThat(complaint()).contains(busy + " cannot be reached", "Leave out --node");
    } finally {
      for (Socket other : others) {
        other.close();
      }
    }
  }

  private static boolean connects(ServerSocket to, List<Socket> connected) throws IOException {
    Socket socket = new Socket();
    connected.add(socket);
    try {
      socket.connect(to.getLocalSocketAddress(), 200);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  @Test
  void aCommandGivesUpAtItsDeadline() {
    FakeNode node = node(Reply.problem(503, "unavailable", ""));
    assertThat(run("delete", "--prefix", "k", "--timeout", "2500ms")).isEqualTo(1);
    assertThat(complaint()).contains("2.5 s", "because of the test");
    assertThat(node.received).hasSizeGreaterThan(1);
  }

  @Test
  void oneNodeCanBeChosenFromAFile() throws IOException {
    FakeNode first = gateway(STORED);
    FakeNode second = gateway(STORED);
    Path file = clusterFile(first, second);
    for (int i = 0; i < 5; i++) {
      assertThat(runAsIs("put", "k", "v", "--cluster", file.toString(), "--node", "n2")).isZero();
    }
    assertThat(first.received).isEmpty();
    assertThat(second.commands()).hasSize(5);
    assertThat(runAsIs("put", "k", "v", "--cluster", file.toString(), "--node", "n9")).isEqualTo(2);
    assertThat(complaint()).contains("n9", "n1, n2");
  }

  private Path clusterFile(FakeNode first, FakeNode second) throws IOException {
    String node =
        "{ name = %s, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }\n";
    String roles = "acceptor, proposer, learner, gateway";
    return Files.writeString(
        directory.resolve("cluster.conf"),
        "synod.cluster { name = synod, seed-nodes = [n1]\n"
            + "nodes = [\n"
            + node.formatted("n1", 1, first.port(), roles)
            + node.formatted("n2", 2, second.port(), roles)
            + "] }");
  }

  // Tests of reads

  @Test
  void getPrintsTheValueAsItIs() {
    byte[] value = {0, 'a', '\n', -1};
    FakeNode node = gatewayWith(value);
    assertThat(run("get", "k")).isZero();
    assertThat(out.toByteArray()).isEqualTo(value);
    assertThat(node.operations()).singleElement().isInstanceOf(Operation.LinearizableRead.class);
  }

  @Test
  void onATerminalAValueIsEscapedAndEndsWithANewline() {
    format = Streams.Format.TERMINAL;
    gatewayWith(new byte[] {'a', 27, '[', 'm'});
    assertThat(run("get", "k")).isZero();
    assertThat(printed()).isEqualTo("a\\x1b[m\n");
  }

  @Test
  void getSaysWhetherAReadMayBeStale() {
    FakeNode node = gatewayWith(utf8("v"));
    run("get", "k", "--stale");
    run("get", "k", "--min-revision", "12");
    assertThat(node.operations())
        .extracting(read -> ((Operation.StaleRead) read).minRevision())
        .containsExactly(0L, 12L);
  }

  @Test
  void aMissingKeyIsNotAStoreFailure() {
    gateway(answered(new Query.KeyAnswer(null, 9)));
    assertThat(run("get", "k")).isEqualTo(3);
    assertThat(complaint()).isEqualTo("synod: there is no key k\n");
  }

  @Test
  void listPrintsALineForEachKey() {
    List<KeyValue> entries =
        List.of(
            new KeyValue(utf8("a"), utf8("1"), 1, 1, 1, 0),
            new KeyValue(utf8("b\n"), new byte[] {-1}, 2, 2, 1, 0));
    FakeNode node = gateway(answered(new Query.RangeAnswer(entries, true, 3, null, 9, 9)));
    assertThat(run("list", "p q", "--limit", "2", "--after", "x\\x2fy")).isZero();
    assertThat(printed()).isEqualTo("a\t1\nb\\n\t\\xff\n");
    assertThat(complaint()).isEqualTo("synod: more keys follow: --after 'b\\n'\n");
    assertThat(((Operation.LinearizableRead) node.operations().get(0)).query())
        .usingRecursiveComparison()
        .isEqualTo(
            Query.Range.page(
                KeyRange.withPrefix(utf8("p q")), utf8("x/y"), 2, Content.ALL, Query.Range.LATEST));
  }

  @Test
  void listAsksForRangesCountsAndThePast() {
    List<KeyValue> entries = List.of(new KeyValue(utf8("a"), utf8(""), 1, 1, 1, 0));
    FakeNode node = gateway(answered(new Query.RangeAnswer(entries, false, 3, null, 9, 9)));
    assertThat(run("list", "p", "--count", "--revision", "8")).isZero();
    assertThat(run("list", "--from", "a", "--to", "b c", "--keys-only")).isZero();
    assertThat(printed()).isEqualTo("3\na\n");

    KeyRange range = new KeyRange(utf8("a"), utf8("b c"));
    assertThat(node.operations())
        .map(operation -> ((Operation.Read) operation).query())
        .containsExactly(
            Query.Range.page(KeyRange.withPrefix(utf8("p")), utf8(""), 100, Content.COUNT, 8),
            Query.Range.page(range, utf8(""), 100, Content.KEYS, Query.Range.LATEST));
  }

  @Test
  void listReportsARevisionThatCannotBeRead() {
    gateway(answered(new Query.Unreadable(5, 9)));
    assertThat(run("list", "--revision", "4")).isEqualTo(1);
    assertThat(run("list", "--revision", "10")).isEqualTo(1);
    assertThat(complaint()).containsSubsequence("compacted", "in the future").hasLineCount(2);
  }

  // Tests of the status and chaos commands

  @Test
  void statusExplainsALongProblemOnceBelowTheTable() {
    String detail = "the cluster has not formed yet. ".repeat(8).strip();
    Reply refusal = Reply.json(503, "{\"detail\": \"" + detail + "\"}");
    String first = node(refusal).address();
    String second = node(refusal).address();

    assertThat(runAsIs("status", "--http", first + "," + second)).isOne();

    assertThat(printed().lines()).hasSize(4).endsWith(first + ", " + second + ": " + detail);
  }

  @Test
  void statusDoesNotCallANodeThatAnswersUnreachable() {
    FakeNode forming = node(Reply.problem(503, "unavailable", ""));
    FakeNode guarded = node(Reply.problem(401, "unauthenticated", ""));

    assertThat(runAsIs("status", "--http", forming.address() + "," + guarded.address())).isOne();

    assertThat(printed())
        .containsPattern(forming.address() + " +- +not ready")
        .containsPattern(guarded.address() + " +- +unknown")
        .contains("because of the test")
        .doesNotContain("unreachable");
  }

  @Test
  void statusShowsEachNodeAndFailsIfNoneServes() throws IOException {
    Reply status =
        Reply.of(
            StatusJson.class,
            "{\"transport\":{\"name\":\"akka\"},\"cluster\":{\"membership\":\"voting\"},"
                + "\"ready\":true,\"leader\":{\"round\":4,\"proposer\":\"n2\"},\"slots\":{\"accepted\":9,"
                + "\"chosen\":8,\"applied\":7},\"revision\":6,\"roles\":{\"learner\":{\"state\":\"up\"},"
                + "\"acceptor\":{\"state\":\"down\",\"backInMillis\":120}}}");
    FakeNode node = node(status);
    String away = closedAddress();
    assertThat(runAsIs("status", "--http", node.address() + "," + away)).isZero();
    assertThat(printed().lines())
        .hasSize(5)
        .allMatch(line -> line.length() <= Table.WIDTH)
        .anyMatch(line -> line.matches(".* acceptor down +n2 at 4.n2 +9 +8 +7 +6 +akka"))
        .anyMatch(line -> line.endsWith(": the acceptor is back in 120 ms"))
        .anyMatch(line -> line.contains("cannot be reached"));

    assertThat(runAsIs("status", "--http", away)).isEqualTo(1);
    assertThat(complaint())
        .startsWith("synod: no node can be reached.")
        .contains("\"synod cluster start\"");
  }

  @Test
  void statusNamesNoLeaderWithoutAQuorum() {
    String status =
        """
        {"notReady":"in any words","outage":true,"leader":{"round":4,"proposer":"n2"}}
        """;
    node(Reply.of(StatusJson.class, status));

    assertThat(run("status")).isOne();

    assertThat(printed()).contains(" none ").doesNotContain("n2");
    assertThat(complaint()).isEqualTo("synod: no node is ready\n");
  }

  @ParameterizedTest
  @CsvSource({
    "akka, akka, akka, akka",
    "akka, akka, channel, 'akka, channel to n3'",
    "akka, channel, channel, channel",
    "direct, channel, channel, direct"
  })
  void statusShowsTheRouteToEachPeer(String transport, String toN2, String toN3, String shown) {
    String status =
        """
        {"ready":true,"transport":{"name":"%s","routes":{"n2":%s,"n3":%s}}}
        """;
    FakeNode node =
        node(Reply.of(StatusJson.class, status.formatted(transport, route(toN2), route(toN3))));

    assertThat(runAsIs("status", "--http", node.address())).isZero();

    assertThat(printed().stripTrailing()).contains("ROUTES").endsWith("  " + shown);
  }

  private static JsonNode route(String via) {
    return JsonOutput.tree(
        via.equals("akka") ? AkkaStatus.Route.akka("inbox") : AkkaStatus.Route.channel("no route"));
  }

  @Test
  void statusNamesAFieldThatAnAnswerLacks() {
    FakeNode node = node(Reply.json(200, "{\"ready\":true}"));

    assertThat(runAsIs("status", "--http", node.address())).isOne();

    assertThat(printed()).contains("field node is missing");
  }

  @Test
  void jsonOutputKeepsUnknownFields() {
    String answer = "{\"later\":[1],\"deleted\":2,\"revision\":7}";
    node(Reply.json(200, answer));

    assertThat(run("delete", "k", "--prefix", "--json")).isZero();

    assertThat(printed()).isEqualTo(answer + "\n");
  }

  @Test
  void aWriteWhoseAnswerCannotBeReadHasAnUnknownOutcome() {
    node(Reply.json(200, "{}"));

    assertThat(run("delete", "k", "--prefix")).isEqualTo(5);
  }

  @Test
  void aRequestToANodeWithoutAGatewayIsRefused(@TempDir Path files) throws IOException {
    String conf =
        """
        synod.cluster {
          name = synod, seed-nodes = [a], quorum { phase1 = 2, phase2 = 2 }
          nodes = [
            { name = a, host = a, peer-port = 1, client-port = 2 }
            { name = b, host = b, peer-port = 1, client-port = 2 }
            { name = c, host = 127.0.0.1, peer-port = 1, client-port = %s, roles = [learner] }
          ]
        }
        """;
    String port = node(Reply.json(200, "{}")).address().split(":")[1];
    Path file = Files.writeString(files.resolve("cluster.conf"), conf.formatted(port));

    assertThat(runAsIs("get", "key", "--cluster", file.toString(), "--node", "c")).isEqualTo(2);

    assertThat(complaint()).contains("they have no gateway");
  }

  @Test
  void aNewMemberGetsAFileWithThePortsThatTheMembersReport() {
    String member =
        """
        {"name":"%s","host":"%1$s","peerPort":2380,"clientPort":%d,"kind":"voter","disk":"d","state":%s}
        """;
    String list = "{\"cluster\":\"c\",\"members\":[%s]}";
    String first = member.formatted("a", 0, "{\"clientPort\":12379,\"akkaPort\":2552}");
    Reply after =
        Reply.of(MembersJson.class, list.formatted(first + "," + member.formatted("b", 0, null)));
    Iterator<Reply> replies =
        List.of(Reply.of(MembersJson.class, list.formatted(first)), after, after).iterator();
    FakeNode node = node(request -> replies.next());

    assertThat(runAsIs("member", "add", "b", "--host", "b", "--http", node.address())).isZero();

    assertThat(node.received.get(1).text()).doesNotContain("12379");
    String ports = "akka-port = 2552, client-port = 12379 }";
    assertThat(printed()).contains("\"a\", " + ports, "\"b\", " + ports);
  }

  @Test
  void statusOmitsNodesOfTheClusterFileThatAreNotMembers(@TempDir Path temporary)
      throws IOException {
    String status = "{\"ready\":true,\"config\":{\"epoch\":0,\"nodes\":[{\"name\":\"n1\"}]}}";
    String entry = "{ name = n%d, host = 127.0.0.1, peer-port = %1$d, client-port = %s }";
    String member =
        entry.formatted(1, node(Reply.of(StatusJson.class, status)).address().split(":")[1]);
    String absent = entry.formatted(2, closedAddress().split(":")[1]);
    Path file = temporary.resolve("cluster.conf");
    Files.writeString(
        file,
        """
        synod.cluster { name = synod, nodes = [%s, %s], seed-nodes = [n1]
          quorum { phase1 = majority, phase2 = majority } }
        """
            .formatted(member, absent));
    assertThat(runAsIs("status", "--cluster", file.toString())).isZero();
    assertThat(printed()).contains("n1").doesNotContain("n2");
  }

  @Test
  void statusShowsAListedNodeThatWaitsOutsideTheClusterThatAnswers(@TempDir Path temporary)
      throws IOException {
    String status = "{\"ready\":true,\"config\":{\"epoch\":0,\"nodes\":[{\"name\":\"n1\"}]}}";
    String entry = "{ name = n%d, host = 127.0.0.1, peer-port = %1$d, client-port = %s }";
    FakeNode member = node(Reply.of(StatusJson.class, status));
    FakeNode waiting = node(Reply.problem(503, "unavailable", ""));
    Path file =
        Files.writeString(
            temporary.resolve("cluster.conf"),
            "synod.cluster.nodes = [%s, %s]"
                .formatted(
                    entry.formatted(1, member.address().split(":")[1]),
                    entry.formatted(2, waiting.address().split(":")[1])));

    runAsIs("status", "--cluster", file.toString());

    assertThat(printed()).contains("n2@127.0.0.1: is listed in the cluster file");
  }

  @Test
  void statusSaysHowManyAcceptorsMayStillFail() throws IOException {
    String status =
        "{\"node\":\"%s\",\"ready\":true,\"roles\":{\"acceptor\":{\"state\":\"up\"},"
            + "\"proposer\":{\"state\":\"up\"},\"learner\":{\"state\":\"up\"}},\"config\":{\"nodes\":[{},{},{}],"
            + "\"acceptors\":[\"n1\",\"n2\",\"n3\"],\"quorums\":{\"phase1\":2,\"phase2\":2}}}";
    Reply up = Reply.of(StatusJson.class, status.formatted("n1"));
    String two = node(up).address() + "," + node(up).address();
    runAsIs("status", "--http", two + "," + node(up).address());
    assertThat(printed()).endsWith("are a quorum. It can tolerate 1 more failure.\n");
    runAsIs("status", "--http", two + "," + closedAddress());
    assertThat(printed())
        .endsWith(
            "2 of 3 acceptors vote, and 2 are a quorum. The next failure can cause an outage.\n");
    runAsIs("status", "--http", two);
    assertThat(printed().split("are a quorum")).as("not all nodes were asked").hasSize(3);
    FakeNode withoutVote = node(Reply.of(StatusJson.class, status.formatted("n4")));
    runAsIs("status", "--http", two + "," + withoutVote.address());
    assertThat(printed()).endsWith("The next failure can cause an outage.\n");
  }

  @Test
  void admittingANewDiskWaitsUntilItsNodeAnswersAndVotes() {
    String members =
        """
        {"epoch":%d,"members":[{"name":"n2","roles":["acceptor"],"disk":"%s","state":%s}]}
        """;
    Iterator<String> answers =
        List.of(
                members.formatted(4, "lost", null),
                members.formatted(4, "lost", null),
                members.formatted(4, "lost", "{\"disk\":\"new\",\"votes\":false}"),
                members.formatted(5, "new", null),
                members.formatted(5, "new", "{\"disk\":\"new\",\"votes\":true}"))
            .iterator();
    FakeNode node = node(request -> Reply.of(MembersJson.class, answers.next()));

    assertThat(run("member", "replace", "n2")).isZero();

    assertThat(node.received)
        .extracting(Received::method)
        .containsExactly("GET", "GET", "GET", "PUT", "GET");
    assertThat(node.received.get(3).text()).contains("\"disk\":\"new\"");
    assertThat(complaint())
        .contains("waiting: n2 has not reported yet that it votes (unreachable)");
    assertThat(printed()).isEqualTo("epoch 5: n2 votes with its current disk\n");
  }

  @Test
  void aChangeIsRepeatedOnTheCurrentListAndNamesNoDisks() {
    String members =
        """
        {"epoch":%d,"members":[{"name":"n1","disk":"a"},{"name":"n2"}%s]}
        """;
    Iterator<Reply> answers =
        List.of(
                Reply.of(MembersJson.class, members.formatted(4, "")),
                Reply.of(MembersJson.class, members.formatted(4, "")),
                Reply.problem(412, "condition_failed", ""),
                Reply.of(MembersJson.class, members.formatted(5, ",{\"name\":\"n3\"}")),
                Reply.of(MembersJson.class, "{\"epoch\":6}"))
            .iterator();
    FakeNode node = node(request -> answers.next());

    assertThat(run("member", "remove", "n2")).isZero();

    assertThat(Samples.of(MembersJson.class, node.received.get(4).text()).members())
        .extracting(MemberJson::name, MemberJson::disk)
        .containsExactly(tuple("n1", null), tuple("n3", null));
  }

  @Test
  void statusShowsWhyANodeIsIsolated() {
    String status =
        """
        {"node":"%s","ready":%s,"notReady":%s,"cluster":{"membership":"%s"},"roles":{"acceptor":{"state":"up"}},
         "config":{"nodes":[{"name":"a","kind":"voter"},{"name":"b","kind":"voter"}],
           "acceptors":["a","b"],"quorums":{"phase1":2,"phase2":2}}}
        """;
    FakeNode fenced =
        node(
            Reply.of(
                StatusJson.class, status.formatted("a", false, "\"it is claimed\"", "fenced")));
    FakeNode other =
        node(Reply.of(StatusJson.class, status.formatted("b", false, "\"no leader\"", "voting")));

    assertThat(runAsIs("status", "--http", fenced.address() + "," + other.address())).isEqualTo(1);

    assertThat(printed())
        .containsPattern("voter +fenced")
        .contains(": it is claimed", "1 of 2 acceptors vote", "\"synod health\" says what to do");
  }

  @Test
  void clusterWideCommandsSpareAnotherClusterAtAMembersAddress() throws IOException {
    FakeNode other =
        node(Reply.of(StatusJson.class, "{\"ready\":true,\"cluster\":{\"id\":\"other\"}}"));
    String status =
        """
        {"cluster":{"id":"own"},"config":{"nodes":[{"name":"n4","host":"127.0.0.1","clientPort":%d}]}}
        """;
    FakeNode own = node(Reply.of(StatusJson.class, status.formatted(other.port())));
    String conf =
        """
        synod.cluster {
          name = synod, seed-nodes = [n1], quorum { phase1 = 1, phase2 = 1 }
          nodes = [{ name = n1, host = 127.0.0.1, peer-port = 1, client-port = %d }]
        }
        """;
    String file =
        Files.writeString(directory.resolve("own.conf"), conf.formatted(own.port())).toString();

    assertThat(runAsIs("status", "--cluster", file)).isOne();
    assertThat(runAsIs("chaos", "off", "--cluster", file)).isOne();
    assertThat(runAsIs("chaos", "restart", "acceptor", "on", "n4", "--cluster", file)).isOne();

    assertThat(complaint()).contains("belongs to another cluster");
    assertThat(other.received).extracting(Received::target).containsOnly("/v1/status");
  }

  @Test
  void clusterWideCommandsReachCurrentMembersDespiteAnOutdatedFile(@TempDir Path files)
      throws IOException {
    FakeNode successor =
        node(
            Reply.of(
                StatusJson.class,
                "{\"ready\":true,\"cluster\":{\"membership\":\"voting\"},\"detail\":\"chaos is off\"}"));
    String members =
        """
        {"config":{"epoch":2,"nodes":[{"name":"n4","host":"127.0.0.1","clientPort":%s}]}}
        """;
    FakeNode former =
        node(Reply.of(StatusJson.class, members.formatted(successor.address().split(":")[1])));
    String old =
        """
        synod.cluster {
          name = synod, seed-nodes = [n1], quorum { phase1 = 1, phase2 = 1 }
          nodes = [{ name = n1, host = 127.0.0.1, peer-port = 1, client-port = %s }]
        }
        """;
    Path file =
        Files.writeString(files.resolve("old.conf"), old.formatted(former.address().split(":")[1]));

    assertThat(runAsIs("status", "--cluster", file.toString())).isZero();
    assertThat(printed()).containsPattern("n4 +- +ready").doesNotContain("n1");
    assertThat(runAsIs("status", "--cluster", file.toString(), "--node", "n1")).isEqualTo(1);

    assertThat(runAsIs("chaos", "off", "--cluster", file.toString())).isZero();
    assertThat(successor.received).extracting(Received::target).contains("/v1/chaos");
    assertThat(former.received).extracting(Received::target).doesNotContain("/v1/chaos");
  }

  @Test
  void chaosGoesToEveryNode() {
    FakeNode first = node(Reply.json(200, "{\"detail\":\"chaos is on\"}"));
    FakeNode second = node(Reply.json(200, "{\"detail\":\"chaos is on\"}"));
    assertThat(run("chaos", "on", "acceptors,proposer", "every", "5s", "for", "500ms..2s"))
        .isZero();
    assertThat(printed()).isEqualTo("chaos is on\nchaos is on\n");
    assertThat(first.received).hasSize(1);
    assertThat(first.received.get(0).method()).isEqualTo("PUT");
    assertThat(first.received.get(0).target()).isEqualTo("/v1/chaos");
    assertThat(second.received.get(0).text())
        .isEqualTo(
            "{\"roles\":[\"acceptor\",\"proposer\"],\"meanTimeBetweenFailures\":\"5s\","
                + "\"downtimeMin\":\"500ms\",\"downtimeMax\":\"2s\"}");

    assertThat(run("chaos", "on")).isZero();
    assertThat(run("chaos", "off")).isZero();
    assertThat(first.received)
        .extracting(Received::text)
        .endsWith("{\"roles\":[\"acceptor\"]}", "{\"roles\":[]}");
  }

  @Test
  void aKillIsSentOnlyToTheNamedNode() {
    FakeNode first = node(Reply.json(200, "{\"detail\":\"stopped\"}"));
    FakeNode second = node(Reply.problem(409, "conflict", ""));
    assertThat(run("chaos", "kill", "learner", "on", first.address(), "for", "2s")).isZero();
    assertThat(second.received).isEmpty();
    assertThat(first.received.get(0).target()).isEqualTo("/v1/chaos/kill");
    assertThat(first.received.get(0).text())
        .isEqualTo("{\"role\":\"learner\",\"downtime\":\"2s\"}");

    assertThat(run("chaos", "kill", "learner", "on", second.address())).isEqualTo(1);
    assertThat(complaint()).isEqualTo("synod: " + second.address() + ": because of the test\n");
  }

  // Tests of usage errors

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "put                          | KEY",
        "put k                        | VALUE",
        "put k v w                    | w",
        "put k v --file f             | VALUE",
        "put k v --if-absent --if-revision 3 | --if-absent",
        "put k v --timeout 5          | 5",
        "put k v --timeout 0s         | 0s",
        "put k v --wat                | --wat",
        "cas k x v                    | 'x'",
        "list --limit 0               | at least 1, not 0",
        "list --limit 5 --all         | --limit or --all",
        "list --revision -1           | at least 0, not -1",
        "list --limit many            | many",
        "get k --http nowhere         | nowhere",
        "get k --http nowhere:99999   | nowhere:99999",
        "chaos on acceptors every     | every",
        "chaos on everything          | everything",
        "chaos on for 3s..2s          | 3s..2s",
        "chaos kill acceptor          | ROLE on NODE",
        "chaos kill acceptor on n9    | n9",
        "chaos kill king on n1        | king"
      })
  void aWrongCommandLineIsNamedInOneError(String arguments, String named) {
    assertThat(runAsIs(arguments.split(" "))).isEqualTo(2);
    assertThat(complaint()).contains(named).contains("--help").hasLineCount(1);
    assertThat(printed()).isEmpty();
  }

  @Test
  void anOversizedRequestIsNotSent() throws IOException {
    FakeNode node = node(APPLIED);
    assertThat(run("put", "", "v")).isEqualTo(1);
    Path large =
        Files.write(directory.resolve("large"), new byte[RequestLimits.HIGHEST.maxBytes() + 1]);
    assertThat(run("put", "k", "--file", large.toString())).isEqualTo(1);
    assertThat(run("put", "k", "--file", directory.resolve("missing").toString())).isEqualTo(1);
    assertThat(node.received).isEmpty();
    assertThat(complaint().lines()).hasSize(3).allMatch(line -> line.startsWith("synod: "));
  }

  @Test
  void aBadClusterFileIsNamed() throws IOException {
    Path missing = directory.resolve("missing.conf");
    assertThat(runAsIs("get", "k", "--cluster", missing.toString())).isEqualTo(2);
    assertThat(complaint()).contains("missing.conf").hasLineCount(1);
  }

  // Tests of token authentication

  private Path tokenFile(String content, String mode) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  @Test
  void theTokenIsSentWithEveryRequest() throws IOException {
    FakeNode gateway = gateway(STORED);
    Path file = tokenFile("0123456789abcdef\n", "rw-------");
    assertThat(run("put", "k", "v", "--token-file", file.toString())).isZero();
    FakeNode node = node(Reply.of(LocalChaos.Done.class, "{}"));
    assertThat(runAsIs("chaos", "off", "--http", node.address(), "--token-file", file.toString()))
        .isZero();
    assertThat(List.of(gateway, node))
        .flatExtracting(each -> each.received)
        .extracting(request -> request.header("Authorization"))
        .containsOnly("Bearer 0123456789abcdef");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "0123456789abcdef                  | rw-r--r-- | is open to every user of this machine",
        "write 0123456789abcdef            | rw------- | must hold one token and nothing else",
        "''                                | rw------- | must hold one token and nothing else",
      })
  void anInvalidTokenFileIsRefusedWithoutPrintingIt(String content, String mode, String why)
      throws IOException {
    FakeNode node = node(APPLIED);
    Path file = tokenFile(content, mode);
    assertThat(run("get", "k", "--token-file", file.toString())).isEqualTo(2);
    assertThat(complaint())
        .contains("--token-file: " + file + ": " + why)
        .doesNotContain("0123456789abcdef")
        .hasLineCount(1);
    assertThat(node.received).isEmpty();
  }

  @Test
  void aUserLogsInBeforeTheCommand() throws IOException {
    Path password = tokenFile("se:cret\n", "rw-------");
    FakeNode node =
        node(
            request ->
                !request.target().startsWith("/v1/token")
                    ? APPLIED
                    : request.header("Authorization").equals("Basic YW5uOnNlOmNyZXQ=")
                        ? new Reply(200, Map.of(), "good".getBytes(StandardCharsets.UTF_8))
                        : Reply.problem(401, "unauthorized", ""));
    String[] put = {"delete", "--prefix", "k", "--password-file", password.toString(), "--user"};
    assertThat(run(with(put, "ann"))).isZero();
    assertThat(node.received)
        .extracting(request -> request.header("Authorization"))
        .containsExactly("Basic YW5uOnNlOmNyZXQ=", "Bearer good");
    assertThat(run(with(put, "bob"))).isEqualTo(1);
    assertThat(run("console", "--password-file", password.toString(), "--user", "bob"))
        .isEqualTo(1);
    assertThat(complaint()).isEqualTo("synod: user bob: because of the test\n".repeat(2));
    assertThat(node.received).hasSize(4);

    assertThat(run("get", "k", "--password-file", password.toString(), "--user", "bob"))
        .isEqualTo(1);
    assertThat(complaint()).endsWith("refuses user bob: because of the test\n");
  }

  private static String[] with(String[] command, String last) {
    String[] all = Arrays.copyOf(command, command.length + 1);
    all[command.length] = last;
    return all;
  }

  @Test
  void aRefusedTokenShowsTheNodesMessage() {
    node(Reply.problem(403, "forbidden", ""));
    assertThat(run("put", "k", "v")).isEqualTo(1);
    assertThat(complaint()).endsWith("answered 403: because of the test\n").hasLineCount(1);
  }

  @Test
  void everyCommandHasHelp() {
    for (String command : List.of("put", "get", "delete", "list", "cas", "status", "chaos")) {
      StringWriter help = new StringWriter();
      Main.commandLine().setOut(new PrintWriter(help)).execute(command, "--help");
      assertThat(help.toString()).contains("Usage: synod " + command);
    }
  }
}
