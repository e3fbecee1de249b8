package synod.api.http.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Parameters;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Request;

/** Manages client sessions, in which a retried write is applied only once: {@code /v1/sessions}. */
public final class SessionHandler {

  private static final Duration DEFAULT_TTL = Duration.ofMinutes(10);

  private final Store store;
  private final Writes writes;
  private final Bodies bodies;
  private final RequestOptions options;

  public SessionHandler(Store store, Writes writes, Bodies bodies, RequestOptions options) {
    this.store = store;
    this.writes = writes;
    this.bodies = bodies;
    this.options = options;
  }

  /** The body of a request that opens a session; every field is optional. */
  public record Open(@Nullable String ttl) {}

  /** A new session. */
  public record Opened(String session, long ttlMillis) {}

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
          return writes
              .submit(request, open, null, timeout, Result.SessionOpened.class)
              .thenApply(done -> opened(done.result()));
        });
  }

  /**
   * An open session.
   *
   * @param client the owner's IP address; null for a gateway's own session, or if unknown
   * @param node the node that opened it; null if unknown
   * @param results the number of results that it keeps for retries, including skipped sequence
   *     numbers
   */
  public record SessionJson(
      String session,
      @Nullable String client,
      @Nullable String node,
      long ttlMillis,
      long idleMillis,
      long results) {
    static SessionJson of(Query.OpenSession session) {
      return new SessionJson(
          session.id().toString(),
          session.client().isEmpty() ? null : session.client(),
          session.node(),
          session.ttlMillis(),
          session.idleMillis(),
          session.results());
    }
  }

  /**
   * @param next the {@code after} parameter for the next page; null on the last page
   */
  public record Page(
      List<SessionJson> sessions, boolean more, @Nullable String next, long revision) {
    static Page of(Query.SessionsAnswer answer) {
      List<SessionJson> sessions = answer.sessions().stream().map(SessionJson::of).toList();
      String last = answer.more() ? sessions.get(sessions.size() - 1).session() : null;
      return new Page(sessions, answer.more(), last, answer.revision());
    }
  }

  public CompletionStage<HttpResponse> list(HttpRequest request, RequestTarget target) {
    String client = target.text("client");
    String after = target.text("after");
    int limit = RequestOptions.limit(target);
    Query query =
        new Query.ListSessions(
            client == null ? "" : client,
            after == null ? null : RequestOptions.sessionId("query parameter after", after),
            limit);
    Operation.Read read = options.read(target, query);
    Duration timeout = options.timeout(request, target);
    return store
        .read(request, read, timeout)
        .page(
            timeout,
            outcome ->
                Json.response(
                    200, Page.of(HttpErrorMapper.answer(outcome, Query.SessionsAnswer.class))))
        .thenApply(HttpResponse::of);
  }

  public CompletionStage<HttpResponse> keepAlive(HttpRequest request, RequestTarget target) {
    return submit(request, target, new Command.KeepAlive(), options.session(request, id(target)));
  }

  public CompletionStage<HttpResponse> close(HttpRequest request, RequestTarget target) {
    Request.Stamp last =
        new Request.Stamp(id(target), KvLimits.CLOSING_SEQUENCE, KvLimits.CLOSING_SEQUENCE - 1);
    return submit(request, target, new Command.CloseSession(), last);
  }

  private static SessionId id(RequestTarget target) {
    return RequestOptions.sessionId("the path", target.wildcard());
  }

  private CompletionStage<HttpResponse> submit(
      HttpRequest request, RequestTarget target, Command command, Request.Stamp stamp) {
    return writes
        .submit(request, command, stamp, options.timeout(request, target), Result.Done.class)
        .thenApply(done -> HttpResponse.create().withStatus(204));
  }

  private static Duration ttl(HttpRequest request, @Nullable Duration fromQuery, byte[] body) {
    String fromBody = body.length == 0 ? null : Json.read(request, body, Open.class).ttl();
    if (fromBody != null && fromQuery != null) {
      throw Problem.invalid("give ttl as a query parameter or in the body, not both");
    }
    if (fromBody != null) {
      return Parameters.duration("field ttl", fromBody);
    }
    return fromQuery == null ? DEFAULT_TTL : fromQuery;
  }

  private static HttpResponse opened(Result.SessionOpened opened) {
    String id = opened.session().toString();
    return Json.response(201, new Opened(id, opened.ttlMillis()))
        .addHeader("Location", "/v1/sessions/" + id);
  }
}
