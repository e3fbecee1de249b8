package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import synod.node.config.Ports;
import synod.testsupport.ChildProcesses;
import synod.testsupport.DownstreamBuild;

/**
 * The three processes of examples/spring. They append to one log file, so the order of its lines is
 * the order in which the lines were written.
 */
final class ExampleInstances implements AutoCloseable {
  static final List<String> NAMES = List.of("n1", "n2", "n3");
  static final Duration TTL = Duration.ofMillis(3_200);

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern TERM =
      Pattern.compile("(?m)^(n\\d) (\\S+) Became the leader of .* token (\\d+)\n");
  private static final Pattern RUN = Pattern.compile("(?m)^billing, token (\\d+)\n");

  /** One instance's period of leadership. */
  record Term(String leader, Instant start, long token) {}

  private final Path project;
  private final Path log;
  private final List<Ports> ports = Ports.free(NAMES.size());
  private final ChildProcesses processes = new ChildProcesses();

  /** The length of the log when each instance was last started. */
  private final Map<String, Integer> startedAt = new HashMap<>();

  ExampleInstances(Path project) throws IOException {
    this.project = project;
    this.log = Files.createFile(project.resolve("instances.log"));
  }

  void start(String name) throws IOException {
    List<String> command = ChildProcesses.java("-Xmx256m", "-jar", "target/billing-1.jar");
    command.add("--synod.replica.name=" + name);
    command.add("--spring.main.web-application-type=none");
    command.add("--synod.election.ttl=" + TTL);
    command.add("--logging.pattern.console=" + name + " %d{yyyy-MM-dd'T'HH:mm:ss.SSSX,UTC} %m%n");
    for (String member : NAMES) {
      Ports own = ports.get(NAMES.indexOf(member));
      command.add(
          "--synod.replica.members.%s=127.0.0.1:%d:%d".formatted(member, own.peer(), own.client()));
    }
    startedAt.put(name, text().length());
    processes.start(name, new ProcessBuilder(command).directory(project.toFile()), log);
  }

  /** Waits until the instance has started and its replica takes part in the cluster. */
  void awaitJoined(String name) throws Exception {
    for (String message : List.of("Started Billing", "(follows the leader of|leads at) ballot")) {
      Pattern line = Pattern.compile("(?m)^" + name + " .*" + message);
      await(
          name + " logs " + message,
          text -> {
            assertThat(process(name).isAlive()).as("%s runs; the log is:%n%s", name, text).isTrue();
            return line.matcher(text.substring(startedAt.get(name))).results().findAny();
          });
    }
  }

  void signal(String name, String signal) throws Exception {
    DownstreamBuild.run(project, "sh", "-c", "kill -" + signal + " " + processes.get(name).pid());
  }

  Process process(String name) {
    return processes.get(name);
  }

  /** Waits until the latest term has a token above the given one and its leader has run the job. */
  Term awaitRunAfter(long token) throws Exception {
    return await(
        "the job runs with a token above " + token,
        text ->
            terms(text).stream()
                .reduce((earlier, later) -> later)
                .filter(term -> term.token > token && runs(text).contains(term.token)));
  }

  /** Waits until the job has run the given number of further times. */
  void awaitRuns(int count) throws Exception {
    int total = runs(text()).size() + count;
    await("the job keeps running", text -> runs(text).stream().skip(total - 1).findFirst());
  }

  static List<Term> terms(String text) {
    return TERM.matcher(text).results().map(ExampleInstances::term).toList();
  }

  private static Term term(MatchResult line) {
    return new Term(line.group(1), Instant.parse(line.group(2)), Long.parseLong(line.group(3)));
  }

  /** Returns the fencing token of each run of the job, in order. */
  static List<Long> runs(String text) {
    return RUN.matcher(text).results().map(line -> Long.valueOf(line.group(1))).toList();
  }

  String text() throws IOException {
    return Files.readString(log, StandardCharsets.ISO_8859_1);
  }

  private <T> T await(String what, Function<String, Optional<T>> result) throws Exception {
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (true) {
      String text = text();
      Optional<T> found = result.apply(text);
      if (found.isPresent()) {
        return found.get();
      }
      assertThat(Instant.now()).as("%s; the log is:%n%s", what, text).isBefore(deadline);
      Thread.sleep(50);
    }
  }

  @Override
  public void close() {
    processes.close();
  }
}
