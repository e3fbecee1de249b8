package synod.http.kv;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import synod.http.io.Bodies;
import synod.http.io.Conditions;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.PercentEncoding;
import synod.http.io.Problem;
import synod.http.io.Problems;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.Selection;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.service.ClientGateway;
import synod.server.MemoryBudget;

/**
 * Requests for one key: {@code GET}, {@code PUT} and {@code DELETE} of {@code /v1/kv/KEY}. The key
 * is the rest of the path, slashes included, percent-decoded to bytes; the value is the body. A
 * write is proposed only after its limits are checked.
 */
public final class KeyHandler {
  public static final String PREFIX = "/v1/kv/";

  private static final Set<String> PARAMETERS = RequestOptions.readAnd(Set.of("revision"));

  private final ClientGateway gateway;
  private final Reads reads;

  /** The memory budget for the previous values that writes return. */
  private final MemoryBudget previous;

  private final Bodies bodies;
  private final RequestOptions options;

  public KeyHandler(
      ClientGateway gateway,
      Reads reads,
      MemoryBudget previous,
      Bodies bodies,
      RequestOptions options) {
    this.previous = previous;
    this.gateway = gateway;
    this.reads = reads;
    this.bodies = bodies;
    this.options = options;
  }

  /**
   * @throws Problem if the request is invalid
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    byte[] key = PercentEncoding.decodePath(target.path().substring(PREFIX.length()));
    if (key.length == 0) {
      throw Problem.invalid("the key is empty; keys are listed at /v1/kv");
    }
    if (key.length > KvLimits.MAX_KEY_BYTES) {
      throw new Problem(
              Problem.Type.KEY_TOO_LONG,
              "the key has " + key.length + " bytes; at most " + KvLimits.MAX_KEY_BYTES)
          .with("limit", KvLimits.MAX_KEY_BYTES);
    }
    if (request.isRead()) {
      return get(request, target.only(PARAMETERS), key);
    }
    if (request.method().equals("PUT")) {
      return put(request, target.only(Set.of("lease", "prev", "timeout")), key);
    }
    if (request.method().equals("DELETE")) {
      return delete(request, target.only(Set.of("prev", "timeout")), key);
    }
    throw new Problem(Problem.Type.METHOD_NOT_ALLOWED, "a key takes GET, HEAD, PUT and DELETE")
        .withHeader("Allow", "GET, HEAD, PUT, DELETE");
  }

  private CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target, byte[] key) {
    Duration timeout = options.timeout(request, target);
    if (target.has("revision")) {
      return getPast(request, target, key, timeout);
    }
    Operation read = options.read(target, new Query.Get(key, Reads.SMALL));
    return reads
        .small(request, read, timeout)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Answered answered
                        && answered.answer() instanceof Query.LargeValue large
                    ? reads.from(
                        request,
                        new Query.Get(key),
                        large.revision(),
                        KvLimits.MAX_VALUE_BYTES,
                        timeout,
                        whole -> answer(request, whole))
                    : answer(request, outcome));
  }

  private CompletionStage<HttpResponse> getPast(
      HttpRequest request, RequestTarget target, byte[] key, Duration timeout) {
    long revision = target.number("revision", 0, Long.MAX_VALUE, 0);
    Query past = new Query.Range(Selection.all(KeyRange.of(key)), revision);
    return reads.large(
        request,
        options.read(target, past),
        KvLimits.MAX_VALUE_BYTES,
        timeout,
        outcome -> {
          if (outcome instanceof Outcome.Answered answered
              && answered.answer() instanceof Query.RangeAnswer range) {
            KeyValue found = range.entries().isEmpty() ? null : range.entries().get(0);
            Query.Answer answer = new Query.KeyAnswer(found, range.readAt());
            return answer(request, new Outcome.Answered(answer, answered.appliedSlot()));
          }
          throw Problems.of(outcome, revision);
        });
  }

  private static CompletionStage<HttpResponse> answer(HttpRequest request, Outcome outcome) {
    if (outcome instanceof Outcome.Answered answered
        && answered.answer() instanceof Query.KeyAnswer answer) {
      return CompletableFuture.completedFuture(found(request, answer, answered.appliedSlot()));
    }
    throw Problems.of(outcome);
  }

  private CompletionStage<HttpResponse> put(HttpRequest request, RequestTarget target, byte[] key) {
    Command.Condition condition = Conditions.ofWrite(request);
    boolean prev = target.flag("prev");
    Request.Stamp session = options.session(request);
    Duration timeout = options.timeout(request, target);
    String named = target.text("lease");
    long lease = named == null ? 0 : LeaseId.parse("query parameter lease", named);
    RequestOptions.check(KvLimits.check(new Command.Delete(key, condition, prev)));
    return bodies.read(
        request,
        KvLimits.MAX_VALUE_BYTES,
        "the value",
        body ->
            write(
                request,
                new Command.Put(key, body, condition, prev, lease),
                prev,
                session,
                timeout));
  }

  private CompletionStage<HttpResponse> delete(
      HttpRequest request, RequestTarget target, byte[] key) {
    boolean prev = target.flag("prev");
    Command delete = new Command.Delete(key, Conditions.ofWrite(request), prev);
    RequestOptions.check(KvLimits.check(delete));
    Request.Stamp session = options.session(request);
    return write(request, delete, prev, session, options.timeout(request, target));
  }

  private CompletionStage<HttpResponse> write(
      HttpRequest request, Command command, boolean prev, Request.Stamp session, Duration timeout) {
    Supplier<CompletionStage<HttpResponse>> answer =
        () ->
            gateway
                .submit(request.principal(), new Operation.Write(command), session, timeout)
                .thenApply(outcome -> written(outcome, prev));
    // Memory is reserved before the write, because the previous value may be large and arrives with
    // the result whether or not memory is available.
    return prev
        ? HttpResponse.within(previous, request, KvLimits.MAX_VALUE_BYTES, timeout, answer)
        : answer.get();
  }

  private static HttpResponse found(HttpRequest request, Query.KeyAnswer answer, long appliedSlot) {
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

  private static HttpResponse written(Outcome outcome, boolean prev) {
    Outcome.Written written = Problems.written(outcome);
    if (!(written.result() instanceof Result.Applied applied)) {
      throw Problems.of(written.result()).withHeader("Synod-Slot", Long.toString(written.slot()));
    }
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("revision", applied.revision());
    if (applied.version() > 0) {
      body.put("version", applied.version());
    }
    if (prev) {
      body.put("previous", applied.previous() == null ? null : KeyJson.of(applied.previous()));
    }
    HttpResponse response =
        Json.response(applied.version() == 1 ? 201 : 200, body)
            .addHeader("Synod-Revision", applied.revision())
            .addHeader("Synod-Slot", written.slot());
    return applied.version() > 0
        ? response.addHeader("ETag", Conditions.tag(applied.revision()))
        : response;
  }
}
