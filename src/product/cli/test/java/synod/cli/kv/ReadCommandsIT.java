package synod.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.FakeNode.answered;
import static synod.cli.io.Text.utf8;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.api.http.kv.UsageHandler.UsageJson;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;
import synod.cli.io.Streams;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection.Content;
import synod.model.request.Operation;

/** Tests the requests, output and exit codes of the commands that read. */
class ReadCommandsIT extends CommandFixture {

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
}
