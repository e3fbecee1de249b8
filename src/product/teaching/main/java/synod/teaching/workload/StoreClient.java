package synod.teaching.workload;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.ProblemJson;
import synod.api.http.kv.SessionHandler;
import synod.checker.history.Bytes;
import synod.checker.history.HistoryWriter;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.Response;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.http.HttpNode;
import synod.cli.io.CommandFailedException;
import synod.teaching.workload.FailoverSender.Timeouts;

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
  private final OperationTally tally;
  private final StoreRequests requests;
  private final FailoverSender failover;

  private @Nullable String session;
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
   * @param succeeded whether the operation received a definite response
   */
  public record Done(Response outcome, boolean succeeded, long endNanos) {}

  public StoreClient(
      String name,
      Http http,
      HistoryWriter history,
      Acknowledged acknowledged,
      OperationTally tally,
      Timeouts timeouts,
      Random random) {
    this.name = name;
    this.http = http;
    this.history = history;
    this.acknowledged = acknowledged;
    this.tally = tally;
    this.requests = new StoreRequests(timeouts);
    this.failover = new FailoverSender(http, timeouts, random);
  }

  public String name() {
    return name;
  }

  /**
   * Performs a put or a delete through one of the given nodes. Every attempt has the same session
   * and sequence number.
   */
  public Done write(Invocation write, List<? extends HttpNode> at) {
    OperationTally.Kind kind =
        write instanceof Invocation.Put ? OperationTally.Kind.PUT : OperationTally.Kind.DELETE;
    sequence = session == null ? 1 : sequence + 1;
    FailoverSender.Attempt attempt =
        node -> {
          if (session == null) {
            HttpAnswer opened = http.ask(requests.openSession(node, SESSION_TTL)).requireOk();
            session = opened.read(SessionHandler.Opened.class).session();
          }
          return http.ask(
              requests
                  .write(node, write)
                  .header("Synod-Session", session)
                  .header("Synod-Sequence", Long.toString(sequence))
                  .header("Synod-Acknowledged", Long.toString(sequence - 1)));
        };
    Done done = perform(kind, write, at, attempt);
    if (done.outcome() instanceof Response.Unknown) {
      incarnation++;
      session = null; // Abandon the session: its last write has an unknown outcome.
    }
    return done;
  }

  /** Performs a linearizable or stale read through one of the given nodes. */
  public Done read(Invocation read, List<? extends HttpNode> at) {
    return perform(OperationTally.Kind.GET, read, at, node -> http.ask(requests.read(node, read)));
  }

  /** Performs a linearizable read of a key through each of the nodes. */
  public void readEverywhere(Bytes key, List<? extends HttpNode> nodes) {
    nodes.forEach(node -> read(new Invocation.Get(key), List.of(node)));
  }

  private Done perform(
      OperationTally.Kind kind,
      Invocation operation,
      List<? extends HttpNode> at,
      FailoverSender.Attempt attempt) {
    long start = System.nanoTime();
    HttpNode first = failover.choose(at);
    String process = name + (incarnation > 1 ? "." + incarnation : "");
    long id = history.invoke(process, first.name(), operation);
    FailoverSender.FinalResponse answer = failover.ask(first, at, attempt);
    HttpAnswer response = answer.response();
    Response outcome =
        response == null
            ? withoutResponse(kind)
            : kind == OperationTally.Kind.GET ? ofRead(response) : ofWrite(response);
    history.complete(id, outcome);
    if (outcome instanceof Response.Applied applied) {
      acknowledged.add(applied.revision(), operation);
    }
    boolean succeeded = response != null && !(outcome instanceof Response.Unknown);
    long end = System.nanoTime();
    if (succeeded) {
      tally.succeeded(kind, start, end);
    } else {
      tally.failed(kind);
    }
    return new Done(outcome, succeeded, end);
  }

  private Response withoutResponse(OperationTally.Kind kind) {
    if (kind == OperationTally.Kind.GET) {
      return new Response.Refused(GAVE_UP);
    }
    return session == null
        ? new Response.Refused("no session could be opened in time")
        : new Response.Unknown(GAVE_UP);
  }

  private static Response ofWrite(HttpAnswer answer) {
    return switch (answer.status()) {
      case 200, 201 -> new Response.Applied(header(answer, "Synod-Revision"));
      case 404 -> new Response.NotFound();
      case 412 ->
          new Response.ConditionFailed(requireNonNullElse(problem(answer).currentRevision(), 0L));
      case 410 -> new Response.Unknown("the session expired");
      default -> throw unexpected(answer);
    };
  }

  private static Response ofRead(HttpAnswer answer) {
    return switch (answer.status()) {
      case 200 -> {
        String tag = answer.headers().firstValue("ETag").orElseThrow();
        yield new Response.Read(
            new ObservedKey(Bytes.of(answer.body()), Long.parseLong(tag.replace("\"", ""))),
            header(answer, "Synod-Store-Revision"));
      }
      case 404 -> new Response.Read(ObservedKey.ABSENT, header(answer, "Synod-Store-Revision"));
      default -> throw unexpected(answer);
    };
  }

  /** Parses a body strictly, so that a malformed response is never recorded as an outcome. */
  private static ProblemJson problem(HttpAnswer answer) {
    try {
      return answer.read(ProblemJson.class);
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
