package synod.lab.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.cli.io.CommandFailedException;
import synod.cli.io.HttpNode;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.history.Recorder;
import synod.lab.history.Response;
import synod.lab.history.Seen;
import synod.lab.workload.Failover.Timeouts;

/**
 * One client: sends operations to random nodes, records them with their outcomes, and retries at
 * another node after a timeout. A retried write carries the same session and sequence number, so it
 * takes effect at most once. Runs one operation at a time and is not thread-safe.
 */
public final class StoreClient {
  private static final Duration SESSION_TTL = Duration.ofMinutes(10);
  private static final String GAVE_UP = "no answer in time";

  private final ObjectMapper json = new ObjectMapper();
  private final String name;
  private final NodeHttp http;
  private final Recorder recorder;
  private final Acknowledged acknowledged;
  private final Timeouts timeouts;
  private final Failover failover;

  private String session;
  private long sequence;

  /**
   * Number of the client's current process in the history. An operation of unknown outcome may
   * still be running, so the client continues as a new process.
   */
  private int incarnation = 1;

  /**
   * Result of an operation.
   *
   * @param outcome for a transaction, that of its first operation
   * @param succeeded whether it got a definite answer
   * @param node the last node used
   * @param slot the write's slot in the log; empty if unknown
   */
  public record Done(
      Response outcome,
      boolean succeeded,
      String node,
      String slot,
      long startNanos,
      long endNanos) {
    public long micros() {
      return (endNanos - startNanos) / 1_000;
    }
  }

  public StoreClient(
      String name,
      NodeHttp http,
      Recorder recorder,
      Acknowledged acknowledged,
      Timeouts timeouts,
      Random random) {
    this.name = name;
    this.http = http;
    this.recorder = recorder;
    this.acknowledged = acknowledged;
    this.timeouts = timeouts;
    this.failover = new Failover(timeouts, random);
  }

  /**
   * Performs a put or a delete.
   *
   * @param at the nodes to choose from
   */
  public Done write(Invocation write, List<? extends HttpNode> at) {
    return inSession(
        List.of(write),
        at,
        (node, stamp) -> http.write(node, write, stamp, timeouts.attempt()),
        answer -> List.of(ofWrite(answer)));
  }

  /**
   * Performs several operations in one transaction: either puts and deletes, or linearizable reads.
   *
   * @param operations operations on distinct keys; only the first may have a condition, in which
   *     case it must be a put and the condition guards the whole transaction
   * @param at the nodes to choose from
   */
  public Done transact(List<Invocation> operations, List<? extends HttpNode> at) {
    return inSession(
        operations,
        at,
        (node, stamp) -> http.transact(node, operations, stamp, timeouts.attempt()),
        answer -> ofTransaction(operations, answer));
  }

  private interface StampedAttempt {
    HttpResponse<byte[]> at(HttpNode node, NodeHttp.Stamp stamp) throws IOException;
  }

  private Done inSession(
      List<Invocation> operations,
      List<? extends HttpNode> at,
      StampedAttempt attempt,
      Function<HttpResponse<byte[]>, List<Response>> reading) {
    NodeHttp.Stamp[] stamp = {null};
    Done done =
        perform(
            operations,
            at,
            node -> {
              if (session == null) {
                session = http.openSession(node, SESSION_TTL, timeouts.attempt());
                sequence = 0;
              }
              if (stamp[0] == null) {
                stamp[0] = new NodeHttp.Stamp(session, ++sequence);
              }
              return attempt.at(node, stamp[0]);
            },
            reading,
            () ->
                stamp[0] == null
                    ? new Response.Refused("no session could be opened in time")
                    : new Response.Unknown(GAVE_UP));
    if (done.outcome() instanceof Response.Unknown) {
      incarnation++;
      session = null; // the outcome of its last sequence number is unknown
    }
    return done;
  }

  /**
   * Performs a linearizable or stale read.
   *
   * @param at the nodes to choose from
   */
  public Done read(Invocation read, List<? extends HttpNode> at) {
    return perform(
        List.of(read),
        at,
        node -> http.read(node, read, timeouts.attempt()),
        answer -> List.of(ofRead(answer)),
        () -> new Response.Refused(GAVE_UP));
  }

