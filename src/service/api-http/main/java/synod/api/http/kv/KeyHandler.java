package synod.api.http.kv;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.api.http.io.Bodies;
import synod.api.http.io.Conditions;
import synod.api.http.io.HttpErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.request.Outcome;
import synod.model.request.Request;

/**
 * Requests for one key: {@code GET}, {@code PUT} and {@code DELETE} of {@code /v1/kv/KEY}. The key
 * is the rest of the path, slashes included, percent-decoded to bytes; the value is the body. A
 * write is proposed only after its limits are checked.
 */
public final class KeyHandler {
  public static final String PREFIX = "/v1/kv/";

  private static final Set<String> GET_PARAMETERS = RequestOptions.readAnd("revision");

  private final Store store;
  private final Writes writes;
  private final Bodies bodies;
  private final RequestOptions options;

  public KeyHandler(Store store, Writes writes, Bodies bodies, RequestOptions options) {
    this.store = store;
    this.writes = writes;
    this.bodies = bodies;
    this.options = options;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    byte[] key = PercentEncoding.decodePath(target.path().substring(PREFIX.length()));
    if (key.length == 0) {
      throw Problem.invalid("the key is empty; keys are listed at /v1/kv");
    }
    return switch (request.method()) {
      case "GET", "HEAD" ->
          bodies.withoutBody(request, () -> get(request, target.only(GET_PARAMETERS), key));
      case "PUT" -> put(request, target.only(Set.of("lease", "prev", "timeout")), key);
      case "DELETE" ->
          bodies.withoutBody(
              request, () -> delete(request, target.only(Set.of("prev", "timeout")), key));
      default ->
          throw new Problem(
                  Problem.Type.METHOD_NOT_ALLOWED, "a key takes GET, HEAD, PUT and DELETE")
              .withHeader("Allow", "GET, HEAD, PUT, DELETE");
    };
  }

  private CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target, byte[] key) {
    long revision = target.number("revision", 0, Long.MAX_VALUE, Query.Range.LATEST);
    Query query = new Query.Range(Selection.all(KeyRange.of(key)), revision);
    return store
        .read(request, options.read(target, query), options.timeout(request, target))
        .key(
            outcome -> {
              Query.RangeAnswer range =
                  HttpErrorMapper.answer(outcome, Query.RangeAnswer.class, revision);
              KeyValue found = range.entries().isEmpty() ? null : range.entries().get(0);
              return found(request, new Query.KeyAnswer(found, range.readAt()), outcome);
            })
        .thenApply(HttpResponse::of);
  }

  private CompletionStage<HttpResponse> put(HttpRequest request, RequestTarget target, byte[] key) {

    Command.Condition condition = Conditions.ofWrite(request);
    if (request.header("Content-Range") != null) {
      // The part would replace the whole value (RFC 9110 §14.5).
      throw Problem.invalid("a PUT does not take the header Content-Range: send the whole value");
    }
    boolean prev = target.flag("prev");
    Request.Stamp session = options.session(request);
    Duration timeout = options.timeout(request, target);
    String named = target.text("lease");
    long lease = named == null ? 0 : LeaseId.parse("query parameter lease", named);
    request.exchange().scope().setTimeout(timeout);
    return bodies.read(
        request,
        bodies.limits().maxBytes(),
        "the value",
        value ->
            write(
                request,
                new Command.Put(key, value, condition, prev, lease),
                prev,
                session,
                timeout));
  }

  private CompletionStage<HttpResponse> delete(
      HttpRequest request, RequestTarget target, byte[] key) {
    boolean prev = target.flag("prev");
    Command delete = new Command.Delete(key, Conditions.ofWrite(request), prev);
    return write(request, delete, prev, options.session(request), options.timeout(request, target));
  }

  private CompletionStage<HttpResponse> write(
      HttpRequest request,
      Command command,
      boolean prev,
      Request.@Nullable Stamp session,
      Duration timeout) {
    if (!prev) {
      return writes
          .submit(request, command, session, timeout, Result.Applied.class)
          .thenApply(done -> written(done, false));
    }
    RequestOptions.check(KvLimits.check(command));
    return store
        .writeWithPrevious(
            request,
            command,
            session,
            timeout,
            outcome -> written(Writes.written(outcome, Result.Applied.class), true))
        .thenApply(HttpResponse::of);
  }

  private static HttpResponse found(HttpRequest request, Query.KeyAnswer answer, Outcome outcome) {
    long appliedSlot = ((Outcome.Answered) outcome).appliedSlot();
    KeyValue found = answer.found();
    if (found == null) {
      throw new Problem(
              Problem.Type.KEY_NOT_FOUND,
              "the key does not exist at the store's revision " + answer.revision())
          .with("revision", answer.revision())
          .withHeader("Synod-Store-Revision", Long.toString(answer.revision()))
          .withHeader("Synod-Applied-Slot", Long.toString(appliedSlot));
    }
    HttpResponse response =
        HttpResponse.create()
            .addHeader("ETag", Conditions.tag(found.modRevision()))
            .addHeader("Synod-Create-Revision", found.createRevision())
            .addHeader("Synod-Version", found.version())
            .addHeader("Synod-Store-Revision", answer.revision())
            .addHeader("Synod-Applied-Slot", appliedSlot)
            .addHeader("Cache-Control", "no-cache")
            // Keeps browsers from displaying a value as a web page.
            .addHeader("X-Content-Type-Options", "nosniff");
    if (found.lease() != 0) {
      response.addHeader("Synod-Lease", LeaseId.text(found.lease()));
    }
    return Conditions.holds(request, found.modRevision())
        ? response.withStatus(304)
        : response.withEntity(HttpResponse.BYTES, found.value());
  }

  private static HttpResponse written(Writes.Written<Result.Applied> written, boolean prev) {
    Result.Applied applied = written.result();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("revision", applied.revision());
    if (applied.version() > 0) {
      body.put("version", applied.version());
    }
    if (prev) {
      body.put("previous", applied.previous() == null ? null : KeyJson.of(applied.previous()));
    }
    HttpResponse response =
        written.response(applied.version() == 1 ? 201 : 200, body, applied.revision());
    return applied.version() > 0
        ? response.addHeader("ETag", Conditions.tag(applied.revision()))
        : response;
  }
}
