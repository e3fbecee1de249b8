package synod.cli.admin;

import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.EmptyBackup;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;
import synod.cli.Main;
import synod.cli.io.Streams;
import synod.storage.backup.BackupFile;
import synod.testsupport.Background;
import synod.testsupport.Certificates;

/** Tests the files that {@code synod backup} writes, using a fake node. */
class BackupCommandIT {
  @TempDir private Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();
  private byte[] snapshot;
  private Path file;
  private FakeNode node;
  private volatile Reply reply;

  @BeforeEach
  void start() {
    snapshot = EmptyBackup.bytes();
    reply = new Reply(200, Map.of(), snapshot);
    node = new FakeNode(request -> reply);
    file = directory.resolve("store.backup");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private int run(String... more) {
    return runAt(node.address(), more);
  }

  private int runAt(String addresses, String... more) {
    String[] arguments =
        Stream.concat(Stream.of("backup", file.toString(), "--http", addresses), Stream.of(more))
            .toArray(String[]::new);
    return Main.commandLineFor(
            new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW), arguments)
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  @Test
  void theFileIsWhatTheNodeSent() throws Exception {
    assertThat(run()).isZero();

    assertThat(Files.readAllBytes(file)).isEqualTo(snapshot);
    BackupFile.verify(file);
    assertThat(Files.getPosixFilePermissions(file)).containsOnly(OWNER_READ, OWNER_WRITE);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("revision 1 (key versions: 0, ")
        .contains(" from 127.0.0.1:");
    assertThat(node.received.get(0).target()).isEqualTo("/v1/snapshot?timeout=60000ms");
    assertNothingElse();
  }

  @Test
  void aDashIsNotTakenForTheNameOfAFile() {
    file = Path.of("-");

    assertThat(run()).isEqualTo(2);

    assertThat(err.toString()).contains("standard input or output is not supported");
    assertThat(node.received).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mkfifo", "ln -s /dev/null", "ln -s missing", "touch out; ln -s out"})
  void onlyARegularFileIsReplaced(String create) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", create + " " + file.getFileName());
    assertThat(shell.directory(directory.toFile()).start().waitFor()).isZero();

    assertThat(run()).isOne();
    assertThat(run("--force")).isOne();

    assertThat(err.toString()).contains("name a regular file").doesNotContain("--force");
    assertThat(node.received).isEmpty();
  }

  @Test
  void aNodeThatDoesNotStartSendingInTimeIsSkipped() throws Exception {
    try (FakeNode silent = new FakeNode(request -> noneBeforeItIsClosed())) {
      String both = silent.address() + "," + node.address();
      // Repeat the test, because the command chooses the first node at random.
      for (int i = 0; i < 5; i++) {
        assertThat(runAt(both, "--timeout", "300ms", "--force")).as(err.toString()).isZero();
      }
      assertThat(node.received.get(0).target()).isEqualTo("/v1/snapshot?timeout=300ms");
      assertThat(runAt(silent.address(), "--timeout", "300ms", "--force")).isEqualTo(1);
      assertThat(err.toString()).contains("no backup was made", silent.address() + ": no answer");
    }
  }

  @Test
  void aNodeIsTriedAgainAfterASlowHandshake() throws Exception {
    Path ca = Certificates.make(directory.resolve("certs"), "n1=127.0.0.1").ca();
    try (ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> secondConnection =
          Background.run(() -> stallOneConnectionAndCloseTheNext(port));

      assertThat(runAt("127.0.0.1:" + port.getLocalPort(), "--ca", ca.toString())).isEqualTo(1);

      assertThat(err.toString()).doesNotContain("no answer", "accepts no connection");
      secondConnection.join();
    }
  }

  private static void stallOneConnectionAndCloseTheNext(ServerSocket port) {
    try (port;
        Socket first = port.accept()) {
      first.getInputStream().readAllBytes();
      port.accept().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Reply noneBeforeItIsClosed() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Reply.broken();
  }

  @Test
  void anInterruptedDownloadLeavesNoBackup() {
    reply = new Reply(200, Map.of(), snapshot).cutTo(snapshot.length / 2);

    assertThat(run()).isEqualTo(1);
    assertThat(err.toString())
        .contains(
            "no backup was made",
            "broke the connection off after " + snapshot.length / 2 + " bytes");
    assertThat(file).doesNotExist();
  }

  @Test
  void aFileThatCannotBeWrittenIsNotDownloadedFromAnotherNode() {
    file = directory.resolve("missing/store.backup");

    assertThat(runAt(node.address() + "," + node.address())).isEqualTo(1);

    assertThat(err.toString())
        .contains("no backup was made", file + " cannot be written")
        .doesNotContain("Exception");
    assertThat(node.received).hasSize(1);
  }

  @Test
  void theHelpShowsTheDefaultTimeout() {
    StringWriter help = new StringWriter();
    Main.commandLine(new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW))
        .setOut(new PrintWriter(help))
        .execute("backup", "--help");

    assertThat(help.toString().replaceAll("\\s+", " ")).contains("10s (60s)");
  }

  @Test
  void anExistingFileIsReplacedOnlyWithForce() throws Exception {
    Files.writeString(file, "precious");

    assertThat(run()).isEqualTo(1);
    assertThat(Files.readString(file)).isEqualTo("precious");
    assertThat(err.toString()).contains("--force replaces it");

    assertThat(run("--force", "--stale", "--json")).isZero();
    assertThat(Files.readAllBytes(file)).isEqualTo(snapshot);
    assertThat(node.received.get(0).target()).contains("consistency=stale");
    assertThat(err.toString()).contains("EVEN IF THEY WERE ACKNOWLEDGED");
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("\"revision\":1", "\"bytes\":" + snapshot.length);
  }

  @Test
  void aTruncatedOrCorruptDownloadIsDiscarded() throws Exception {
    Files.writeString(file, "the one of yesterday");
    reply = new Reply(200, Map.of(), Arrays.copyOf(snapshot, snapshot.length - 1));
    assertThat(run("--force")).isEqualTo(1);
    assertThat(err.toString()).contains("no backup was made", "truncated");

    byte[] damaged = snapshot.clone();
    damaged[damaged.length - 1] ^= 1;
    reply = new Reply(200, Map.of(), damaged);
    assertThat(run("--force")).isEqualTo(1);
    assertThat(err.toString()).contains("is damaged");

    reply = Reply.problem(403, "forbidden", "");
    assertThat(run("--force")).isEqualTo(1);
    assertThat(err.toString()).contains("because of the test");

    reply = Reply.broken();
    assertThat(run("--force")).isEqualTo(1);
    assertThat(Files.readString(file)).isEqualTo("the one of yesterday");
    assertNothingElse();
  }

  private void assertNothingElse() throws Exception {
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.map(path -> path.getFileName().toString())).containsExactly("store.backup");
    }
  }
}
