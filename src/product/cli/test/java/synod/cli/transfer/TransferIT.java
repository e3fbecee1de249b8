package synod.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.io.Text.utf8;
import static synod.cli.kv.FakeNode.answered;
import static synod.cli.kv.FakeNode.written;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.cli.io.JsonOutput;
import synod.cli.kv.FakeNode;
import synod.cli.kv.Pages;
import synod.cli.transfer.format.Format;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.endpoint.ClientEndpoint;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection.Content;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.testsupport.Repository;

/** Tests {@code import}, {@code export} and long lists with a node whose limits are unusual. */
@Timeout(60)
class TransferIT {
  private static final int VALUE_MAX = 2 << 20;

  @TempDir private static Path data;
  private static Synod node;
  private static String address;
  private static SynodClient client;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    String limits = "synod.limits { max-txn-ops = 50, max-request-bytes = " + VALUE_MAX + " }";
    node = new TestCluster(data, 1, limits).startSynod("n1", new ClientEndpoint());
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.api().config().self().clientPort();
    client = SynodClient.connect(address);
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  private static Ended run(String input, String line) {
    return run(input, line, address);
  }

  private static Ended run(String input, String line, String nodes) {
    return Ended.run(input.getBytes(UTF_8), (line + " --http " + nodes).split(" "));
  }

  private static String succeed(String input, String line) {
    Ended ended = run(input, line);
    assertThat(ended.exitCode()).as(ended.err()).isZero();
    return ended.out();
  }

  private static String table(int rows, String value) {
    return IntStream.range(0, rows)
        .mapToObj(i -> "%05d,%s\n".formatted(i, value))
        .collect(joining("", "key,value\n", ""));
  }

  @Test
  void theExampleIsLoadedInTheConsole() {
    String file = Repository.path("examples/capitals.csv").toString();
    String lines = "import '%s'\n".formatted(file);

    assertThat(succeed(lines + "get capital/colombia\nexport capital/u\n", "console"))
        .matches("OK, imported 12 keys in [\\d.]+ s \\(\\d+ keys/s\\)\\RBogotá\\R.*D.C.\"}\n");
  }

  @ParameterizedTest
  @EnumSource
  void anExportIsImportedAgain(Format format) {
    String prefix = format + "/";
    succeed(
        "{\"a\": \"=1+1\", \"b c\": \"é,\\\"\\r\\n\"}",
        "import - --format json --prefix " + prefix);
    Path file = directory.resolve("keys." + format);

    assertThat(succeed("", "export " + prefix + " -o " + file)).contains("2 keys", "0 had a lease");
    succeed("", "delete --prefix " + prefix);
    succeed("", "import " + file);

    assertThat(succeed("", "list " + prefix).lines())
        .containsExactly(prefix + "a\t=1+1", prefix + "b c\té,\"\\r\\n");
    assertThat(directory.toFile().list()).containsExactly("keys." + format);
    assertThat(run("", "export -o " + file).err()).contains("--force replaces it");
  }

  @Test
  void onlyTheDefaultHoldsBinaryKeys() throws IOException {
    byte[] key = {'b', 'i', 'n', -1, 0};
    long lease = client.grantLease(Duration.ofMinutes(5)).block().id();
    client.put(key, new byte[] {-2}, WriteOptions.DEFAULT.withLease(lease)).block();
    client.put("bin", "text").block();
    Path old = Files.writeString(directory.resolve("old.csv"), "old");

    Ended refused = run("", "export bin --force -o " + old);
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.err()).contains("csv cannot hold the key \"bin\\xff\\x00\"");
    assertThat(old).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("old.csv");
    assertThat(run("", "export bin --format csv").out()).isEmpty();

