package synod.cli.kv;

import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.http.HttpEndpoint;
import synod.node.Synod;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.paxos.Role;

/** Tests commands that send several requests, using a real single-node cluster. */
@Timeout(60)
@Tag("slow")
class OneNodeStoreTest {
  @TempDir private static Path directory;
  private static Ports ports;
  private static Synod node;

  /** A command's exit code, standard output and error output. */
  private record Ended(int exitCode, String out, String err) {}

  @BeforeAll
  static void start() {
    ports = Ports.free(1).get(0);
    node =
        Synod.start(
            "n1",
            config(directory.resolve("n1")),
            new HttpEndpoint(shared -> CompletableFuture.completedFuture(null)));
    assertThat(node.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Config config(Path data) {
    return ConfigFactory.parseString(
            """
            synod.data-directory = "%s"
            synod.limits.low-space-bytes = 0
            synod.cluster {
              nodes = [ { name = n1, host = 127.0.0.1, akka-port = %d, http-port = %d,
                roles = [acceptor, proposer, learner, gateway] } ]
              acceptors = [ n1 ]
              seed-nodes = [ n1 ]
            }
            """
                .formatted(data, ports.akka(), ports.http()))
        .withFallback(ConfigFiles.DEFAULT.load());
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("waited for 20 s").isLessThan(deadline);
      LockSupport.parkNanos(5_000_000);
    }
  }

  private static Ended run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    int command = all.indexOf("--");
    all.addAll(command < 0 ? all.size() : command, List.of("--http", "127.0.0.1:" + ports.http()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    Streams streams = new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.LINES);
    int exitCode =
        Main.commandLine(streams).setErr(new PrintWriter(err)).execute(all.toArray(String[]::new));
    return new Ended(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  private static CompletableFuture<Ended> begin(String... arguments) {
    return CompletableFuture.supplyAsync(() -> run(arguments));
  }

  private static int count(String prefix) {
    return Integer.parseInt(run("list", prefix, "--count").out().strip());
  }

  // Tests of export and import files

  private static String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static String keyLine(String key, String value) {
    return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
  }

  @Test
  void anExportHasEveryImportedByteAndNoLeasedKey() throws IOException {
    // The input has more than one page of keys, followed by the key "file/" plus the byte 0xFF.
    String lines =
        IntStream.range(1000, 2100)
                .mapToObj(i -> keyLine("file/" + i, "é\\n" + i))
                .collect(joining())
            + "{\"key64\":\"ZmlsZS//\",\"value64\":\"/wA=\"}\n";
    assertThat(run("import", file("in.jsonl", lines)).out()).contains("imported 1101 keys");
    String lease =
        JsonOutput.parse(run("lease", "grant", "60s", "--json").out()).path("lease").asText();
    run("put", "file/leased", "x", "--lease", lease);
    run("put", "filed", "elsewhere");
    String out = file("out.jsonl", "precious");

    assertThat(run("export", out).err()).contains("--force replaces it");
    Ended exported = run("export", out, "--prefix", "file/", "--force");
    run("lease", "revoke", lease);

    assertThat(exported.out()).contains("exported 1101 keys", "skipped 1 leased key");
    assertThat(Files.readString(Path.of(out))).isEqualTo(lines);
    assertThat(Files.getPosixFilePermissions(Path.of(out))).containsOnly(OWNER_READ, OWNER_WRITE);
  }

  @Test
  void anImportReplacesValuesOnlyWithOverwrite() throws IOException {
    run("put", "kept/a", "1");
    run("put", "kept/b", "mine");
    String file =
        file(
            "kept.jsonl", keyLine("kept/a", "1") + keyLine("kept/b", "2") + keyLine("kept/c", "3"));

    Ended careful = run("import", file);
    assertThat(careful.exitCode()).isEqualTo(4);
    assertThat(careful.out()).contains("imported 1 key; found 1 already here");
    assertThat(careful.err()).contains("kept/b", "--overwrite");
    assertThat(run("get", "kept/b").out()).isEqualTo("mine\n");

    assertThat(run("import", file, "--overwrite").exitCode()).isZero();
    assertThat(run("get", "kept/b").out()).isEqualTo("2\n");
  }

  @Test
  void aFileWithAMistakeImportsNothing() throws IOException {
    String good = keyLine("wrong/a", "1");
    for (String bad : List.of("a=b", "{\"key\":\"a\"}", keyLine("", "1"), good.strip() + good)) {
      assertThat(run("import", file("wrong.jsonl", good + good + bad)).err())
          .contains("wrong.jsonl: line 3: ");
    }
    assertThat(count("wrong/")).isZero();
  }

  // Tests of past revisions and leases

  @Test
  void aValueIsReadAtAPastRevision() throws IOException {
    String revision =
        JsonOutput.parse(run("put", "past", "old", "--json").out()).path("revision").asText();
    run("put", "past", "new");

    assertThat(run("get", "past", "--revision", revision).out()).isEqualTo("old\n");
    assertThat(run("watch", "past", "--from", revision, "--count", "2").out())
        .containsSubsequence("put\tpast\told", "put\tpast\tnew");
  }

  @Test
  void cancellingTheRenewalOfALeaseDoesNotRevokeIt() throws Exception {
    String lease = run("lease", "grant", "60s").out().strip();
    run("put", "renewed", "x", "--lease", lease);
    Thread renewing = new Thread(() -> run("lease", "renew", lease, "--keep"));
    renewing.start();
    await(
        () ->
            Stream.of(renewing.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("result")));

    renewing.interrupt();
    renewing.join();

    assertThat(run("lease", "show", lease).out()).isEqualTo("renewed\n");
  }

  // Tests of the console

  private static Ended pipe(String lines) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.conf"),
            """
            synod.cluster {
              name = synod
              nodes = [ { name = n1, host = 127.0.0.1, akka-port = %d, http-port = %d,
                roles = [acceptor, proposer, learner, gateway] } ]
              acceptors = [ n1 ]
              seed-nodes = [ n1 ]
              quorum { phase1 = majority, phase2 = majority }
            }
            """
                .formatted(ports.akka(), ports.http()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    InputStream in = new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8));
    int exitCode =
        Main.commandLine(new Streams(in, out, Streams.Format.RAW))
            .setErr(new PrintWriter(err))
            .execute("console", "--cluster", file.toString());
    return new Ended(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  @Test
  void manyPipedPutsTakeEffectTogetherInTheirOrder() throws IOException {
    String puts =
        IntStream.range(0, 30).mapToObj("put piped/%1$d %1$d\n"::formatted).collect(joining());
    Ended ended = pipe(puts + "put piped/7 again\nget piped/7\n" + puts);
    List<String> printed = ended.out().lines().toList();
    assertThat(ended.exitCode()).as(ended.err()).isZero();
    assertThat(printed).hasSize(62);
    assertThat(printed.subList(0, 30)).containsOnly(printed.get(0));
    assertThat(printed.get(0)).contains(", version 1, slot ");
    assertThat(printed.get(30)).contains(", version 2, slot ").isNotEqualTo(printed.get(0));
    assertThat(printed.get(31)).isEqualTo("again");
    assertThat(printed.get(32 + 7)).contains(", version 3, slot ");
    assertThat(run("get", "piped/7").out()).isEqualTo("7\n");
  }

  @Test
  void aRefusedPipedPutDoesNotAffectOtherPuts() throws IOException {
    String puts =
        IntStream.range(0, 20).mapToObj("put fair/%1$d %1$d\n"::formatted).collect(joining());
    Ended ended = pipe(puts + "put '' nothing\nput fair/last 1\n");
    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err()).hasLineCount(1).contains("the key");
    assertThat(count("fair/")).isEqualTo(21);
  }

  // Tests of locks and elections

  /** The key of the competing lock holder has the format that etcdctl uses. */
  @Test
  void aLockWaitsForTheOlderKeyAndIsReleasedAfterItsCommand() throws Exception {
    Path ran = directory.resolve("ran");
    run("put", "lock/first/694d7a1c3f2b", "");
    CompletableFuture<Ended> waiting =
        begin(
            "lock",
            "lock/first",
            "--",
            "sh",
            "-c",
            "echo $SYNOD_LOCK_KEY $SYNOD_LOCK_REVISION > " + ran + "; exit 7");
    await(() -> count("lock/first/") == 2);
    String own =
        run("list", "lock/first/", "--keys-only")
            .out()
            .replace("lock/first/694d7a1c3f2b\n", "")
            .strip();
    assertThat(ran).doesNotExist();

    run("delete", "lock/first/694d7a1c3f2b");
    assertThat(waiting.get(20, TimeUnit.SECONDS).exitCode()).isEqualTo(7);
    assertThat(Files.readString(ran)).matches(own + " \\d+\n");
    assertThat(count("lock/first/")).isZero();
    assertThat(run("lease", "show", own.replace("lock/first/", "")).err()).contains("has ended");
  }

  @Test
  void aCommandIsEndedWhenItsLockIsLost() throws Exception {
    Path pid = directory.resolve("pid");
    CompletableFuture<Ended> holding =
        begin(
            "lock",
            "lock/lost",
            "--ttl",
            "3s",
            "--",
            "sh",
            "-c",
            "echo $$ > " + pid + "; sleep 50");
    await(() -> Files.exists(pid) && !read(pid).isEmpty());
    ProcessHandle command = ProcessHandle.of(Long.parseLong(read(pid).strip())).orElseThrow();

    run("delete", "--prefix", "lock/lost/");
    Ended ended = holding.get(20, TimeUnit.SECONDS);
    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err()).containsPattern("the key lock/lost/\\w+ was deleted");
    assertThat(command.isAlive()).isFalse();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theElectedLeaderIsKnownUntilItsCommandEnds() throws Exception {
    Path end = directory.resolve("end");
    assertThat(run("elect", "office").exitCode()).isEqualTo(3);
    CompletableFuture<Ended> leading =
        begin(
            "elect",
            "office",
            "ann",
            "--",
            "sh",
            "-c",
            "until [ -e " + end + " ]; do sleep 0.05; done");
    await(() -> run("elect", "office").out().equals("ann\n"));
    Files.createFile(end);
    assertThat(leading.get(20, TimeUnit.SECONDS).exitCode()).isZero();
    assertThat(run("elect", "office").exitCode()).isEqualTo(3);
  }

  // Tests of membership changes

  @Test
  void membersAreAddedUpdatedAndRemoved() throws Exception {
    assertThat(run("member", "list").out())
        .containsPattern("n1 +127.0.0.1 +%d +%d +yes +up".formatted(ports.akka(), ports.http()))
        .endsWith(": 1 of 1 acceptors vote; one more failure stops writes\n");
    assertThat(run("member", "add", "n2").err())
        .contains("n2 is not a member yet: give its address");
    assertThat(run("member", "add", "n2", "--host", "127.0.0.1").err())
        .contains("127.0.0.1:%d is n1's Akka port, so ".formatted(ports.akka()));

    Ended added = run("member", "add", "n2", "--host", "127.0.0.2");
    assertThat(added.exitCode()).isZero();
    NodeConfig n2 =
        ConfigReader.read(
            ConfigFactory.parseString(added.out()).withFallback(ConfigFiles.DEFAULT.load()), "n2");
    assertThat(n2.fingerprint()).isEqualTo(node.services().config().fingerprint());
    assertThat(n2.quorums().acceptors()).containsExactly("n1");
    // Each new node can start with the other new node's cluster file and become a voter later.
    String forN3 = run("member", "add", "n3", "--host", "127.0.0.4").out();
    assertThat(
            ConfigReader.read(
                    ConfigFactory.parseString(forN3).withFallback(ConfigFiles.DEFAULT.load()), "n2")
                .has(Role.ACCEPTOR))
        .isTrue();
    assertThat(run("member", "remove", "n3").exitCode()).isZero();

    Ended tooEarly = run("member", "promote", "n2", "--wait", "1ms");
    assertThat(tooEarly.exitCode()).isEqualTo(1);
    assertThat(tooEarly.err()).contains("n2 doesn't answer: it gets a vote only once it runs");
    assertThat(run("member", "remove", "n1", "--wait", "1ms").err())
        .contains("no node has the role acceptor");
    assertThat(run("member", "update", "n2", "--host", "127.0.0.3").out())
        .endsWith(": n2 has its new address\n");
    assertThat(run("member", "list").out()).containsPattern("n2 +127.0.0.3 .* no +no answer");

    assertThat(run("member", "remove", "n2").out()).endsWith(": n2 may be switched off\n");
    assertThat(run("member", "remove", "n2").out()).endsWith(": no member is named n2\n");
    assertThat(run("put", "after", "changes").exitCode()).isZero();
    assertOutdatedChangeReturnsTheMembers();
  }

  private static void assertOutdatedChangeReturnsTheMembers() throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.http() + "/v1/members"));
    String members = http.send(request.build(), BodyHandlers.ofString()).body();
    request.headers("If-Match", "\"0\"", "Content-Type", "application/json");

    HttpResponse<String> late =
        http.send(request.PUT(BodyPublishers.ofString(members)).build(), BodyHandlers.ofString());

    assertThat(late.statusCode()).isEqualTo(412);
    assertThat(late.body()).contains("\"members\":[{\"name\":\"n1\"");
  }
}
