package synod.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.Address;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.model.request.Outcome.Reason;

/**
 * {@code watch}: prints each change once, in revision order. If its node fails, it resumes on
 * another node after the last printed change.
 */
@Command(
    name = "watch",
    sortOptions = false,
    description = {
      "Print the changes of keys that begin with a prefix as they happen, until Ctrl-C.",
      "One line per change: revision, put or delete, key and value, separated by tabs. With --json each"
          + " is one JSON object."
    },
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {
      "0:--count changes were printed, or Ctrl-C in the console",
      "1:no node could be watched, or the changes asked for are compacted",
      "2:wrong usage"
    })
public final class WatchCommand extends StoreCommand {
  /** Timeout for a silent node. Nodes send a heartbeat every 10 s. */
  private static final Duration SILENCE = Duration.ofSeconds(25);

  private static final Duration PAUSE = Duration.ofMillis(200);

  @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", defaultValue = "")
  private String prefix;

  @Option(
      names = "--from",
      paramLabel = "REVISION",
      description = "The first revision to print (otherwise only new changes).")
  private Long from;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many changes.")
  private long count;

  /** The next revision to print; 0 while unknown. */
  private long next;

  private long printed;
  private String trouble = "";

  /** When the command gives up if it still cannot connect to any node. */
  private long deadline;

  public WatchCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    if (from != null && from < 1) {
      throw new UsageException("--from takes a revision, which is at least 1, not " + from);
    }
    next = from == null ? 0 : from;
    deadline = System.nanoTime() + timeout().toNanos();
    try {
      while (true) {
        for (Address node : access().nodes().gatewaysInTurn()) {
          if (watch(node)) {
            return ExitCode.OK;
          }
        }
        if (System.nanoTime() - deadline > 0) {
          throw new RefusedException(Reason.UNAVAILABLE, "no node can be watched: " + trouble);
        }
        TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
      }
    } catch (InterruptedException e) {
      // Ctrl-C in the console is the normal way to stop.
      return ExitCode.OK;
    }
  }

  /**
   * Prints a node's stream of changes until it ends. Returns true once {@code --count} is reached.
   */
  private boolean watch(Address node) throws InterruptedException {
    EventLines lines = new EventLines();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
            node.uri(
                "/v1/watch?prefix="
                    + Text.percentEncoded(Text.utf8(prefix))
                    + (next > 0 ? "&from=" + next : "")));
    CompletableFuture<HttpResponse<String>> response =
        access().nodes().stream(node, request, lines);
    response.whenComplete(
        (answer, failure) -> {
          // A successful response may complete while lines are buffered. The subscriber is notified
          // of their end separately.
          if (failure != null || answer.statusCode() != 200) {
            lines.end();
          }
        });
    try {
      String event = "";
      for (Optional<String> line = lines.next(SILENCE);
          line.isPresent();
          line = lines.next(SILENCE)) {
        if (!trouble.isEmpty()) {
          say(trouble + "; continues at " + node.name());
          trouble = "";
        }
        deadline = System.nanoTime() + timeout().toNanos();
        String text = line.get();
        if (text.startsWith("event: ")) {
          event = text.substring("event: ".length());
        } else if (text.startsWith("data: ")
            && take(event, (ObjectNode) JsonOutput.parse(text.substring("data: ".length())))) {
          return true;
        }
      }
      trouble =
          node.name()
              + ": "
              + (lines.isOver()
                  ? whyEnded(response)
                  : "nothing received for " + SILENCE.toSeconds() + " s");
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("node " + node.name() + " sent invalid JSON", e);
    } finally {
      lines.cancel();
      response.cancel(true);
    }
  }

  /**
   * @param response already complete, or about to complete
   */
  private String whyEnded(CompletableFuture<HttpResponse<String>> response) {
    HttpResponse<String> answer;
    try {
      answer = response.join();
    } catch (CompletionException e) {
      return "can't be reached, or the connection broke";
    }
    if (answer.statusCode() == 200) {
      return "ended the stream";
    }
    String problem = problem(answer);
    if (answer.statusCode() < 500) {
      throw new RefusedException(Reason.INVALID, problem);
    }
    return problem;
  }

  private String problem(HttpResponse<String> answer) {
    try {
      JsonNode detail = JsonOutput.parse(answer.body()).path("detail");
      return detail.asText("answered " + answer.statusCode());
    } catch (IOException e) {
      return "answered " + answer.statusCode();
    }
  }

  /** Handles one event. Returns true once {@code --count} is reached. */
  private boolean take(String event, ObjectNode data) throws IOException {
    long revision = data.path("revision").asLong();
    if (event.equals("compacted")) {
      throw new RefusedException(
          Reason.INVALID,
          "changes up to revision "
              + data.path("compacted").asText()
              + " were compacted; the last one seen is "
              + (next - 1));
    }
    next = revision + 1;
    if (event.equals("progress")) {
      return false;
    }
    streams().line(wantsJson() ? JsonOutput.change(data).toString() : line(event, data));
    printed++;
    return printed == count;
  }

  private static String line(String event, JsonNode data) throws IOException {
    String key = Text.printable(data.path("key64").binaryValue());
    String head = data.path("revision").asText() + "\t" + event + "\t" + key;
    return event.equals("put")
        ? head + "\t" + Text.printable(data.path("value64").binaryValue())
        : head;
  }
}
