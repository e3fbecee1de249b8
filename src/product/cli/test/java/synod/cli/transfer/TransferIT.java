package synod.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.FakeNode.answered;
import static synod.cli.FakeNode.written;
import static synod.cli.io.Text.utf8;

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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import synod.cli.FakeNode;
import synod.cli.io.JsonOutput;
import synod.cli.kv.Pages;
import synod.cli.transfer.format.Format;
import synod.cli.transfer.format.Row;
import synod.client.Lease;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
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
import synod.server.ClientEndpoint;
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
        .matches(
            "OK, imported 12 keys in [\\d.]+ s \\(\\d+ keys/s\\) after revision \\d+: 12 new, 0 changed, 0 unchanged\\RBogotá\\R.*D.C.\"}\n");
  }

  @ParameterizedTest
  @EnumSource
  void anExportIsImportedAgain(Format format) {
    String prefix = format + "/";
    succeed(
        "{\"a\": \"=1+1\", \"b c\": \"é,\\\"\\r\\n\"}",
        "import - --format json --prefix " + prefix);
    Path file = directory.resolve("keys." + format);

    assertThat(succeed("", "export " + prefix + " -o " + file))
        .contains("2 keys")
        .doesNotContain("lease");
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

    Ended refused = run("", "export bin --with-leased --force -o " + old);
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.err()).contains("csv cannot hold the key \"bin\\xff\\x00\"");
    assertThat(old).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("old.csv");
    assertThat(run("", "export bin --with-leased --format csv").out()).isEmpty();

    assertThat(run("", "export bin").err())
        .contains("exported 1 key", "left out 1 key with a lease");
    Ended exported = run("", "export bin --with-leased");
    assertThat(exported.err()).contains("exported 2 keys", "1 had a lease");
    client.delete(key).block();
    succeed(exported.out(), "import - --format jsonl");
    assertThat(client.get(key).block().entry().orElseThrow().value()).containsExactly(-2);
  }

  @Test
  void aDryRunListsEachDifferenceAndWritesNothing() throws IOException {
    succeed("a=true\nb=01234\nc=1\n", "import - --format properties --prefix dry/");
    client.put("dry/worker", "up", WriteOptions.DEFAULT.withLease(lease())).block();
    long before = revision();
    String edited = "dry/d=x\\ty\ndry/b=1234\ndry/a=true\n";

    assertThat(succeed(edited, "import - --format properties --dry-run").lines())
        .containsExactly(
            "unchanged\tdry/a",
            "changed\tdry/b\t01234\t1234",
            "new\tdry/d\tx\\ty",
            "missing\tdry/c",
            "OK, the file has 3 keys (1 new, 1 changed, 1 unchanged), and lacks 1 key under \"dry/\"; nothing was written");
    JsonNode json =
        JsonOutput.parse(utf8(succeed(edited, "import - --format properties --dry-run --json")));
    assertThat(json.at("/entries/1"))
        .hasToString(
            "{\"state\":\"changed\",\"key\":\"dry/b\",\"stored\":\"01234\",\"value\":\"1234\"}");
    assertThat(json.get("missing").asInt()).isOne();
    assertThat(succeed("", "import - --format jsonl --prefix dry/ --dry-run"))
        .contains("missing\tdry/a", "lacks 3 keys");
    assertThat(revision()).isEqualTo(before);
  }

  @Test
  void aFewRowsAreFoundAmongManyKeys() {
    succeed(table(3000, "old"), "import - --format csv --prefix sparse/");
    long before = revision();

    assertThat(succeed(table(3000, "old"), "import - --format csv --prefix sparse/"))
        .contains("0 new, 0 changed, 3000 unchanged");
    assertThat(revision()).isEqualTo(before);
    assertThat(
            succeed(
                "02999=new\n00000=old\n00015=old\n00016=new\n01500x=new\n",
                "import - --format properties --prefix sparse/"))
        .contains("after revision " + before + ": 1 new, 2 changed, 2 unchanged");
  }

  /** The large value takes the path of a single put, and the others that of a transaction. */
  @ParameterizedTest
  @CsvSource({"1, false", "1, true", VALUE_MAX + ", false", VALUE_MAX + ", true"})
  void noChangeAfterTheComparisonLetsAnImportDetachAKey(int size, boolean ifAbsent) {
    String prefix = "race/" + size + ifAbsent + "/";
    long lasting = lease();
    Lease ending = client.grantLease(Duration.ofMinutes(5)).block();
    WriteOptions leased = WriteOptions.DEFAULT.withLease(lasting);
    client.put(prefix + "attached", "old").block();
    client.put(prefix + "deleted", "old").block();
    client.put(prefix + "ended", "old", WriteOptions.DEFAULT.withLease(ending)).block();
    String value = "v".repeat(size);
    Duration timeout = Duration.ofSeconds(30);

    try (Spool rows = new Spool(directory)) {
      for (String key : List.of("attached", "created", "deleted", "ended")) {
        rows.add(new Row(1, utf8(prefix + key), utf8(value)));
      }
      Difference difference = new Difference(rows, client, timeout, ifAbsent, (_, _, _) -> {});
      client.put(prefix + "attached", "old", leased).block();
      client.put(prefix + "created", "old", leased).block();
      client.delete(prefix + "deleted").block();
      ending.revoke().block();
      new Loader(client, timeout, difference, _ -> {}).load();
    }

    for (String key : List.of("attached", "created")) {
      KeyValue entry = client.get(prefix + key).block().entry().orElseThrow();
      assertThat(entry.lease()).as(key).isEqualTo(lasting);
      assertThat(entry.value().length).as(key).isEqualTo(ifAbsent ? "old".length() : size);
    }
    assertThat(client.get(prefix + "ended").block().entry()).isEmpty();
    assertThat(client.get(prefix + "deleted").block().entry().isEmpty()).isEqualTo(ifAbsent);
  }

  @Test
  void theLongestKeysAreComparedToo() {
    String rows =
        "key,value\n" + "a".repeat(VALUE_MAX - 9) + ",1\n" + "b".repeat(VALUE_MAX - 9) + ",2\n";

    assertThat(succeed(rows, "import - --format csv --prefix wide/")).contains("2 new");
    assertThat(succeed(rows, "import - --format csv --prefix wide/")).contains("2 unchanged");
  }

  @Test
  void aUserNeedsNoPermissionForTheKeysBetweenThoseOfTheFile() {
    try (FakeNode guarded = FakeNode.gateway(TransferIT::denyB)) {
      String file = "a/1=x\na/2=x\nc=x\n";

      assertThat(run(file, "import - --format properties", guarded.address()).out())
          .contains("3 new");
      Ended dry = run(file, "import - --format properties --dry-run", guarded.address());
      assertThat(dry.out()).contains("3 new").doesNotContain("lacks");
      assertThat(dry.err()).contains("missing keys are not listed");
    }
  }

  private static Outcome denyB(Operation operation) {
    Outcome denied = new Outcome.Refused(Reason.PERMISSION_DENIED, "permission denied");
    if (operation instanceof Operation.Read read) {
      return ((Query.Range) read.query()).selection().range().contains(utf8("b"))
          ? denied
          : answered(new Query.RangeAnswer(List.of(), false, 0, null, 4, 4));
    } else if (((Operation.Write) operation).command() instanceof Command.Transact batch) {
      return batch.transaction().comparisons().stream()
              .anyMatch(it -> it.range().contains(utf8("b")))
          ? denied
          : written(new Result.Transacted(5, 3, List.of(true, true, true, true), List.of()));
    }
    return written(new Result.ConditionFailed(0));
  }

  @Test
  void anExportRefusesWhatItCannotDo() {
    client.put("bare", "1").block();

    assertThat(run("", "export bare --strip-prefix").err()).contains("would be empty");
    assertThat(run("", "export --strip-prefix").exitCode()).isEqualTo(2);
    assertThat(run("", "export --revision 999999999").err()).contains("is in the future");
    try (FakeNode compacted = FakeNode.gateway(_ -> answered(new Query.Unreadable(8, 9)))) {
      assertThat(run("", "export --revision 3", compacted.address()).err())
          .contains("revision 3 was compacted", "that can be exported is 8");
    }
  }

  private static long lease() {
    return client.grantLease(Duration.ofMinutes(5)).block().id();
  }

  private static long revision() {
    return client.get("any").block().revision();
  }

  @Test
  void ifAbsentKeepsEachExistingKey() {
    client.put("absent/00007", "mine").block();

    assertThat(succeed(table(300, "new"), "import - --format csv --prefix absent/ --if-absent"))
        .contains("300 keys", "299 new, 0 changed, 0 unchanged, 1 kept");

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
          .contains(
              "no space",
              "127 of 500 new or changed keys are imported after revision 4",
              "safe to repeat");
    }
  }

  private static Outcome acceptOneBatch(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return answered(new Query.RangeAnswer(List.of(), false, 0, null, 4, 4));
    }
    if (!(write.command() instanceof Command.Transact batch)) {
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
