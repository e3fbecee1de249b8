package synod.http.kv;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Parameters;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.KvLimits;
import synod.model.Principal;
import synod.model.Query;
import synod.model.Result;
import synod.model.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.service.ClientGateway;

/** Manages client sessions, in which a retried write is applied only once: {@code /v1/sessions}. */
public final class SessionHandler {
  public static final Set<String> OPEN_PARAMETERS = Set.of("ttl", "timeout");
  public static final Set<String> LIST_PARAMETERS =
      RequestOptions.readAnd(Set.of("client", "after", "limit"));
  public static final Set<String> PARAMETERS = Set.of("timeout");

  private static final Duration DEFAULT_TTL = Duration.ofMinutes(10);
  private static final int DEFAULT_LIMIT = 100;

  /** Memory for one session of a list and its JSON. */
  private static final int ENTRY_MEMORY = 1024;

  /**
   * The sequence number that closes a session. It is the highest possible, so the request needs
   * only the session ID, and it acknowledges all of the session's results.
   */
  private static final long LAST_SEQUENCE = Long.MAX_VALUE;

  private final ClientGateway gateway;
  private final Reads reads;
  private final Bodies bodies;
  private final RequestOptions options;

  public SessionHandler(ClientGateway gateway, Reads reads, Bodies bodies, RequestOptions options) {
    this.reads = reads;
    this.gateway = gateway;
    this.bodies = bodies;
    this.options = options;
  }

  /** The body of a request that opens a session; every field is optional. */
  public record Open(String ttl) {}

  /** A new session. */
  record Opened(String session, long ttlMillis) {}

  public CompletionStage<HttpResponse> open(HttpRequest request, RequestTarget target) {
    Duration fromQuery = target.duration("ttl");
    Duration timeout = options.timeout(request, target);
    return bodies.read(
        request,
        Bodies.MAX_JSON_BYTES,
        "the body",
        body -> {
          Command open =
              new Command.OpenSession(ttl(request, fromQuery, body).toMillis(), request.client());
          RequestOptions.check(KvLimits.check(open));
          return gateway
              .submit(request.principal(), new Operation.Write(open), null, timeout)
              .thenApply(SessionHandler::opened);
        });
  }

  /**
   * An open session.
   *
   * @param client the owner's IP address; null for a gateway's own session, or if unknown
   * @param node the node that opened it; null if unknown
   */
  record Shown(String session, String client, String node, long ttlMillis, long idleMillis) {
    static Shown of(Query.OpenSession session) {
      return new Shown(
          session.id().toString(),
          session.client().isEmpty() ? null : session.client(),
          session.node(),
          session.ttlMillis(),
          session.idleMillis());
    }
  }

  /**
   * @param next the {@code after} parameter for the next page; null on the last page
   */
  record Page(List<Shown> sessions, boolean more, String next, long revision) {
    static Page of(Query.SessionsAnswer answer) {
      List<Shown> sessions = answer.sessions().stream().map(Shown::of).toList();
      String last = answer.more() ? sessions.get(sessions.size() - 1).session() : null;
      return new Page(sessions, answer.more(), last, answer.revision());
    }
  }

  public CompletionStage<HttpResponse> list(HttpRequest request, RequestTarget target) {
    String client = target.text("client");
    String after = target.text("after");
    int limit = (int) target.number("limit", 1, KvLimits.MAX_LIST_LIMIT, DEFAULT_LIMIT);
    Query query =
        new Query.ListSessions(
            client == null ? "" : client,
            after == null ? null : RequestOptions.sessionId("query parameter after", after),
            limit);
    return reads.large(
        request,
        options.read(target, query),
        (long) ENTRY_MEMORY * limit,
        options.timeout(request, target),
        outcome -> {
          if (outcome instanceof Outcome.Answered answered
              && answered.answer() instanceof Query.SessionsAnswer page) {
            return CompletableFuture.completedFuture(Json.response(200, Page.of(page)));
          }
          throw Problems.of(outcome);
        });
  }

  public CompletionStage<HttpResponse> keepAlive(
      HttpRequest request, RequestTarget target, String id) {
    Request.Stamp stamp = options.session(request, RequestOptions.sessionId("the path", id));
    return done(
        request.principal(), new Command.KeepAlive(), stamp, options.timeout(request, target));
  }

  public CompletionStage<HttpResponse> close(HttpRequest request, RequestTarget target, String id) {
    SessionId session = RequestOptions.sessionId("the path", id);
    return done(
        request.principal(),
        new Command.CloseSession(),
        new Request.Stamp(session, LAST_SEQUENCE, LAST_SEQUENCE - 1),
        options.timeout(request, target));
  }

  private CompletionStage<HttpResponse> done(
      Principal client, Command command, Request.Stamp stamp, Duration timeout) {
    return gateway
        .submit(client, new Operation.Write(command), stamp, timeout)
        .thenApply(
            outcome -> {
              Outcome.Written written = Problems.written(outcome);
              if (!(written.result() instanceof Result.Done)) {
                throw Problems.of(written.result());
              }
              return HttpResponse.create().withStatus(204);
            });
  }

  private static Duration ttl(HttpRequest request, Duration fromQuery, byte[] body) {
    String fromBody = body.length == 0 ? null : Json.read(request, body, Open.class).ttl();
    if (fromBody != null && fromQuery != null) {
      throw Problem.invalid("give ttl as a query parameter or in the body, not both");
    }
    if (fromBody != null) {
      return Parameters.duration("field ttl", fromBody);
    }
    return fromQuery == null ? DEFAULT_TTL : fromQuery;
  }

  private static HttpResponse opened(Outcome outcome) {
    Outcome.Written written = Problems.written(outcome);
    if (!(written.result() instanceof Result.SessionOpened opened)) {
      throw Problems.of(written.result());
    }
    String id = opened.session().toString();
    return Json.response(201, new Opened(id, opened.ttlMillis()))
        .addHeader("Location", "/v1/sessions/" + id);
  }
}
