package synod.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.FakeNode.written;
import static synod.cli.io.Text.utf8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.http.MembersHandler.MembersJson;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Received;
import synod.cli.FakeNode.Reply;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/** Tests the requests, output and exit codes of the commands that write. */
class WriteCommandsIT extends CommandFixture {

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

  @Test
  void aWriteWhoseAnswerCannotBeReadHasAnUnknownOutcome() {
    node(Reply.json(200, "{}"));

    assertThat(run("delete", "k", "--prefix")).isEqualTo(5);
  }
}
