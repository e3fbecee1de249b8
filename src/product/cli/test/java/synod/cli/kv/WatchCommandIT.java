package synod.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.FakeNode.answered;
import static synod.cli.io.Text.utf8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Received;
import synod.cli.FakeNode.Reply;
import synod.cli.Main;
import synod.cli.io.Streams;
import synod.model.KeyChange;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Tests the requests and output of {@code watch} and the cluster-wide commands. */
class WatchCommandIT {
  private static final long LATEST = 12;

  private final List<FakeNode> nodes = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  @AfterEach
  void close() {
    nodes.forEach(FakeNode::close);
  }

  private FakeNode node(Function<Received, Reply> answer) {
    FakeNode node = new FakeNode(answer);
    nodes.add(node);
    return node;
  }

  private int run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--http", String.join(",", nodes.stream().map(FakeNode::address).toList())));
    return Main.commandLineFor(
            new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW), arguments)
        .setErr(new PrintWriter(err))
        .execute(all.toArray(String[]::new));
  }

  private String printed() {
    return out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  /**
   * Adds a fake node that serves history reads. {@code pageFrom} returns the page for a start
   * revision.
   */
  private void history(LongFunction<Outcome> pageFrom) {
    nodes.add(
        FakeNode.gateway(
            operation -> {
              Query query =
                  operation instanceof Operation.StaleRead read
                      ? read.query()
                      : ((Operation.LinearizableRead) operation).query();
              if (!(query instanceof Query.ListChanges list)) {
                return answered(new Query.RangeAnswer(List.of(), false, 0, null, LATEST, LATEST));
              }
              return list.from() > LATEST ? page(LATEST + 1, 0) : pageFrom.apply(list.from());
            }));
  }

  private static Outcome page(long next, long compacted, KeyChange... changes) {
    return answered(new Query.ChangesAnswer(List.of(changes), next, compacted, LATEST));
  }

  private static KeyChange put(long revision) {
    return new KeyChange(revision, utf8("k"), utf8("v"), 1, 1, 0);
  }

  @Test
  void changesArePrintedAsLinesUntilTheCountIsReached() {
    history(from -> page(10, 0, put(from), KeyChange.deletion(8, utf8("k\n")), put(9)));
    assertThat(run("watch", "k", "--from", "7", "--count", "2")).isZero();
    assertThat(printed()).isEqualTo("7\tput\tk\tv\n8\tdelete\tk\\n\n");
  }

  @Test
  void jsonOutputHasOneObjectPerLine() {
    history(from -> page(from + 1, 0, put(from)));
    assertThat(run("watch", "--from", "7", "--count", "1", "--json")).isZero();
    assertThat(printed())
        .isEqualTo(
            "{\"type\":\"put\",\"revision\":7,\"key\":\"k\",\"key64\":\"aw==\",\"value64\":\"dg==\","
                + "\"createRevision\":1,\"version\":1,\"value\":\"v\"}\n");
  }

  @Test
  void whenANodeFailsTheWatchResumesAfterTheLastChange() {
    AtomicInteger asked = new AtomicInteger();
    LongFunction<Outcome> pages =
        from ->
            asked.incrementAndGet() == 2
                ? new Outcome.Refused(Reason.UNAVAILABLE, "because of the test")
                : page(from + 1, 0, put(from));
    history(pages);
    history(pages);

    assertThat(run("watch", "--from", "1", "--count", "3")).isZero();

    assertThat(printed()).isEqualTo("1\tput\tk\tv\n2\tput\tk\tv\n3\tput\tk\tv\n");
    assertThat(err.toString()).contains("because of the test; continuing on 127.0.0.1:");
  }

  @Test
  void aCompactedRevisionEndsTheWatchWithAClearMessage() {
    history(from -> page(10, 9));
    assertThat(run("watch", "--from", "1")).isEqualTo(1);
    assertThat(err.toString()).contains("revision 1 was compacted");
  }

  @Test
  void aCompactionThatOvertakesTheReaderEndsIt() {
    history(from -> from == 1 ? page(2, 0, put(1)) : page(10, 9));
    assertThat(run("watch", "--from", "1")).isEqualTo(1);
    assertThat(printed()).isEqualTo("1\tput\tk\tv\n");
    assertThat(err.toString()).contains("revision 2 was compacted");
  }

  @Test
  void withoutANodeItEndsAfterTheTimeout() {
    node(request -> Reply.broken());
    assertThat(run("watch", "--timeout", "300ms")).isEqualTo(1);
    assertThat(err.toString()).contains("no node can be watched");
    assertThat(run("watch", "--from", "0")).isEqualTo(2);
  }

  @Test
  void sessionsAreListedPageByPageWithTheirClients() {
    FakeNode node = node(WatchCommandIT::sessions);
    assertThat(run("sessions")).as(err.toString()).isZero();
    assertThat(printed().lines().map(line -> line.split(" {2,}")))
        .containsExactly(
            new String[] {"SESSION", "CLIENT", "NODE", "TTL", "IDLE", "RESULTS"},
            new String[] {"7-0", "10.0.0.1", "n1", "60 s", "2 s", "900"},
            new String[] {"9-0", "the node itself", "n2", "60 s", "0 s", "1"});
    assertThat(node.received.get(1).target()).contains("&after=7-0&");
  }

  @Test
  void theSessionsOfAClientAreClosedTogether() {
    FakeNode node = node(WatchCommandIT::sessions);
    assertThat(run("sessions", "--close", "--client", "10.0.0.1")).as(err.toString()).isZero();
    assertThat(printed()).isEqualTo("closed 1 session\n");
    assertThat(node.received.get(0).target()).contains("&client=10.0.0.1&");
    assertThat(node.received.stream().filter(request -> request.method().equals("DELETE")))
        .extracting(request -> request.target().replaceAll("\\?.*", ""))
        .containsExactly("/v1/sessions/7-0", "/v1/sessions/9-0");
    assertThat(run("sessions", "--close", "7-0")).isZero();
  }

  @Test
  void closingSessionsRequiresIdsOrAClient() {
    node(WatchCommandIT::sessions);
    assertThat(run("sessions", "--close")).isEqualTo(2);
    assertThat(run("sessions", "7-0")).isEqualTo(2);
    assertThat(run("sessions", "--close", "7-0", "--client", "10.0.0.1")).isEqualTo(2);
  }

  /** Serves two pages of sessions. Only the first session can still be closed. */
  private static Reply sessions(Received request) {
    if (request.method().equals("DELETE")) {
      return request.target().startsWith("/v1/sessions/7-0")
          ? new Reply(204, Map.of(), new byte[0])
          : Reply.problem(410, "session-expired", "");
    }
    return request.target().contains("after=")
        ? Reply.json(
            200,
            "{\"sessions\":[{\"session\":\"9-0\",\"client\":null,\"node\":\"n2\","
                + "\"ttlMillis\":60000,\"idleMillis\":0,\"results\":1}],\"revision\":9,\"more\":false,\"next\":null}")
        : Reply.json(
            200,
            "{\"sessions\":[{\"session\":\"7-0\",\"client\":\"10.0.0.1\",\"node\":\"n1\","
                + "\"ttlMillis\":60000,\"idleMillis\":2500,\"results\":900}],\"revision\":9,\"more\":true,\"next\":\"7-0\"}");
  }

  @Test
  void leadershipIsMovedByWhicheverNodeAnswers() {
    node(request -> Reply.problem(503, "unavailable", ""));
    FakeNode able =
        node(request -> Reply.json(200, "{\"leader\":\"n 2\",\"round\":7,\"moved\":true}"));
    assertThat(run("move-leader", "n 2")).as(err.toString()).isZero();
    assertThat(printed()).isEqualTo("n 2 leads now, round 7\n");
    assertThat(able.received.get(0).method()).isEqualTo("POST");
    assertThat(able.received.get(0).target()).startsWith("/v1/leader?node=n%202&timeout=");
    assertThat(run("move-leader")).isEqualTo(2);
  }

  @Test
  void leadershipThatDoesNotMoveIsAFailureWithTheNodesReason() {
    node(request -> Reply.problem(504, "outcome-unknown", ""));
    assertThat(run("move-leader", "n2")).isEqualTo(1);
    assertThat(err.toString()).isEqualTo("synod: because of the test\n");
  }

  @Test
  void aLogLevelGoesToEveryNode() {
    FakeNode first = node(request -> Reply.json(200, "{\"levels\":{\"root\":\"info\"}}"));
    FakeNode second = node(request -> Reply.problem(400, "invalid-request", ""));
    assertThat(run("log-level", "synod.events", "trace")).isEqualTo(1);
    assertThat(first.received.get(0).method()).isEqualTo("PUT");
    assertThat(second.received.get(0).target())
        .isEqualTo("/v1/log-level?logger=synod.events&level=trace");
    assertThat(printed()).contains("root", "info");
    assertThat(err.toString()).contains(second.address() + ": because of the test");
    assertThat(run("log-level", "synod.events")).isEqualTo(2);
  }
}
