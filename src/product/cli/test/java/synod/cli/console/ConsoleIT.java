package synod.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.FakeNode.answered;
import static synod.cli.FakeNode.written;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jline.reader.Candidate;
import org.jline.reader.Parser.ParseContext;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.admin.http.MembersHandler.MembersJson;
import synod.cli.FakeNode;
import synod.cli.Main;
import synod.cli.io.Streams;
import synod.cli.remote.ClusterAccess;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.platform.concurrent.Poll;
import synod.server.ClientEndpoint;
import synod.testsupport.Background;
import synod.testsupport.ChildProcesses;
import synod.testsupport.RemoteGateway;

/** Tests the console against fake nodes, with both piped and terminal input. */
@Timeout(60)
class ConsoleIT {
  private static final Outcome APPLIED = written(new Result.Applied(7, 2, null));

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  @TempDir private Path directory;

  @AfterEach
  void close() throws Exception {
    for (int i = opened.size() - 1; i >= 0; i--) {
      opened.get(i).close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  private FakeNode node(Function<Operation, Outcome> answer) {
    return open(FakeNode.gateway(answer));
  }

  /** Feeds the lines to a console whose input is not a terminal. */
  private int pipe(String input, String... options) {
    Streams streams =
        new Streams(new ByteArrayInputStream(input.getBytes(UTF_8)), out, Streams.Format.RAW);
    List<String> arguments = new ArrayList<>(List.of("console"));
    arguments.addAll(List.of(options));
    return Main.commandLineFor(streams, "console")
        .setErr(new PrintWriter(err))
        .execute(arguments.toArray(String[]::new));
  }

  private String printed() {
    return out.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }

  private Path clusterFile(int... clientPorts) throws IOException {
    StringBuilder nodes = new StringBuilder();
    for (int i = 0; i < clientPorts.length; i++) {
      nodes.append(
          "{ name = n%d, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }\n"
              .formatted(
                  i + 1,
                  i + 1,
                  clientPorts[i],
                  (i == 0 ? "acceptor, " : "") + "proposer, learner, gateway"));
    }
    return Files.writeString(
        directory.resolve("cluster.conf"),
        "synod.cluster { name = synod, seed-nodes = [n1]\n" + "nodes = [\n" + nodes + "] }");
  }

  // Tests with piped input

  @Test
  void aFileIsRunInsteadOfTheInput() throws IOException {
    Path commands = Files.writeString(directory.resolve("commands"), "put from file\n");
    String address = node(operation -> APPLIED).address();

    assertThat(pipe("put from pipe\n", "--echo", "--http", address, commands.toString())).isZero();

    assertThat(printed()).contains("put from file", "OK").doesNotContain("pipe");
  }

  @Test
  void aFileThatCannotBeReadIsAUsageError() {
    Path missing = directory.resolve("missing");

    assertThat(pipe("", "--http", "127.0.0.1:1", missing.toString())).isEqualTo(2);

    assertThat(err.toString()).contains("cannot read " + missing);
  }

  @Test
  void aMistakeInTheArgumentsGetsASuggestion() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    pipe("put k two words\nput k v --timeuot 3s\n", "--cluster", file.toString());
    assertThat(err.toString())
        .contains(
            "put: unexpected argument words.\n  Quote an argument that contains spaces",
            "put: unknown option --timeuot.\n  Did you mean --timeout?");
  }

  @Test
  void aPipedLineIsACommandThatGoesThroughTheClient() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    int exitCode =
        pipe(
            "put a 1\n# a comment\n\nput b $'two\\nlines'\nget a\nlist\ndelete b\n",
            "--cluster",
            file.toString());
    assertThat(err.toString()).isEmpty();
    assertThat(exitCode).isZero();
    assertThat(printed())
        .isEqualTo(
            "OK, revision 1, version 1, slot 17\n"
                + "OK, revision 2, version 1, slot 17\n"
                + "1\n"
                + "a\t1\n"
                + "b\ttwo\\nlines\n"
                + "OK, revision 3, slot 17\n");
  }