  /**
   * @param reading extracts each operation's outcome from the response
   * @param otherwise the outcome of every operation if there is no response
   */
  private Done perform(
      List<Invocation> operations,
      List<? extends HttpNode> at,
      Failover.Attempt attempt,
      Function<HttpResponse<byte[]>, List<Response>> reading,
      Supplier<Response> otherwise) {
    long start = System.nanoTime();
    HttpNode first = failover.choose(at);
    List<Long> ids = invoke(operations, first);
    Failover.Answer answer = failover.ask(first, at, attempt);
    HttpResponse<byte[]> response = answer.response();
    List<Response> outcomes =
        response == null
            ? Collections.nCopies(operations.size(), otherwise.get())
            : reading.apply(response);
    for (int i = 0; i < ids.size(); i++) {
      recorder.complete(ids.get(i), outcomes.get(i));
      if (outcomes.get(i) instanceof Response.Applied applied) {
        acknowledged.add(applied.revision(), operations.get(i));
      }
    }
    return new Done(
        outcomes.get(0),
        response != null && !(outcomes.get(0) instanceof Response.Unknown),
        answer.node().name(),
        response == null ? "" : response.headers().firstValue("Synod-Slot").orElse(""),
        start,
        System.nanoTime());
  }

  private List<Long> invoke(List<Invocation> operations, HttpNode node) {
    String process = name + (incarnation > 1 ? "." + incarnation : "");
    List<Long> ids = new ArrayList<>();
    for (Invocation operation : operations) {
      ids.add(
          ids.isEmpty()
              ? recorder.invoke(process, node.name(), operation)
              : recorder.invokeWith(ids.get(0), process, node.name(), operation));
    }
    return ids;
  }

  private Response ofWrite(HttpResponse<byte[]> answer) {
    return switch (answer.statusCode()) {
      case 200, 201 -> new Response.Applied(header(answer, "Synod-Revision"));
      case 404 -> new Response.NotFound();
      case 412 -> {
        JsonNode revision = json(answer).path("currentRevision");
        yield new Response.ConditionFailed(revision.isNull() ? 0 : revision.asLong());
      }
      case 410 -> new Response.Unknown("the session expired");
      default -> throw unexpected(answer);
    };
  }

  private List<Response> ofTransaction(List<Invocation> operations, HttpResponse<byte[]> answer) {
    if (answer.statusCode() == 410) {
      return Collections.nCopies(operations.size(), new Response.Unknown("the session expired"));
    } else if (answer.statusCode() != 200) {
      throw unexpected(answer);
    }
    JsonNode body = json(answer);
    List<Response> outcomes = new ArrayList<>();
    for (Invocation operation : operations) {
      outcomes.add(
          body.path("succeeded").asBoolean()
              ? ofStep(operation, body, body.path("results").path(outcomes.size()))
              : outcomes.isEmpty()
                  ? new Response.ConditionFailed(modRevision(body.path("results").path(0)))
                  : new Response.Refused("the first one's condition failed"));
    }
    return outcomes;
  }

  private static Response ofStep(Invocation operation, JsonNode body, JsonNode result) {
    long revision = body.path("revision").asLong();
    if (operation instanceof Invocation.Put) {
      return new Response.Applied(revision);
    } else if (operation instanceof Invocation.Delete) {
      return result.path("deleted").asInt() == 0
          ? new Response.NotFound()
          : new Response.Applied(revision);
    }
    long modRevision = modRevision(result);
    if (modRevision == Response.UNREPORTED) {
      return new Response.Unknown("the node couldn't read it any more");
    }
    return new Response.Read(
        modRevision == 0 ? Seen.ABSENT : new Seen(value(result), modRevision), revision);
  }

  /** The mod revision of the key that a transaction read. */
  private static long modRevision(JsonNode read) {
    if (read.path("more").asBoolean()) {
      return Response.UNREPORTED;
    }
    return read.path("entries").path(0).path("modRevision").asLong();
  }

  private static Bytes value(JsonNode read) {
    try {
      return Bytes.of(read.path("entries").path(0).path("value64").binaryValue());
    } catch (IOException e) {
      throw new IllegalStateException("not in base64: " + read, e);
    }
  }

  private static Response ofRead(HttpResponse<byte[]> answer) {
    return switch (answer.statusCode()) {
      case 200 -> {
        String tag = answer.headers().firstValue("ETag").orElseThrow();
        yield new Response.Read(
            new Seen(Bytes.of(answer.body()), Long.parseLong(tag.replace("\"", ""))),
            header(answer, "Synod-Store-Revision"));
      }
      case 404 -> new Response.Read(Seen.ABSENT, header(answer, "Synod-Store-Revision"));
      default -> throw unexpected(answer);
    };
  }

  private JsonNode json(HttpResponse<byte[]> answer) {
    try {
      return json.readTree(answer.body());
    } catch (IOException e) {
      throw unexpected(answer);
    }
  }

  private static long header(HttpResponse<byte[]> answer, String name) {
    return answer.headers().firstValueAsLong(name).orElseThrow();
  }

  private static CommandFailedException unexpected(HttpResponse<byte[]> answer) {
    return new CommandFailedException(
        answer.uri()
            + " answered "
            + answer.statusCode()
            + ": "
            + new String(answer.body(), StandardCharsets.UTF_8));
  }
}
