package synod.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.io.Text.utf8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.jspecify.annotations.Nullable;
import synod.cli.io.JsonOutput;
import synod.cli.kv.Pages;
import synod.cli.transfer.format.Format;
import synod.cli.transfer.format.Row;
import synod.cli.transfer.format.RowWriter;
import synod.client.Lease;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection.Content;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.server.ClientEndpoint;
import synod.storage.file.DurableFiles;

/**
 * Checks the whole job against a model: export a prefix, edit the file, import it, and undo that.
 */
class EditAndUndoIT {
  /**
   * One key's part in the job.
   *
   * @param stored null if the store lacks the key
   * @param edited the value in the edited file; null if the file lacks the key
   */
  record Plan(@Nullable String stored, boolean isLeased, @Nullable String edited) {}

  private static Path data;
  private static Synod node;
  private static String address;
  private static SynodClient client;
  private static int round;

  @BeforeContainer
  static void start() throws IOException {
    data = Files.createTempDirectory("synod-");
    node = new TestCluster(data, 1, "").startSynod("n1", new ClientEndpoint());
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.api().config().self().clientPort();
    client = SynodClient.connect(address);
  }

  @AfterContainer
  static void stop() throws IOException {
    client.close();
    node.close();
    DurableFiles.deleteTree(data);
  }

  private static Arbitrary<String> text(int minPieces) {
    return Arbitraries.of("a", "é", "/", " ", "#", "=1", ",", ";", "\t", "\n", "\"", "'", "\\n")
        .list()
        .ofMinSize(minPieces)
        .ofMaxSize(3)
        .map(pieces -> String.join("", pieces));
  }

  @Provide
  Arbitrary<String> names() {
    return text(0);
  }

  @Provide
  Arbitrary<Map<String, Plan>> plans() {
    Arbitrary<String> value = text(0).injectNull(0.25);
    Arbitrary<Boolean> sometimes = Arbitraries.of(0, 1, 2).map(choice -> choice == 0);
    Arbitrary<Plan> plan =
        Combinators.combine(value, sometimes, value, sometimes)
            .as((old, isLeased, edit, isSame) -> new Plan(old, isLeased, isSame ? old : edit));
    return Arbitraries.maps(text(1), plan).ofMinSize(6).ofMaxSize(12);
  }

  @Property(tries = 20, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  void anImportWritesOnlyTheEditsKeepsLeasesAndCanBeUndone(
      @ForAll Format format,
      @ForAll("names") String name,
      @ForAll boolean strips,
      @ForAll("plans") Map<String, Plan> plans)
      throws IOException {
    String prefix = round++ + "/" + name;
    Lease lease = client.grantLease(Duration.ofMinutes(5)).block();
    Map<String, String> edits = fill(prefix, plans, lease);
    Map<String, KeyValue> before = stored(prefix);
    Job job = new Job(format, prefix, strips);

    String exported = job.export();
    JsonNode imported = job.load(job.file(edits));

    Map<String, String> expected = values(before);
    expected.putAll(edits);
    Map<String, KeyValue> after = stored(prefix);
    assertThat(values(after)).isEqualTo(expected);
    before.forEach(
        (key, old) -> {
          assertThat(after.get(key).lease()).isEqualTo(old.lease());
          assertThat(after.get(key).version())
              .isEqualTo(expected.get(key).equals(value(old)) ? 1 : 2);
        });

    String saved = job.export("--revision", imported.get("revisionBefore").asText());
    assertThat(saved).isEqualTo(exported);
    lease.revoke().block();
    job.load(saved);

    // The added keys stay, and the keys of the lease do not come back.
    expected.putAll(values(before));
    expected.keySet().removeIf(key -> before.containsKey(key) && before.get(key).lease() != 0);
    assertThat(values(stored(prefix))).isEqualTo(expected);
  }

  /** Stores the keys, and returns the rows of the edited file. */
  private static Map<String, String> fill(String prefix, Map<String, Plan> plans, Lease lease) {
    Map<String, String> edits = new HashMap<>();
    plans.forEach(
        (key, plan) -> {
          if (plan.stored() != null) {
            WriteOptions plain = WriteOptions.DEFAULT;
            client
                .put(prefix + key, plan.stored(), plan.isLeased() ? plain.withLease(lease) : plain)
                .block();
          }
          if (plan.edited() != null) {
            edits.put(prefix + key, plan.edited());
          }
        });
    return edits;
  }

  /**
   * @param strips whether the files have the keys without the prefix
   */
  private record Job(Format format, String prefix, boolean strips) {
    String file(Map<String, String> edits) throws IOException {
      RowWriter writer = format.newWriter();
      List<Row> rows = new ArrayList<>();
      edits.forEach(
          (key, value) ->
              rows.add(new Row(0, utf8(key.substring(strips ? prefix.length() : 0)), utf8(value))));
      assertThat(rows).allMatch(writer::admit);
      StringWriter file = new StringWriter();
      writer.write(rows, file);
      return file.toString();
    }

    String export(String... options) {
      List<String> words = new ArrayList<>(List.of("export", prefix));
      words.addAll(List.of(options));
      return run("", words, "--strip-prefix");
    }

    JsonNode load(String file) throws IOException {
      return JsonOutput.parse(
          utf8(run(file, List.of("import", "-", "--json"), "--prefix=" + prefix)));
    }

    private String run(String input, List<String> command, String ifStripping) {
      List<String> words = new ArrayList<>(command);
      words.addAll(List.of("--format", format.toString(), "--http", address));
      if (strips) {
        words.add(ifStripping);
      }
      Ended ended = Ended.run(utf8(input), words.toArray(String[]::new));
      assertThat(ended.exitCode()).as(ended.err()).isZero();
      return ended.out();
    }
  }

  private static Map<String, KeyValue> stored(String prefix) {
    Map<String, KeyValue> entries = new TreeMap<>();
    KeyRange range = KeyRange.withPrefix(utf8(prefix));
    new Pages(client, Duration.ofSeconds(30))
        .read(
            Query.Range.page(range, new byte[0], 0, Content.ALL, Query.Range.LATEST),
            ReadOptions.LINEARIZABLE,
            page -> page.entries().forEach(it -> entries.put(new String(it.key(), UTF_8), it)));
    return entries;
  }

  private static Map<String, String> values(Map<String, KeyValue> entries) {
    Map<String, String> values = new TreeMap<>();
    entries.forEach((key, entry) -> values.put(key, value(entry)));
    return values;
  }

  private static String value(KeyValue entry) {
    return new String(entry.value(), UTF_8);
  }
}