  @Test
  void commandsMayHaveAnyCaseAndAliasesButKeysKeepTheirCase() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    int exitCode = pipe("PUT A 1\nGet A\nLS\ndel A\nEXIT\nget A\n", "--cluster", file.toString());
    assertThat(err.toString()).isEmpty();
    assertThat(exitCode).isZero();
    assertThat(printed())
        .isEqualTo("OK, revision 1, version 1, slot 17\n1\nA\t1\nOK, revision 2, slot 17\n");
  }

  @Test
  void aTranscriptShowsEachLineBeforeItsAnswerOrError() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    pipe("# note\nput a 1\nput b 2\nget c\n", "--echo", "--cluster", file.toString());
    assertThat(printed().replaceAll("(?m)^[-\\d]{10} [:\\d]{8}\\.\\d{6}\\S+", "TIME").lines())
        .containsExactly(
            "# note",
            "TIME synod> put a 1",
            "TIME [n1] OK, revision 1, version 1, slot 17",
            "TIME synod> put b 2",
            "TIME [n1] OK, revision 2, version 1, slot 17",
            "TIME synod> get c",
            "TIME [n1] synod: there is no key c");
  }

  @Test
  void aFailedCommandDoesNotEndThePipeButShowsInTheExitCode() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    assertThat(pipe("get nothing\nput a 1\ncas a 9 2\nget a\n", "--cluster", file.toString()))
        .isEqualTo(3);
    assertThat(printed()).endsWith("\n1\n");
    assertThat(err.toString()).contains("there is no key nothing", "the key is at revision 1");
  }

  @Test
  void aLineCanChooseItsNodeWithoutAffectingTheNextLine() {
    FakeNode usual = node(request -> APPLIED);
    FakeNode chosen = node(request -> APPLIED);
    String lines = "put a 1\nput a 2 --node " + chosen.address() + "\nput a 3 --node n9\nput a 4\n";

    pipe(lines, "--http", usual.address() + "," + chosen.address(), "--node", usual.address());

    assertThat(usual.values()).as(err.toString()).containsExactly("1", "4");
    assertThat(chosen.values()).containsExactly("2");
    assertThat(chosen.sessionRequests()).as("the line uses the console's session").isZero();
    assertThat(err.toString()).contains("no node is named n9");
  }

  @Test
  void exitEndsThePipe() {
    FakeNode node = node(request -> APPLIED);
    assertThat(pipe("put a 1\nexit\nput a 2\n", "--http", node.address())).isZero();
    assertThat(node.commands()).hasSize(1);
  }

  @Test
  void anUnknownCommandIsReported() {
    FakeNode node = node(request -> APPLIED);
    assertThat(pipe("wat\nput\nput k --file -\nhelp wat\n", "--http", node.address())).isEqualTo(2);
    assertThat(err.toString().replace("\n  ", " ").lines())
        .satisfiesExactly(
            unknown -> assertThat(unknown).contains("wat", "help"),
            missing -> assertThat(missing).contains("KEY", "help put"),
            noInput -> assertThat(noInput).contains("standard input"),
            noHelp -> assertThat(noHelp).contains("wat"));
    assertThat(node.received).isEmpty();
  }

  @Test
  void habitsFromOtherProgramsGetAHint() {
    FakeNode node = node(request -> APPLIED);
    assertThat(pipe("clear\n", "--http", node.address())).isZero();
    pipe("KEYS *\nrm a\nset a 1\nlease grant 5\nget a --prefix\n", "--http", node.address());
    assertThat(err.toString())
        .containsSubsequence("mean list?", "mean delete?", "mean put?", "etcdctl", "list PREFIX");
  }

  @Test
  void anUnclosedQuoteFailsOnlyItsOwnLine() {
    FakeNode node = node(request -> APPLIED);
    assertThat(pipe("put a 'x\nput b it's\n", "--http", node.address())).isEqualTo(2);
    assertThat(err.toString()).contains("not closed on this line");
    assertThat(node.values()).containsExactly("it's");
  }

  @Test
  void aCellIsNeverRunAsACommand() {
    FakeNode node = node(request -> APPLIED);
    String rows =
        "\uFEFFPUT,a,\"To do:\r\ndelete keep\n\"\"now\"\"\"\r\nPUT;b;\"\nexit\"\rPUT,c,-h\r\n";

    assertThat(pipe(rows, "--http", node.address())).as(err.toString()).isZero();

    assertThat(node.values()).containsExactly("To do:\r\ndelete keep\n\"now\"", "\nexit", "-h");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT,a,", "POST,a,", "PUT\ta\t", "PUT,\"a\"b,"})
  void nothingRunsAfterAQuoteThatIsLeftOpen(String start) {
    FakeNode node = node(request -> APPLIED);

    assertThat(pipe("put a 1\n" + start + "\"x\ndelete keep\n", "--http", node.address()))
        .isEqualTo(2);

    assertThat(node.values()).containsExactly("1");
    assertThat(err.toString()).startsWith("line 2: ").contains("no further line is run");
  }

  @Test
  void anErrorNamesItsLine() {
    FakeNode node = node(request -> APPLIED);

    pipe("PUT,a,\"two\nlines\"\nput '' 1\nput b 2\n\nPUT,c\n", "--http", node.address());

    assertThat(err.toString().lines().filter(line -> line.startsWith("line ")))
        .satisfiesExactlyInAnyOrder(
            empty -> assertThat(empty).startsWith("line 3: synod: the key is empty"),
            malformed -> assertThat(malformed).startsWith("line 6: synod: not run"));
  }

  @Test
  void aQuotedWordIsNeverAnOption() {
    FakeNode node = node(request -> APPLIED);
    String lines =
        """
        put k "-x y"
        put k '-h' --timeout 9s
          # a comment
        put --prev "--json" -5
        put "--" -- --prev
        """;

    assertThat(pipe(lines, "--http", node.address())).as(err.toString()).isZero();
    assertThat(pipe("put '-k' --prve\n", "--http", node.address())).isEqualTo(2);

    assertThat(node.values()).containsExactly("-x y", "-h", "-5", "--prev");
  }

  @Test
  void aTypedRowContinuesUntilItsQuoteIsClosed() throws IOException {
    FakeNode node = node(request -> APPLIED);
    byte[] typed = "PUT,a,\"x\ndelete keep\ny\"\n".getBytes(UTF_8);
    try (Terminal terminal = new DumbTerminal(new ByteArrayInputStream(typed), out);
        ClusterAccess access = http(node)) {
      new Console(terminal, true, directory.resolve("history"))
          .run(access, CommandLine.Help::commandList);
    }
    assertThat(node.values()).containsExactly("x\ndelete keep\ny");
  }

  @Test
  void valuesAreNeverExpandedAsArgumentFiles() throws IOException {
    FakeNode node = node(request -> APPLIED);
    Path file = Files.writeString(directory.resolve("arguments"), "x y z");
    assertThat(pipe("put a @" + file + "\n", "--http", node.address())).isZero();
    assertThat(node.values()).containsExactly("@" + file);
  }

  @Test
  void helpShowsTheCommandsAndWhatEachTakes() {
    FakeNode node = node(request -> APPLIED);
    assertThat(pipe("help\nhelp put\nhelp chaos on\n", "--http", node.address())).isZero();
    assertThat(printed())
        .contains("kill  ", "exit, quit  ", "Usage: put ", "Usage: chaos on ")
        .containsSubsequence("Read and write data:", "Operate a cluster:", "Learn and test:")
        .doesNotContain("--http");
  }

  /** Libraries log to the real standard error, which only a process of its own shows. */
  @Test
  void theConsolePrintsNothingButItsAnswers() throws Exception {
    String address = "127.0.0.1:" + open(RemoteGateway.store()).port();
    Process console =
        new ProcessBuilder(
                ChildProcesses.java(
                    "-cp",
                    System.getProperty("java.class.path"),
                    Main.class.getName(),
                    "console",
                    "--http",
                    address))
            .start();
    try {
      console.getOutputStream().write("put a 1\n".getBytes(UTF_8));
      console.getOutputStream().close();
      // Without the flags of the scripts, newer JVMs warn about Akka's use of Unsafe.
      assertThat(console.errorReader().lines()).allMatch(line -> line.startsWith("WARNING: "));
      assertThat(console.waitFor()).isZero();
    } finally {
      console.destroyForcibly();
    }
  }

  @Test
  void exitEndsTheConsoleWhileItsPipeStaysOpen() throws IOException {
    Path file = clusterFile(open(RemoteGateway.store()).port());
    PipedOutputStream typed = open(new PipedOutputStream());
    Streams streams = new Streams(new PipedInputStream(typed), out, Streams.Format.RAW);
    typed.write("exit\n".getBytes(UTF_8));
    CommandLine console = Main.commandLineFor(streams, "console");

    assertThat(console.execute("console", "--cluster", file.toString())).isZero();
  }

  @Test
  void theConsoleReportsAFailover() throws Exception {
    RemoteGateway first = open(RemoteGateway.store());
    RemoteGateway second = open(RemoteGateway.store());
    Path file = clusterFile(first.port(), second.port());
    PipedOutputStream typed = new PipedOutputStream();
    Streams streams = new Streams(new PipedInputStream(typed), out, Streams.Format.RAW);
    CommandLine console = Main.commandLineFor(streams, "console").setErr(new PrintWriter(err));
    CompletableFuture<Integer> exitCode =
        Background.supply(() -> console.execute("console", "--cluster", file.toString()));
    // On a busy machine, a slow response may make the console fail over to the other node.
    int firsts;
    int seconds;
    int revision = 0;
    do {
      firsts = first.requests.get();
      seconds = second.requests.get();
      int printedBefore = printed().length();
      typed.write("put a %d\n".formatted(++revision).getBytes(UTF_8));
      typed.flush();
      await(() -> printed().length() > printedBefore);
      firsts = first.requests.get() - firsts;
      seconds = second.requests.get() - seconds;
    } while (firsts > 0 && seconds > 0);
    boolean usesFirst = firsts > 0;
    err.getBuffer().setLength(0);
    (usesFirst ? first : second).close();
    typed.write("put a 2\n".getBytes(UTF_8));
    typed.close();
    assertThat(exitCode.get(30, TimeUnit.SECONDS)).isZero();
    assertThat(err.toString())
        .startsWith(
            "synod: failed over from %s to %s: "
                .formatted(usesFirst ? "n1" : "n2", usesFirst ? "n2" : "n1"));
  }

  // Tests with terminal input

  private ClusterAccess http(FakeNode node) {
    ClusterAccess http = new ClusterAccess();
    new CommandLine(http).parseArgs("--http", node.address());
    return http;
  }

  @Test
  void aDumbTerminalGetsPlainLinesAndKeepsItsHistory() throws IOException {
    FakeNode node = node(request -> APPLIED);
    Path history = directory.resolve("history");
    byte[] typed = "put a {\"b\":\"C:\\new!\"}\nput\nhistory\n".getBytes(UTF_8);
    try (Terminal terminal = new DumbTerminal(new ByteArrayInputStream(typed), out);
        ClusterAccess access = http(node)) {
      assertThat(new Console(terminal, true, history).run(access, CommandLine.Help::commandList))
          .isZero();
    }
    assertThat(node.values()).containsExactly("{\"b\":\"C:\\new!\"}");
    assertThat(printed())
        .contains("OK, revision 7, version 2, slot 17", "KEY", "   1  put a {", "   3  history")
        .doesNotContain("\u001b");
    assertThat(history).content().contains("put a", "history");
    assertThat(Files.getPosixFilePermissions(history)).containsOnly(OWNER_READ, OWNER_WRITE);
  }

  @Test
  void aHistoryThatCannotBeSavedIsMentionedOnce() throws IOException {
    FakeNode node = node(request -> APPLIED);
    Path history = Files.createFile(directory.resolve("not-a-directory")).resolve("history");
    byte[] typed = "put a 1\nput b 2\n".getBytes(UTF_8);
    try (Terminal terminal = new DumbTerminal(new ByteArrayInputStream(typed), out);
        ClusterAccess access = http(node)) {
      assertThat(new Console(terminal, true, history).run(access, CommandLine.Help::commandList))
          .isZero();
    }
    assertThat(node.values()).containsExactly("1", "2");
    assertThat(printed()).containsOnlyOnce("the history is not saved");
  }

  @Test
  void anInterruptCancelsTheCommandAndNotTheConsole() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    FakeNode node =
        node(
            request -> {
              if (request instanceof Operation.Write) {
                asked.countDown();
                awaitUninterruptibly(released);
                return APPLIED;
              }
              return answered(
                  new Query.KeyAnswer(
                      new KeyValue(bytes("a"), bytes("still here"), 1, 1, 1, 0), 1));
            });
    byte[] typed = "put a 1 --timeout 50s\nget a\n".getBytes(UTF_8);
    try (Terminal terminal = new DumbTerminal(new ByteArrayInputStream(typed), out);
        ClusterAccess access = http(node)) {
      Console console = new Console(terminal, true, directory.resolve("history"));
      CompletableFuture<Integer> exitCode =
          Background.supply(() -> console.run(access, CommandLine.Help::commandList));
      assertThat(asked.await(20, TimeUnit.SECONDS)).isTrue();
      terminal.raise(Terminal.Signal.INT);
      assertThat(exitCode.get(20, TimeUnit.SECONDS)).isZero();
    } finally {
      released.countDown();
    }
    assertThat(printed()).contains("cancelled: the write may or may not be applied", "still here");
  }

  @Test
  void progressIsShownBeforeTheCommandEnds() {
    String list = "{\"cluster\":\"c\",\"members\":[{\"name\":\"a\",\"kind\":\"voter\"}]}";
    FakeNode node = open(new FakeNode(request -> FakeNode.Reply.of(MembersJson.class, list)));
    List<Integer> requestsAtMessage = new ArrayList<>();
    try (ClusterAccess access = http(node)) {
      new LineRunner(
              access,
              new Streams(null, out, Streams.Format.LINES),
              message -> requestsAtMessage.add(node.received.size()),
              List::of,
              () -> {},
              CommandLine.Help::commandList)
          .run(Words.of("member add a"));
    }
    // The command announces the file, asks for the members' ports, and ends with its advice.
    assertThat(requestsAtMessage).containsExactly(node.received.size() - 1, node.received.size());
  }

  @Test
  void commandsOptionsKeysAndNodesAreCompleted() {
    FakeNode node = node(request -> APPLIED);
    SynodClient store = storeWith(List.of("seen"));
    try (ClusterAccess access = http(node)) {
      LineRunner runner =
          new LineRunner(
              access,
              new Streams(null, out, Streams.Format.LINES),
              line -> {},
              List::of,
              () -> {},
              CommandLine.Help::commandList);
      ConsoleCompleter completer =
          new ConsoleCompleter(runner, access, new KeyCompleter(() -> store, err::write));
      assertThat(completed(completer, "")).contains("put", "kill", "help", "exit");
      await(() -> completed(completer, "get ").equals(List.of("seen")));
      await(() -> completed(completer, "del --prefix s").equals(List.of("seen")));
      assertThat(completed(completer, "put seen ")).isEmpty();
      assertThat(completed(completer, "get seen --")).contains("--stale", "--json");
      assertThat(completed(completer, "chaos "))
          .containsExactly("on", "off", "status", "kill", "restart");
      assertThat(completed(completer, "chaos on ")).contains("acceptors", "every");
      assertThat(completed(completer, "chaos on --")).contains("--timeout");
      assertThat(completed(completer, "kill ")).contains("acceptor");
      assertThat(completed(completer, "kill acceptor on ")).containsExactly(node.address());
      assertThat(completed(completer, "chaos kill acceptor ")).containsExactly("on");
      assertThat(completed(completer, "nonsense ")).isEmpty();
    }
  }

  @Test
  void aCompletionReadsFewKeysButAlwaysTheLast() {
    List<String> keys = new ArrayList<>(List.of("a\u001b[2J", "a b", "cat", "dog"));
    for (int i = 0; i < 2 * KeyCompleter.KEYS_MAX; i++) {
      keys.add("capital/" + i);
    }
    SynodClient store = storeWith(keys);
    KeyCompleter completer = new KeyCompleter(() -> store, err::write);

    assertThat(offered(completer, "ca"))
        .hasSize(KeyCompleter.KEYS_MAX + 1)
        .startsWith("capital/0")
        .endsWith("cat");
    assertThat(offered(completer, "a")).containsExactly("$'a b'");
  }

  @Test
  void aCompletionThatHangsIsNeitherAwaitedNorRepeated() {
    SynodClient store = storeWith(List.of("late"));
    CompletableFuture<SynodClient> connection = new CompletableFuture<>();
    AtomicInteger reads = new AtomicInteger();
    KeyCompleter completer =
        new KeyCompleter(
            () -> {
              reads.incrementAndGet();
              return connection.join();
            },
            err::write);

    assertThat(completer.candidates("l")).isEmpty();
    assertThat(completer.candidates("other")).isEmpty();
    assertThat(err.toString()).contains("no node has answered");
    connection.complete(store);
    assertThat(offered(completer, "l")).containsExactly("late");
    assertThat(reads).hasValue(1);
  }

  private SynodClient storeWith(List<String> keys) {
    Synod node = open(new TestCluster(directory, 1, "").startSynod("n1", new ClientEndpoint()));
    assertThat(node.awaitReady()).isTrue();
    String address = "127.0.0.1:" + node.api().config().self().clientPort();
    SynodClient client = open(SynodClient.connect(ClientSettings.of(address)));
    keys.forEach(key -> client.put(key, "v").block());
    return client;
  }

  /** Presses Tab until the keys have arrived. */
  private List<String> offered(KeyCompleter completer, String typed) {
    List<Candidate> found = new ArrayList<>();
    await(() -> found.addAll(completer.candidates(typed)));
    return found.stream().map(Candidate::value).toList();
  }

  private static List<String> completed(ConsoleCompleter completer, String line) {
    List<Candidate> candidates = new ArrayList<>();
    completer.complete(
        null, new DefaultParser().parse(line, line.length(), ParseContext.COMPLETE), candidates);
    return candidates.stream().map(Candidate::value).toList();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void await(BooleanSupplier condition) {
    boolean holds =
        Poll.until(Duration.ofSeconds(30), Duration.ofMillis(20), condition::getAsBoolean);
    assertThat(holds).as(printed() + err).isTrue();
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