    Ended exported = run("", "export bin");
    assertThat(exported.err()).contains("exported 2 keys", "1 had a lease");
    client.delete(key).block();
    succeed(exported.out(), "import - --format jsonl");
    assertThat(client.get(key).block().entry().orElseThrow().value()).containsExactly(-2);
  }

  @Test
  void ifAbsentKeepsEachExistingKey() {
    client.put("absent/00007", "mine").block();

    assertThat(succeed(table(300, "new"), "import - --format csv --prefix absent/ --if-absent"))
        .contains("300 keys", "of which 1 existed already");

    assertThat(succeed("", "list absent/ --all").lines())
        .hasSize(300)
        .filteredOn(line -> !line.endsWith("\tnew"))
        .containsExactly("absent/00007\tmine");
  }

  @Test
  void theClustersOwnLimitIsCheckedBeforeTheFirstWrite() {
    String rows = table(300, "v") + "large," + "x".repeat(VALUE_MAX);
    String command = "import - --format csv --prefix limit/";

    for (String options : List.of("", " --dry-run")) {
      Ended refused = run(rows + "x", command + options);
      assertThat(refused.exitCode()).isOne();
      assertThat(refused.err()).contains("line 302: ", "" + VALUE_MAX, "nothing was written");
    }
    succeed(rows, command + " --dry-run");
    assertThat(succeed("", "list limit/ --count").strip()).isEqualTo("0");

    succeed(rows, command);
    assertThat(succeed("", "list limit/ --count").strip()).isEqualTo("301");
  }

  @Test
  void aLongListHasAnyLimitAndOneRevision() throws IOException {
    succeed(table(3000, "v".repeat(1000)), "import - --format csv --prefix long/");

    Ended limited = run("", "list long/ --limit 2500");
    assertThat(limited.out().lines()).hasSize(2500).isSorted().doesNotHaveDuplicates();
    assertThat(limited.err()).contains("--after long/02499");
    assertThat(run("", "list long/ --limit 3000").err()).isEmpty();
    assertThat(succeed("", "list long/ --limit 9999999999").lines()).hasSize(3000);
    JsonNode all = JsonOutput.parse(utf8(succeed("", "list long/ --all --json")));
    assertThat(all.get("entries")).hasSize(3000);
    assertThat(all.get("more").asBoolean(true)).isFalse();
    assertThat(JsonOutput.parse(utf8(succeed("", "list none --json"))).get("entries")).isEmpty();

    KeyRange range = KeyRange.withPrefix(utf8("long/"));
    Query.RangeAnswer last =
        new Pages(client, Duration.ofSeconds(30))
            .read(
                Query.Range.page(range, new byte[0], 0, Content.ALL, Query.Range.LATEST),
                ReadOptions.LINEARIZABLE,
                page -> client.delete("long/02999").block());
    assertThat(last.entries().getLast().key()).isEqualTo(utf8("long/02999"));
  }

  @Test
  void anImportThatFailsMidwaySaysHowFarItCame() {
    try (FakeNode full = FakeNode.gateway(TransferIT::acceptOneBatch)) {
      Ended ended = run(table(500, "v"), "import - --format csv", full.address());

      assertThat(ended.exitCode()).isEqualTo(5);
      assertThat(ended.err())
          .contains("no space", "127 of 500 keys are imported, up to line 128", "safe to repeat");
    }
  }

  private static Outcome acceptOneBatch(Operation operation) {
    if (!(((Operation.Write) operation).command() instanceof Command.Transact batch)) {
      return written(new Result.ConditionFailed(0));
    }
    return new String(batch.keysToPut().getFirst(), UTF_8).equals("00000")
        ? written(new Result.Transacted(1, 127, List.of(true), List.of()))
        : new Outcome.Refused(Reason.QUOTA_EXCEEDED, "no space");
  }

  @Test
  void anExportThatFailsMidwayLeavesNothing() {
    List<KeyValue> entries = List.of(new KeyValue(utf8("a"), utf8("1"), 1, 1, 1, 0));
    try (FakeNode compacting =
        FakeNode.gateway(
            read ->
                answered(
                    read instanceof Operation.LinearizableRead
                        ? new Query.RangeAnswer(entries, false, 1, utf8("b"), 4, 4)
                        : new Query.Unreadable(8, 9)))) {
      for (String output : List.of("", " -o " + directory.resolve("keys.jsonl"))) {
        Ended ended = run("", "export" + output, compacting.address());

        assertThat(ended.exitCode()).isOne();
        assertThat(ended.err()).contains("revision 4 was compacted");
        assertThat(ended.out()).isEmpty();
        assertThat(directory).isEmptyDirectory();
      }
    }
  }
}
