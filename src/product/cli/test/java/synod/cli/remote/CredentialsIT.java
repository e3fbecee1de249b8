package synod.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.http.LocalChaos;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;

/** Tests how a command uses tokens and passwords. */
class CredentialsIT extends CommandFixture {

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

  @Test
  void aRefusedTokenShowsTheNodesMessage() {
    node(Reply.problem(403, "forbidden", ""));
    assertThat(run("put", "k", "v")).isEqualTo(1);
    assertThat(complaint()).endsWith("answered 403: because of the test\n").hasLineCount(1);
  }

  private Path tokenFile(String content, String mode) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private static String[] with(String[] command, String last) {
    String[] all = Arrays.copyOf(command, command.length + 1);
    all[command.length] = last;
    return all;
  }
}
