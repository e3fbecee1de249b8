package synod.lab.workload;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.HttpAnswer;
import synod.cli.io.HttpNode;
import synod.cli.io.JsonOutput;
import synod.lab.history.Bytes;
import synod.lab.history.HistoryWriter;
import synod.lab.history.Invocation;
import synod.lab.history.Response;
import synod.lab.history.Seen;
import synod.lab.workload.Failover.Timeouts;

/**
 * A client that sends operations to random nodes, records and counts their outcomes, and retries on
 * another node after a timeout. A retried write carries the same session and sequence number, so it
 * takes effect at most once. The client runs one operation at a time and is not thread-safe.
 */
public final class StoreClient {
  private static final Duration SESSION_TTL = Duration.ofMinutes(10);
  private static final String GAVE_UP = "no answer in time";

  private final String name;
  private final Http http;
  private final HistoryWriter history;
  private final Acknowledged acknowledged;
  private final Tally tally;
  private final StoreRequests requests;
  private final Failover failover;

  private String session;
  private long sequence;

  /**
   * The number of the logical process that represents this client in the history. An operation with
   * an unknown outcome may still be running, so after such an operation the client continues as a
   * new process.
   */
  private int incarnation = 1;

  /**
   * The result of an operation.
   *
   * @param outcome the outcome; for a transaction, the outcome of its first operation
   * @param succeeded whether the operation received a definite response
   * @param node the last node used
   * @param slot the write's slot in the log; empty if unknown
   */
  public record Done(
      Tally.Kind kind,
      Response outcome,
      boolean succeeded,
      String node,
      String slot,
      long startNanos,
      long endNanos) {}

  public StoreClient(
      String name,
      Http http,
      HistoryWriter history,
      Acknowledged acknowledged,
      Tally tally,
      Timeouts timeouts,
      Random random) {
    this.name = name;
    this.http = http;
    this.history = history;
    this.acknowledged = acknowledged;
    this.tally = tally;
    this.requests = new StoreRequests(timeouts);
    this.failover = new Failover(http, timeouts, random);
  }

  public String name() {
    return name;
  }

  /** Performs a put or a delete through one of the given nodes. */
  public Done write(Invocation write, List<? extends HttpNode> at) {
    Tally.Kind kind = write instanceof Invocation.Put ? Tally.Kind.PUT : Tally.Kind.DELETE;
    return inSession(kind, List.of(write), at, node -> requests.write(node, write));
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
        Tally.Kind.TRANSACTION, operations, at, node -> requests.transaction(node, operations));
  }

  /** Performs a write, using the same session and sequence number for every attempt. */
  private Done inSession(
      Tally.Kind kind,
      List<Invocation> operations,
      List<? extends HttpNode> at,
      Function<HttpNode, HttpRequest.Builder> request) {
    sequence = session == null ? 1 : sequence + 1;
    Failover.Attempt attempt =
        node -> {
          if (session == null) {
            HttpAnswer opened = http.ask(requests.openSession(node, SESSION_TTL)).requireOk();
            session = JsonOutput.parse(opened.text()).path("session").asText();
          }
          return http.ask(
              request
                  .apply(node)
                  .header("Synod-Session", session)
                  .header("Synod-Sequence", Long.toString(sequence))
                  .header("Synod-Acknowledged", Long.toString(sequence - 1)));
        };
    Done done = perform(kind, operations, at, attempt);
    if (done.outcome() instanceof Response.Unknown) {
      incarnation++;
      session = null; // Abandon the session: its last write has an unknown outcome.
    }
    return done;
  }

  /** Performs a linearizable or stale read through one of the given nodes. */
  public Done read(Invocation read, List<? extends HttpNode> at) {
    return perform(Tally.Kind.GET, List.of(read), at, node -> http.ask(requests.read(node, read)));
  }

  /** Performs a linearizable read of a key through each of the nodes. */
  public void readEverywhere(Bytes key, List<? extends HttpNode> nodes) {
    nodes.forEach(node -> read(new Invocation.Get(key), List.of(node)));
  }

  private Done perform(
      Tally.Kind kind,
      List<Invocation> operations,
      List<? extends HttpNode> at,
      Failover.Attempt attempt) {
    long start = System.nanoTime();
    HttpNode first = failover.choose(at);
    List<Long> ids = invoke(operations, first);
    Failover.Answer answer = failover.ask(first, at, attempt);
    HttpAnswer response = answer.response();
    List<Response> outcomes =
        response == null
            ? Collections.nCopies(operations.size(), withoutResponse(kind))
            : outcomes(kind, operations, response);
    for (int i = 0; i < ids.size(); i++) {
      history.complete(ids.get(i), outcomes.get(i));
      if (outcomes.get(i) instanceof Response.Applied applied) {
        acknowledged.add(applied.revision(), operations.get(i));
      }
    }
    boolean succeeded = response != null && !(outcomes.get(0) instanceof Response.Unknown);
    long end = System.nanoTime();
    if (succeeded) {
      tally.succeeded(kind, start, end);
    } else {
      tally.failed(kind);
    }
    String slot = response == null ? "" : response.headers().firstValue("Synod-Slot").orElse("");
    return new Done(kind, outcomes.get(0), succeeded, answer.node().name(), slot, start, end);
  }

  private List<Long> invoke(List<Invocation> operations, HttpNode node) {
    String process = name + (incarnation > 1 ? "." + incarnation : "");
    List<Long> ids = new ArrayList<>();
    for (Invocation operation : operations) {
      ids.add(
          ids.isEmpty()
              ? history.invoke(process, node.name(), operation)
              : history.invoke(ids.get(0), process, node.name(), operation));
    }
    return ids;
  }

  private Response withoutResponse(Tally.Kind kind) {
    if (kind == Tally.Kind.GET) {
      return new Response.Refused(GAVE_UP);
    }
    return session == null
        ? new Response.Refused("no session could be opened in time")
        : new Response.Unknown(GAVE_UP);
  }

  private static List<Response> outcomes(
      Tally.Kind kind, List<Invocation> operations, HttpAnswer answer) {
    return switch (kind) {
      case GET -> List.of(ofRead(answer));
      case PUT, DELETE -> List.of(ofWrite(answer));
      case TRANSACTION -> ofTransaction(operations, answer);
    };
  }

  private static Response ofWrite(HttpAnswer answer) {
    return switch (answer.status()) {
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

  private static List<Response> ofTransaction(List<Invocation> operations, HttpAnswer answer) {
    if (answer.status() == 410) {
      return Collections.nCopies(operations.size(), new Response.Unknown("the session expired"));
    } else if (answer.status() != 200) {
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
                  : new Response.Refused("the transaction's condition failed"));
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
      return new Response.Unknown("the node could no longer read the key");
    }
    Bytes value = Bytes.of(JsonOutput.bytes(result.at("/entries/0/value64")));
    return new Response.Read(
        modRevision == 0 ? Seen.ABSENT : new Seen(value, modRevision), revision);
  }

  /** Returns the mod revision of the key in a transaction's read result. */
  private static long modRevision(JsonNode read) {
    if (read.path("more").asBoolean()) {
      return Response.UNREPORTED;
    }
    return read.path("entries").path(0).path("modRevision").asLong();
  }

  private static Response ofRead(HttpAnswer answer) {
    return switch (answer.status()) {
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

  /** Parses a body strictly, so that a malformed response is never recorded as an outcome. */
  private static JsonNode json(HttpAnswer answer) {
    try {
      return JsonOutput.parse(answer.text());
    } catch (IOException e) {
      throw unexpected(answer);
    }
  }

  private static long header(HttpAnswer answer, String name) {
    return answer.headers().firstValueAsLong(name).orElseThrow();
  }

  private static CommandFailedException unexpected(HttpAnswer answer) {
    return new CommandFailedException(
        answer.uri() + " answered " + answer.status() + ": " + answer.text());
  }
}
